package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Pauses deliveries to a target that has requested a delay with Retry-After. The pause, called a hold, starts only
 * after several signals in a row were throttled, because a response may apply to just one signal or tenant. The most
 * recent response determines the duration. Not thread-safe.
 */
final class ThrottleHold {

    /** Limits the effect of an incorrect Retry-After. A target that needs a longer pause will throttle again. */
    static final Duration MAX_HOLD = Duration.ofHours(1);

    private final int threshold;
    private final Set<UUID> throttledSignals = new HashSet<>();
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
    boolean recordThrottled(UUID signal, Duration retryAfter, boolean canHold, long now) {
        boolean wasOnHold = remaining(now).isPositive();
        if (throttledSignals.size() < threshold) {
            throttledSignals.add(signal);
        }
        boolean startsHold = !wasOnHold && canHold && throttledSignals.size() == threshold;
        if (wasOnHold || startsHold) {
            holdDeadline = Deadline.after(ComparableUtils.min(retryAfter, MAX_HOLD), now);
            throttledSignals.clear();
        }
        return startsHold;
    }

    /** Resets the count of consecutive throttling responses. An active hold continues. */
    void recordSuccess() {
        throttledSignals.clear();
    }

    void end(long now) {
        throttledSignals.clear();
        holdDeadline = new Deadline(now);
    }

    /** Returns the time until the hold ends, or zero if there is none. */
    Duration remaining(long now) {
        return holdDeadline.remaining(now);
    }
}
