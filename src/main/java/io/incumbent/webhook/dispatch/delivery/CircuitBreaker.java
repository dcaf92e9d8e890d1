package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A circuit breaker that opens after a threshold of consecutive failed deliveries. After a delay, it allows as many
 * probe deliveries as the threshold. If all probes fail, it reopens with twice the delay. Not thread-safe.
 *
 * <p>MicroProfile Fault Tolerance is not used because its circuit breaker wraps individual calls, whereas the
 * dispatcher must know how many signals to claim before it makes any call.
 */
final class CircuitBreaker {

    private sealed interface State {

        record Closed(int failures) implements State {}

        /** No deliveries are allowed until the deadline. The breaker has opened {@code openCount} times in a row. */
        record Open(Deadline until, int openCount) implements State {}

        /** The half-open state, which begins with the start of the first probe. */
        final class Probing implements State {
            private final int openCount;
            private int started = 1;
            private int failed;
            private int inconclusive;

            Probing(int openCount) {
                this.openCount = openCount;
            }
        }
    }

    private final int failureThreshold;
    private final Duration initialDelay;
    private final Duration maxDelay;
    private final RandomGenerator random;
    private State state = new State.Closed(0);
    private long generation;

    CircuitBreaker(int failureThreshold, Duration initialDelay, Duration maxDelay, RandomGenerator random) {
        this.failureThreshold = failureThreshold;
        this.initialDelay = initialDelay;
        this.maxDelay = maxDelay;
        this.random = random;
    }

    /** Changes when the breaker opens, starts probing or closes, so that a caller can recognize outdated results. */
    long generation() {
        return generation;
    }

    /** Returns the number of probes in one round. */
    int probesPerRound() {
        return failureThreshold;
    }

    boolean isClosed() {
        return state instanceof State.Closed;
    }

    /** Returns the time until probes are allowed, or zero if the breaker is not open. */
    Duration remainingOpenTime(long now) {
        return state instanceof State.Open open ? open.until().remaining(now) : Duration.ZERO;
    }

    /** Returns how many of the requested deliveries may start. */
    int availablePermits(int requested, long now) {
        return switch (state) {
            case State.Closed _ -> requested;
            case State.Open(var until, var _) -> until.hasPassed(now) ? Math.min(requested, failureThreshold) : 0;
            case State.Probing probing -> Math.min(requested, failureThreshold - probing.started);
        };
    }

    /** Records the start of a delivery that {@link #availablePermits} has allowed. */
    void recordStart() {
        switch (state) {
            case State.Closed _ -> {}
            case State.Open(var _, var openCount) -> {
                state = new State.Probing(openCount);
                generation++;
            }
            case State.Probing probing -> probing.started++;
        }
    }

    /** Closes the breaker and returns whether that changed its state. */
    boolean close() {
        boolean changed = !isClosed();
        state = new State.Closed(0);
        if (changed) {
            generation++;
        }
        return changed;
    }

    /**
     * @param canOpen whether this failure may open the breaker. It is counted either way.
     * @return whether the breaker went from closed to open
     */
    boolean recordFailure(boolean canOpen, long now) {
        switch (state) {
            case State.Closed(var failures) -> {
                state = new State.Closed(Math.min(failures + 1, failureThreshold));
                if (canOpen && failures + 1 >= failureThreshold) {
                    openWithBackoff(1, now);
                    return true;
                }
            }
            case State.Probing probing -> {
                probing.failed++;
                reopenIfProbesEnded(probing, now);
            }
            case State.Open _ -> {}
        }
        return false;
    }

    /** Records a result that gives no indication of the target's health. */
    void recordInconclusive(long now) {
        if (state instanceof State.Probing probing) {
            probing.inconclusive++;
            reopenIfProbesEnded(probing, now);
        }
    }

    /**
     * Reopens the breaker once all probes have finished without a success. If they were all inconclusive, the next
     * probes follow after the initial delay. Without that delay, a proxy that rejects every request while the target is
     * down would cost each queued signal an attempt.
     */
    private void reopenIfProbesEnded(State.Probing probing, long now) {
        if (probing.failed + probing.inconclusive >= failureThreshold) {
            if (probing.failed == 0) {
                openWithJitter(probing.openCount, initialDelay, now);
            } else {
                openWithBackoff(probing.openCount + 1, now);
            }
        }
    }

    /** Records that a probe was not sent, so that another delivery can take its place. */
    void releasePermit() {
        if (state instanceof State.Probing probing) {
            probing.started--;
        }
    }

    /** Opens the breaker without increasing the delay. Does nothing if it is already open. */
    void open(long now) {
        switch (state) {
            case State.Closed _ -> openWithBackoff(1, now);
            case State.Probing probing -> openWithBackoff(probing.openCount, now);
            case State.Open _ -> {}
        }
    }

    private void openWithBackoff(int openCount, long now) {
        openWithJitter(openCount, Backoff.doubled(initialDelay, openCount - 1, maxDelay), now);
    }

    /** Opens for a random time between half the bound and the bound, so that instances do not probe simultaneously. */
    private void openWithJitter(int openCount, Duration bound, long now) {
        long halfNanos = bound.toNanos() / 2;
        var delay = Duration.ofNanos(halfNanos + random.nextLong(halfNanos + 1));
        state = new State.Open(Deadline.after(delay, now), openCount);
        generation++;
    }
}
