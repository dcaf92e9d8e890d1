package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.signal.Expire;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Decides whether and when a failed signal is retried, both for deliveries and for pull workers. The backoff is
 * exponential with full jitter, so that signals that failed together are not retried together.
 */
@Singleton
public class RetrySchedule {

    /** How long before its expiry a signal is due for its last attempt. This leaves time to claim it. */
    private static final Duration FINAL_MARGIN = Duration.ofSeconds(5);

    private final DeliveryPolicies policies;
    private final double multiplier;
    private final RandomGenerator random;

    @Inject
    RetrySchedule(DeliveryPolicies policies, DeliveryConfig config) {
        this(policies, config, new SecureRandom());
    }

    RetrySchedule(DeliveryPolicies policies, DeliveryConfig config, RandomGenerator random) {
        this.policies = policies;
        this.multiplier = config.backoffMultiplier();
        this.random = random;
    }

    /**
     * Returns the delay before the next attempt, honoring the target's Retry-After header.
     *
     * @param attempt the number of the failed attempt, starting at 1
     * @param retryAfter the minimum delay, which is capped at the maximum backoff
     */
    public Duration backoff(String source, int attempt, Duration retryAfter) {
        var policy = policies.of(source);
        var maxBackoff = policy.maxBackoff();
        double exponential = policy.initialBackoff().toMillis() * Math.pow(multiplier, Math.max(0, attempt - 1));
        double bound = Math.min(exponential, (double) maxBackoff.toMillis());
        var jittered = Duration.ofMillis(random.nextLong((long) bound + 1));
        return ComparableUtils.max(jittered, ComparableUtils.min(retryAfter, maxBackoff));
    }

    /**
     * Returns the outcome of a failed attempt. The delay is shortened if necessary, so that the last attempt begins at
     * the maximum age. {@link Expire#ALWAYS} forbids an attempt at that age, so the last one begins shortly before.
     *
     * @param timeInQueue the time from when the signal was stored or last retried manually until the attempt began
     * @param attemptDuration the time since the attempt began
     * @param error a one-line description of the failure
     */
    public Outcome retryOrDeadLetter(
            String source, Duration timeInQueue, Duration attemptDuration, Duration delay, String error) {
        var policy = policies.of(source);
        var maxAge = policy.maxAge();
        var remaining = maxAge.value().minus(timeInQueue);
        Optional<Duration> nextDelay = switch (policy.expire()) {
            case FAILED ->
                remaining.isPositive() ? Optional.of(ComparableUtils.min(delay, remaining)) : Optional.empty();
            case ALWAYS -> delayBeforeExpiry(maxAge.value(), remaining, attemptDuration, delay);
        };
        if (nextDelay.isPresent()) {
            return new Outcome.Failed(nextDelay.get(), LogText.detail(error));
        }
        return maxAge.retriesExhausted(error);
    }

    /**
     * Shortens the delay so that one attempt begins within {@link #FINAL_MARGIN} of the expiry. Later attempts keep
     * their full backoff. Returns empty if the signal would expire before the next attempt.
     */
    private static Optional<Duration> delayBeforeExpiry(
            Duration maxAge, Duration remainingAtStart, Duration attemptDuration, Duration delay) {
        var margin = ComparableUtils.min(FINAL_MARGIN, maxAge.dividedBy(2));
        var remaining = remainingAtStart.minus(attemptDuration);
        var untilMargin = ComparableUtils.max(remaining.minus(margin), Duration.ZERO);
        boolean beganWithinMargin = remainingAtStart.compareTo(margin) <= 0;
        var nextDelay = beganWithinMargin ? delay : ComparableUtils.min(delay, untilMargin);
        return nextDelay.compareTo(remaining) < 0 ? Optional.of(nextDelay) : Optional.empty();
    }
}
