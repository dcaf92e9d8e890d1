package io.incumbent.run.options;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Recurrence;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of {@code incumbent run --once}.
 *
 * @param window invocations that begin within this time of each other count as the same run
 * @param timeout how long the job may run, or empty for no limit
 * @param startDeadline how long the invocation tries to start the job, or empty for the default
 * @param expectEvery how often the job should succeed. Zero removes the recorded value, and empty keeps it.
 * @param stdin whether the job inherits standard input
 */
public record JobOptions(
        Duration window,
        Optional<Duration> timeout,
        Optional<Duration> startDeadline,
        Optional<Recurrence> expectEvery,
        boolean stdin) {

    /** Long enough for cron to be late on some hosts, but shorter than the minute or more between two cron runs. */
    public static final Duration DEFAULT_WINDOW = Duration.ofSeconds(30);

    /** Returns an error if the retention could delete a run while another invocation must still find it. */
    public Optional<String> checkRetention(Duration retention) {
        if (window.plus(startDeadline.orElse(Duration.ZERO)).compareTo(retention) <= 0) {
            return Optional.empty();
        }
        var deadline = startDeadline.map(limit -> " plus --start-deadline (" + DurationText.of(limit) + ")");
        return Optional.of(("--window (%s)%s is longer than incumbent.history.retention (%s), so a run could be deleted"
                        + " and then repeated. Use a shorter time, or keep the history for longer.")
                .formatted(DurationText.of(window), deadline.orElse(""), DurationText.of(retention)));
    }
}
