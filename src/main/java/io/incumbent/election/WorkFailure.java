package io.incumbent.election;

import java.time.Duration;
import java.util.Locale;
import java.util.OptionalInt;

/** A failure of the work. A stop that Incumbent has requested is never a failure. */
public record WorkFailure(Term term, Cause cause, OptionalInt exitCode) {

    /** Work that has run for this long is stable. A failure before then is a <em>quick</em> failure. */
    public static final Duration STABLE_RUN_TIME = Duration.ofMinutes(1);

    /** Failures are <em>in a row</em> until the work has been ready for this long, as in the kubelet. */
    public static final Duration RESET_TIME = Duration.ofMinutes(10);

    /** The number of failures in a row at which the work counts as failing persistently. */
    public static final int FAILURE_LIMIT = 3;

    /** Work that has been ready for this long has started successfully, although it is not stable yet. */
    public static final Duration STARTED_TIME = Duration.ofSeconds(10);

    /** Failures are forgotten after this long without another one. */
    public static final Duration FORGET_AFTER = Duration.ofHours(1);

    public enum Cause {
        /** The program exited with an error, or with code 0 although that was not expected. */
        EXITED,
        /** The session reported a failure. */
        REPORTED,
        /** The session ended without having announced a stop. */
        DISCONNECTED,
        /** Like {@link #DISCONNECTED}, for a client that may be unable to announce a stop. */
        CLOSED,
        /** The session missed its deadline without having announced a stop. */
        UNRESPONSIVE,
        /** The work failed its health checks. */
        UNHEALTHY,
        /** The program did not pass its health check within the start timeout. */
        NOT_READY;

        /** Returns the value that is stored in PostgreSQL. */
        public String key() {
            return (this == CLOSED ? DISCONNECTED : this).name().toLowerCase(Locale.ROOT);
        }
    }

    public WorkFailure(Term term, Cause cause) {
        this(term, cause, OptionalInt.empty());
    }

    public static WorkFailure exited(Term term, int exitCode) {
        return new WorkFailure(term, Cause.EXITED, OptionalInt.of(exitCode));
    }

    /**
     * Returns how long the work must be ready to count as recovered: twice as long as the failed run, within limits.
     */
    public static Duration recoveryTime(Duration failedRunReadyFor) {
        return Duration.ofMillis(
                Math.clamp(2 * failedRunReadyFor.toMillis(), STABLE_RUN_TIME.toMillis(), RESET_TIME.toMillis()));
    }
}
