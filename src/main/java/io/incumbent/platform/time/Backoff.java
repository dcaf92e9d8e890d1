package io.incumbent.platform.time;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Computes exponential backoff with full jitter, so that instances do not all retry at the same time. Each delay is a
 * random value between zero and an upper bound, which doubles after every failed attempt.
 *
 * @param initial the upper bound of the first delay
 * @param max the limit for the upper bound
 */
public record Backoff(Duration initial, Duration max, RandomGenerator random) {

    /** Returns {@code initial} doubled the given number of times, but at most {@code max}. */
    public static Duration doubled(Duration initial, int times, Duration max) {
        var delay = initial;
        for (int i = 0; i < times && delay.isPositive() && delay.compareTo(max) < 0; i++) {
            delay = delay.multipliedBy(2);
        }
        return ComparableUtils.min(delay, max);
    }

    /** Returns the delay after the given number of failed attempts, starting at 1. */
    public Duration delayAfter(int failedAttempts) {
        long bound = doubled(initial, failedAttempts - 1, max).toMillis();
        return Duration.ofMillis(random.nextLong(bound + 1));
    }
}
