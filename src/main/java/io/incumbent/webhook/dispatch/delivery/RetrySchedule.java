package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Durations;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig.Expire;
import io.incumbent.webhook.dispatch.queue.ClaimStore.Expiry;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Decides whether and when a failed signal is retried, both for deliveries and for pull workers. The backoff is
 * exponential with full jitter, so that signals that failed together are not retried together.
 */
@Singleton
public class RetrySchedule implements Expiry {

    /** How long before its expiry a signal is due for its last attempt. This leaves time to claim it. */
    private static final Duration FINAL_MARGIN = Duration.ofSeconds(5);

    private final DeliveryConfig config;
    private final RandomGenerator random;

    @Inject
    RetrySchedule(DeliveryConfig config) {
        this(config, new SecureRandom());
    }

    RetrySchedule(DeliveryConfig config, RandomGenerator random) {
        this.config = config;
        this.random = random;
    }

    /**
     * Returns the delay before the next attempt, honoring the target's Retry-After header.
     *
     * @param attempt the number of the failed attempt, starting at 1
     * @param retryAfter the minimum delay, which is capped at the maximum backoff
     */
    public Duration backoff(int attempt, Duration retryAfter) {
        var maxBackoff = config.maxBackoff();
        double exponential =
                config.initialBackoff().toMillis() * Math.pow(config.backoffMultiplier(), Math.max(0, attempt - 1));
        double bound = Math.min(exponential, (double) maxBackoff.toMillis());
        var jittered = Duration.ofMillis(random.nextLong((long) bound + 1));
        return Durations.max(jittered, Durations.min(retryAfter, maxBackoff));
    }

    /**
     * Returns the outcome of a failed attempt. The delay is shortened if necessary, so that the last attempt begins at
     * the maximum age. {@link Expire#ALWAYS} forbids an attempt at that age, so the last one begins shortly before.
     *
     * @param retryAge the time from when the signal was stored or last retried manually until the attempt began
     * @param attemptDuration the time since the attempt began
     * @param error a one-line description of the failure
     */
    public Outcome retryOrDeadLetter(Duration retryAge, Duration attemptDuration, Duration delay, String error) {
        var remaining = config.maxAge().minus(retryAge);
        Optional<Duration> nextDelay =
                switch (config.expire()) {
                    case FAILED ->
                        remaining.isPositive() ? Optional.of(Durations.min(delay, remaining)) : Optional.empty();
                    case ALWAYS -> delayBeforeExpiry(remaining, attemptDuration, delay);
                };
        if (nextDelay.isPresent()) {
            return new Outcome.Failed(nextDelay.get(), LogText.detail(error));
        }
        return new Outcome.Dead(
                "max-age",
                LogText.detail("dead-lettered after retrying for " + DurationText.of(config.maxAge())
                        + " (incumbent.delivery.max-age); last error: " + error));
    }

    /**
     * Shortens the delay so that one attempt begins within {@link #FINAL_MARGIN} of the expiry. Later attempts keep
     * their full backoff. Returns empty if the signal would expire before the next attempt.
     */
    private Optional<Duration> delayBeforeExpiry(Duration remainingAtStart, Duration attemptDuration, Duration delay) {
        var margin = Durations.min(FINAL_MARGIN, config.maxAge().dividedBy(2));
        var remaining = remainingAtStart.minus(attemptDuration);
        var untilMargin = Durations.max(remaining.minus(margin), Duration.ZERO);
        boolean beganWithinMargin = remainingAtStart.compareTo(margin) <= 0;
        var nextDelay = beganWithinMargin ? delay : Durations.min(delay, untilMargin);
        return nextDelay.compareTo(remaining) < 0 ? Optional.of(nextDelay) : Optional.empty();
    }

    @Override
    public Optional<Outcome.Dead> outcomeIfExpired(ClaimedSignal signal) {
        if (config.expire() == Expire.FAILED || signal.retryAge().compareTo(config.maxAge()) < 0) {
            return Optional.empty();
        }
        return Optional.of(new Outcome.Dead(
                "max-age",
                "expired: the signal is " + DurationText.of(signal.age())
                        + " old, which exceeds incumbent.delivery.max-age (" + DurationText.of(config.maxAge()) + ")"));
    }
}
