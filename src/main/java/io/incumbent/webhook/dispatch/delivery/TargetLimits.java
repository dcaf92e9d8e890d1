package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Limits what may be sent to a target, with circuit breakers, rate limits and <i>holds</i>, which are pauses that the
 * target has requested with Retry-After. The overall limits apply to every delivery, and a second set applies only to
 * retries. A first attempt is called <i>fresh</i>. Not thread-safe.
 *
 * <p>Only failed first attempts can open the breaker for the whole target. Otherwise the retries of a few signals that
 * always fail would look like an outage. Within one second of a successful delivery, only connection failures can open
 * a breaker, because they cannot be caused by a bad signal. Any success closes both breakers.
 *
 * <p>Each delivery holds a permit. A circuit breaker ignores the result if it has changed state since the permit was
 * issued, because the result no longer reflects the target's condition.
 *
 * <p>A <i>source probe</i> is a delivery that bypasses the circuit breakers, but no other limit. Its success closes
 * them, and its failure changes nothing.
 */
final class TargetLimits {

    /** For this long after a success, no hold starts, and only connection failures can open a circuit breaker. */
    private static final Duration SUCCESS_WINDOW = Duration.ofSeconds(1);

    /**
     * The permission to send one delivery.
     *
     * @param fresh whether the delivery is a first attempt
     * @param generation the generation of the circuit breaker when the permit was issued
     */
    record Permit(boolean fresh, long generation) {

        /** The generation of a source probe, which no circuit breaker ever has. */
        private static final long SOURCE_PROBE = -1;

        private boolean isSourceProbe() {
            return generation == SOURCE_PROBE;
        }
    }

    /** The change in circuit breaker state that a result caused. */
    enum BreakerChange {
        NONE,
        OPENED,
        RETRIES_PAUSED,
        CLOSED
    }

    private record Limits(CircuitBreaker breaker, ThrottleHold hold, RateLimit rate) {

        int permits(int requested, long now) {
            return permitsIgnoringBreaker(breaker.availablePermits(requested, now), now);
        }

        int permitsIgnoringBreaker(int requested, long now) {
            return hold.remaining(now).isPositive() ? 0 : Math.min(requested, rate.available(now));
        }

        /**
         * Returns the time until permits are available. Returns zero if they are available now, or if the circuit
         * breaker is waiting for probe results.
         */
        Duration timeUntilPermits(long now) {
            var paused = ComparableUtils.max(hold.remaining(now), breaker.remainingOpenTime(now));
            return ComparableUtils.max(paused, rate.timeUntilAvailable(now));
        }
    }

    private final Limits overallLimits;
    private final Limits retryLimits;
    private Optional<Deadline> successWindowEnd = Optional.empty();

    /**
     * @param throttleThreshold how many different signals in a row must be throttled before all deliveries are paused
     * @param perSecond the maximum number of requests per second, or empty for no limit
     */
    TargetLimits(Supplier<CircuitBreaker> newBreaker, int throttleThreshold, OptionalDouble perSecond, long now) {
        overallLimits =
                new Limits(newBreaker.get(), new ThrottleHold(throttleThreshold, now), new RateLimit(perSecond, now));
        retryLimits = new Limits(
                newBreaker.get(), new ThrottleHold(throttleThreshold, now), new RateLimit(OptionalDouble.empty(), now));
    }

    /** Returns how many of the requested fresh signals may be sent. */
    int availablePermits(int requested, long now) {
        return overallLimits.permits(requested, now);
    }

    /** Returns how many of the requested retries may be sent, not taking the overall rate limit into account. */
    int availableRetryPermits(int requested, long now) {
        return remainingHold(now).isPositive() || remainingOpenTime(now).isPositive()
                ? 0
                : retryLimits.permits(requested, now);
    }

    /** Returns the {@link Limits#timeUntilPermits} for fresh signals. */
    Duration timeUntilPermits(long now) {
        return overallLimits.timeUntilPermits(now);
    }

    /** Like {@link #timeUntilPermits}, but for retries. Assumes that fresh signals may be sent. */
    Duration timeUntilRetryPermits(long now) {
        return retryLimits.timeUntilPermits(now);
    }

    /** Returns a permit for one delivery, or empty if the signal must be requeued. */
    Optional<Permit> admit(boolean fresh, long now) {
        if (overallLimits.rate().available(now) == 0
                || (fresh ? availablePermits(1, now) : availableRetryPermits(1, now)) == 0) {
            return Optional.empty();
        }
        acquireRate(fresh, now);
        breaker(fresh).recordStart();
        return Optional.of(new Permit(fresh, breaker(fresh).generation()));
    }

