package io.incumbent.election;

import java.time.Duration;
import java.util.Locale;
import java.util.OptionalInt;

/** A failure of the work. A stop that Incumbent has requested is never a failure. */
public record WorkFailure(Term term, Cause cause, OptionalInt exitCode) {

    /** Work that has run for this long is stable. A failure before then is a <em>quick</em> failure. */
    public static final Duration STABLE_RUN_TIME = Duration.ofMinutes(1);

    /** The number of quick failures in a row at which the work counts as failing persistently. */
    public static final int QUICK_FAILURE_LIMIT = 3;

    /** Failures are forgotten after this long without another one. */
    public static final Duration MEMORY = Duration.ofHours(1);

    public enum Cause {
        /** The program exited with an error. */
        EXITED,
        /** The session reported a failure. */
        REPORTED,
        /** The session ended without having announced a stop. */
        DISCONNECTED,
        /** The session missed its deadline without having announced a stop. */
        UNRESPONSIVE,
        /** The leader stepped down because the application failed its health checks. */
        UNHEALTHY;

        /** Returns the value that is stored in PostgreSQL. */
        public String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public WorkFailure(Term term, Cause cause) {
        this(term, cause, OptionalInt.empty());
    }

    public static WorkFailure exited(Term term, int exitCode) {
        return new WorkFailure(term, Cause.EXITED, OptionalInt.of(exitCode));
    }
}
