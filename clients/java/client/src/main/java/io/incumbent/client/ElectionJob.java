package io.incumbent.client;

import io.incumbent.client.LeaderGate.Task;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The call of a {@code runOnElection} method in each term. It backs off after a failure, because a failure that ends
 * the term causes the next election, and thus the next call.
 */
final class ElectionJob {

    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(10);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

    private final String name;
    private final Task<?, ?> call;
    private final Supplier<Moment> clock;

    private Duration backoff = Duration.ZERO;
    private Moment failedAt;

    ElectionJob(String name, Task<?, ?> call, Supplier<Moment> clock) {
        this.name = name;
        this.call = call;
        this.clock = clock;
        this.failedAt = clock.get();
    }

    /** Waits for the rest of the backoff, and makes the call unless the term ends first. A handover does not wait. */
    void run(Term term) {
        if (!awaitBackoff(term)) {
            return;
        }
        try {
            call.run();
            if (term.wasFailedByCurrentThread()) {
                recordFailure();
            } else if (term.isActive()) { // Otherwise, the call may have been skipped or cut short.
                recordSuccess();
            }
        } catch (Throwable e) {
            if (term.wasFailedByCurrentThread() || (term.isActive() && !FailureStreak.isCausedByStaleTerm(e))) {
                recordFailure();
            }
            var cause = e instanceof InvocationTargetException wrapper ? wrapper.getTargetException() : e;
            Log.log(Level.ERROR, name + " failed in its run after the election", cause);
        }
    }

    synchronized Duration remainingBackoff() {
        var remaining = backoff.minus(clock.get().since(failedAt));
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    private boolean awaitBackoff(Term term) {
        var remaining = remainingBackoff();
        if (remaining.isZero()) {
            return true;
        }
        Log.log(
                Level.WARNING,
                "Delaying " + name + " by " + remaining.plusMillis(999).toSeconds()
                        + " s, because its run after an earlier election failed");
        try {
            while (term.isActive() && !remaining.isZero()) {
                Thread.sleep(Moment.waitMillis(remaining));
                remaining = remainingBackoff();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return term.isActive();
    }

    private synchronized void recordFailure() {
        var next = backoff.isZero() ? INITIAL_BACKOFF : backoff.multipliedBy(2);
        backoff = next.compareTo(MAX_BACKOFF) < 0 ? next : MAX_BACKOFF;
        failedAt = clock.get();
    }

    private synchronized void recordSuccess() {
        backoff = Duration.ZERO;
    }
}
