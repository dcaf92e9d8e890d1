package io.incumbent.election.session;

import java.time.Duration;

/**
 * The settings for application sessions.
 *
 * @param period the leadership validity period
 * @param stopTimeout how long a session that was told to stop still gets its deadline extended
 */
public record SessionSettings(String group, Duration period, Duration stopTimeout) {}
