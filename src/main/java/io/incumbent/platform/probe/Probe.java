package io.incumbent.platform.probe;

import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.Optional;

/** A health check. Its {@code toString()} says what it checks, and contains no secret. */
public interface Probe {

    Result PASSED = new Passed();

    enum Kind {
        /** Runs instead of the liveness probe until the first success. */
        STARTUP,
        /** Decides whether the work is healthy. */
        LIVENESS,
        /** Requests and deliveries wait until this probe has passed. It never marks the work as failed. */
        READINESS
    }

    sealed interface Result {}

    record Passed() implements Result {}

    /**
     * @param problem what went wrong, which the status endpoints show without authentication
     * @param lastLine the last line of a command's output. It may contain anything, so it is only for the log.
     */
    record Failed(String problem, Optional<String> lastLine) implements Result {

        public Failed(String problem) {
            this(problem, Optional.empty());
        }

        public static Failed toRun(Exception cause) {
            return new Failed("the check could not run (" + LogText.excerpt(String.valueOf(cause.getMessage())) + ")");
        }
    }

    /** Runs the check, and blocks until it has finished or timed out. */
    Result run() throws InterruptedException;

    /** Returns how long after the work starts a liveness probe cannot fail and other probes cannot pass. */
    default Duration initialDelay() {
        return Duration.ZERO;
    }
}
