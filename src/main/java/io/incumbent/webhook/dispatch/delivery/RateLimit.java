package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.OptionalDouble;

/**
 * A token bucket that limits requests to the configured rate, and lowers the rate adaptively when the target throttles.
 * Not thread-safe.
 *
 * <p>When the target throttles at least 10% of the requests, the adaptive limit is set to half the rate of the last
 * second, at most once per second. Each second with less throttling raises it slightly. The adaptive limit is removed
 * once traffic has stayed well below it for a while.
 */
final class RateLimit {

    private static final double UNLIMITED = Double.POSITIVE_INFINITY;
    private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();

    /**
     * The minimum request rate, per second, at which throttling lowers the limit. Below this rate, throttling is
     * probably caused by a single signal or tenant rather than by overall load.
     */
    private static final double MIN_RATE_TO_ADAPT = 5;

    /** The minimum fraction of requests that must be throttled before the limit is lowered. */
    private static final double MIN_THROTTLED_RATIO = 0.1;

    /** The bucket size, in seconds' worth of tokens. */
    private static final double BURST_SECONDS = 0.1;

    private static final double INCREASE_RATIO = 0.05;
    private static final int MAX_UNDERUSED_SECONDS = 10;

    /** Keeps floating-point error from rounding a whole token down. */
    private static final double EPSILON = 1e-6;

    private final double configuredLimit;
    private double adaptiveLimit = UNLIMITED;
    private Deadline nextDecrease;
    private int underusedSeconds;

    private double tokens;
    private long refilledAt;

    // Requests are counted in consecutive windows of one second.
    private long windowStart;
    private int sentInWindow;
    private int sentInPreviousWindow;
    private int throttledInWindow;
    private int throttledInPreviousWindow;

    /** @param perSecond the positive maximum rate, or empty for no limit until the target throttles */
    RateLimit(OptionalDouble perSecond, long now) {
        this.configuredLimit = perSecond.orElse(UNLIMITED);
        this.tokens = 1;
        this.refilledAt = now;
        this.windowStart = now;
        this.nextDecrease = new Deadline(now);
    }

    /** Returns the current limit in requests per second, or infinity if there is none. */
    double limit() {
        return Math.min(configuredLimit, adaptiveLimit);
    }

    /** Returns how many requests may be sent now. */
    int available(long now) {
        advanceWindow(now);
        if (limit() == UNLIMITED) {
            return Integer.MAX_VALUE;
        }
        refill(now);
        return (int) Math.max(0, tokens + EPSILON);
    }

    /** Returns the time until a request may be sent, or zero if one may be sent now. */
    Duration timeUntilAvailable(long now) {
        return available(now) > 0
                ? Duration.ZERO
                : Duration.ofNanos((long) Math.ceil((1 - tokens) / limit() * NANOS_PER_SECOND));
    }

    void acquire(long now) {
        advanceWindow(now);
        refill(now);
        sentInWindow++;
        tokens--;
    }

    /** Puts a token back into the bucket because its request was not sent. */
    void release() {
        sentInWindow = Math.max(0, sentInWindow - 1);
        tokens++;
    }

    void recordThrottled(long now) {
        advanceWindow(now);
        throttledInWindow++;
        double sent = slidingCount(sentInWindow, sentInPreviousWindow, now);
        double throttled = slidingCount(throttledInWindow, throttledInPreviousWindow, now);
        double rate = Math.min(limit(), sent);
        if (nextDecrease.hasPassed(now) && rate >= MIN_RATE_TO_ADAPT && throttled >= MIN_THROTTLED_RATIO * sent) {
            adaptiveLimit = rate / 2;
            nextDecrease = Deadline.after(Duration.ofSeconds(1), now);
            underusedSeconds = 0;
            tokens = Math.min(tokens, 0);
            refilledAt = now;
        }
    }

    /** Estimates a count over the last second from the current window and the overlapping part of the previous one. */
    private double slidingCount(int current, int previous, long now) {
        return current + previous * (1 - (double) (now - windowStart) / NANOS_PER_SECOND);
    }

    private void refill(long now) {
        if (limit() == UNLIMITED) {
            tokens = Math.min(1, tokens + 1);
        } else {
            double capacity = Math.max(1, BURST_SECONDS * limit());
            tokens = Math.min(capacity, tokens + limit() * (now - refilledAt) / NANOS_PER_SECOND);
        }
        refilledAt = now;
    }

    private void advanceWindow(long now) {
        long seconds = (now - windowStart) / NANOS_PER_SECOND;
        if (seconds <= 0) {
            return;
        }
        relaxAdaptiveLimit();
        sentInPreviousWindow = seconds == 1 ? sentInWindow : 0;
        throttledInPreviousWindow = seconds == 1 ? throttledInWindow : 0;
        sentInWindow = 0;
        throttledInWindow = 0;
        windowStart += seconds * NANOS_PER_SECOND;
    }

    /** After a window with requests but little throttling, raises the adaptive limit, or removes it if underused. */
    private void relaxAdaptiveLimit() {
        if (adaptiveLimit == UNLIMITED
                || sentInWindow == 0
                || throttledInWindow >= MIN_THROTTLED_RATIO * sentInWindow) {
            return;
        }
        underusedSeconds = sentInWindow < adaptiveLimit / 2 ? underusedSeconds + 1 : 0;
        adaptiveLimit = underusedSeconds < MAX_UNDERUSED_SECONDS
                ? adaptiveLimit + Math.max(1, INCREASE_RATIO * adaptiveLimit)
                : UNLIMITED;
    }
}
