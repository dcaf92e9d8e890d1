package io.incumbent.election.session;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings for application sessions.
 *
 * @param period the leadership validity period
 * @param stopTimeout how long a session that was told to stop still gets its deadline extended
 * @param schema the schema of {@code incumbent_fence}, once it is known
 */
public record SessionSettings(String group, Duration period, Duration stopTimeout, Supplier<Optional<String>> schema) {}
