package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Durations;
import java.time.Duration;

/**
 * Pauses deliveries to a target that has requested a delay with Retry-After. The pause, called a hold, starts only
 * after several consecutive throttling responses, because a single one may apply to just one signal or tenant. The most
 * recent response determines the duration. Not thread-safe.
 */
final class ThrottleHold {

    /** Limits the effect of an incorrect Retry-After. A target that needs a longer pause will throttle again. */
    static final Duration MAX_HOLD = Duration.ofHours(1);

    private final int threshold;
    private int consecutiveThrottles;
    private Deadline holdDeadline;

    /** @param threshold how many different signals in a row must be throttled to start a hold */
    ThrottleHold(int threshold, long now) {
        this.threshold = threshold;
        this.holdDeadline = new Deadline(now);
    }

    /**
     * Records a throttling response. During a hold, every such response replaces the remaining duration.
     *
     * @param canHold false if a delivery has just succeeded, so no hold may start. The response is still counted.
     * @return whether a new hold has started
     */
    boolean recordThrottled(Duration retryAfter, boolean canHold, long now) {
        boolean wasOnHold = remaining(now).isPositive();
        consecutiveThrottles = Math.min(consecutiveThrottles + 1, threshold);
        boolean startsHold = !wasOnHold && canHold && consecutiveThrottles == threshold;
        if (wasOnHold || startsHold) {
            holdDeadline = Deadline.after(Durations.min(retryAfter, MAX_HOLD), now);
            consecutiveThrottles = 0;
        }
        return startsHold;
    }

    /** Resets the count of consecutive throttling responses. An active hold continues. */
    void recordSuccess() {
        consecutiveThrottles = 0;
    }

    void end(long now) {
        consecutiveThrottles = 0;
        holdDeadline = new Deadline(now);
    }

    /** Returns the time until the hold ends, or zero if there is none. */
    Duration remaining(long now) {
        return holdDeadline.remaining(now);
    }
}