    /** Returns how many source probes may be sent at once. */
    int sourceProbePermits(boolean fresh, long now) {
        int permits = overallLimits.permitsIgnoringBreaker(breaker(fresh).probesPerRound(), now);
        return fresh ? permits : retryLimits.permitsIgnoringBreaker(permits, now);
    }

    /** Like {@link #admit}, for a source probe. */
    Optional<Permit> admitSourceProbe(boolean fresh, long now) {
        if (sourceProbePermits(fresh, now) == 0) {
            return Optional.empty();
        }
        acquireRate(fresh, now);
        return Optional.of(new Permit(fresh, Permit.SOURCE_PROBE));
    }

    private void acquireRate(boolean fresh, long now) {
        overallLimits.rate().acquire(now);
        if (!fresh) {
            retryLimits.rate().acquire(now);
        }
    }

    private CircuitBreaker breaker(boolean fresh) {
        return (fresh ? overallLimits : retryLimits).breaker();
    }

    /** Returns whether the breaker has not changed state since the permit was issued. */
    private boolean isCurrent(Permit permit) {
        return permit.generation() == breaker(permit.fresh()).generation();
    }

    /** Returns whether a permit may still be used, which is false after a breaker state change or during a hold. */
    boolean isValid(Permit permit, long now) {
        return (isCurrent(permit) || permit.isSourceProbe())
                && !remainingHold(now).isPositive()
                && (permit.fresh() || !retryLimits.hold().remaining(now).isPositive());
    }

    /** Releases the permit of a delivery that was not sent, so that another delivery can use it as a probe. */
    void releasePermit(Permit permit) {
        if (isCurrent(permit)) {
            breaker(permit.fresh()).releasePermit();
        }
        overallLimits.rate().release();
        if (!permit.fresh()) {
            retryLimits.rate().release();
        }
    }

    /** Records a result that gives no indication of the target's health. */
    void recordInconclusive(Permit permit, long now) {
        if (isCurrent(permit)) {
            breaker(permit.fresh()).recordInconclusive(now);
        }
    }

    BreakerChange recordSuccess(Permit permit, long now) {
        overallLimits.hold().recordSuccess();
        retryLimits.hold().end(now);
        if (!isCurrent(permit) && !permit.isSourceProbe()) {
            return BreakerChange.NONE;
        }
        successWindowEnd = Optional.of(Deadline.after(SUCCESS_WINDOW, now));
        retryLimits.breaker().close();
        return overallLimits.breaker().close() ? BreakerChange.CLOSED : BreakerChange.NONE;
    }

    /**
     * Records a failed delivery.
     *
     * @param unreachable whether the connection failed
     * @return the resulting change, which is {@link BreakerChange#OPENED} only if the breaker was previously closed
     */
    BreakerChange recordFailure(Permit permit, boolean unreachable, long now) {
        if (!isCurrent(permit)) {
            return BreakerChange.NONE;
        }
        boolean canOpen = unreachable || !Deadline.isPending(successWindowEnd, now);
        boolean opened = breaker(permit.fresh()).recordFailure(canOpen, now);
        if (!opened) {
            return BreakerChange.NONE;
        }
        if (!permit.fresh()) {
            return BreakerChange.RETRIES_PAUSED;
        }
        retryLimits.breaker().open(now);
        return BreakerChange.OPENED;
    }

    /**
     * Records that the target is working but has requested a delay.
     *
     * @return whether this response puts the whole target on hold
     */
    boolean recordThrottled(Permit permit, UUID signal, Duration retryAfter, long now) {
        var limits = permit.fresh() ? overallLimits : retryLimits;
        recordInconclusive(permit, now);
        limits.rate().recordThrottled(now);
        boolean canHold = !Deadline.isPending(successWindowEnd, now);
        boolean holdStarted = limits.hold().recordThrottled(signal, retryAfter, canHold, now);
        return holdStarted && permit.fresh();
    }

    boolean isBreakerClosed() {
        return overallLimits.breaker().isClosed();
    }

    /** Returns whether either breaker is not closed. The retry breaker opens with the overall one, so it suffices. */
    boolean isProbing() {
        return !retryLimits.breaker().isClosed();
    }

    /** Returns the time until fresh signals probe the target, or zero if the circuit breaker is not open. */
    Duration remainingOpenTime(long now) {
        return overallLimits.breaker().remainingOpenTime(now);
    }

    /** Returns how long retries remain paused, ignoring any pause that applies to the whole target. */
    Duration remainingRetryPause(long now) {
        return ComparableUtils.max(
                retryLimits.breaker().remainingOpenTime(now), retryLimits.hold().remaining(now));
    }

    Duration remainingHold(long now) {
        return overallLimits.hold().remaining(now);
    }

    /** Returns the rate limit in requests per second, or infinity if there is none. */
    double rate() {
        return overallLimits.rate().limit();
    }
}
