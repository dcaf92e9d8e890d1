package io.incumbent.cli.smoke;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Repeats the steps of a test. All steps share one deadline. */
final class Retry {

    private static final Duration DEFAULT_DELAY = Duration.ofMillis(200);

    private final Duration timeout;
    private final Ticker ticker;
    private final Deadline deadline;

    /** One attempt at a step. It throws {@link IOException} for a retryable failure, as during a leader change. */
    @FunctionalInterface
    interface Attempt<T> {
        T run() throws IOException, SmokeTestFailure;
    }

    Retry(Duration timeout, Ticker ticker) {
        this.timeout = timeout;
        this.ticker = ticker;
        this.deadline = Deadline.after(timeout, ticker.nanos());
    }

    <T> T untilDeadline(Attempt<T> attempt) throws SmokeTestFailure {
        return untilDeadline(DEFAULT_DELAY, attempt);
    }

    /** Retries the attempt until it succeeds, fails permanently, or the deadline passes. */
    <T> T untilDeadline(Duration delay, Attempt<T> attempt) throws SmokeTestFailure {
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (deadline.hasPassed(ticker.nanos())) {
                    throw new SmokeTestFailure("timed out after " + DurationText.of(timeout)
                            + " (SMOKE_TEST_TIMEOUT). Last error: " + e.getMessage());
                }
            }
            LockSupport.parkNanos(delay.toNanos());
        }
    }
}
