package io.incumbent.run;

import java.time.Duration;
import java.util.Optional;

/**
 * The options of {@code incumbent run --once}.
 *
 * @param window invocations that begin within this time of each other count as the same run
 * @param timeout how long the job may run, or empty for no limit
 */
public record JobOptions(Duration window, Optional<Duration> timeout) {

    /** Allows for cron being late on some hosts, but excludes the previous run, which is at least a minute earlier. */
    public static final Duration DEFAULT_WINDOW = Duration.ofSeconds(30);
}
