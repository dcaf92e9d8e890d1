package io.incumbent.election;

import io.incumbent.platform.time.Backoff;
import java.time.Duration;

/**
 * The failures in a row of an instance's work, and the delays that follow from them. The caller decides when the count
 * is reset. When it determines an instance's rank, the count includes failures from before the process restarted.
 *
 * @param quickInARow how many of the latest failures occurred before {@link WorkFailure#STABLE_RUN_TIME}
 * @param sinceLatest the age of the latest failure, or zero if there is none
 */
public record RecentFailures(int count, int quickInARow, Duration sinceLatest) {

    public static final RecentFailures NONE = new RecentFailures(0, 0, Duration.ZERO);

    private static final int INITIAL_BACKOFF_INTERVALS = 10;
    private static final int MAX_BACKOFF_INTERVALS = 160;
    private static final Duration INITIAL_RESTART_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_RESTART_DELAY = Duration.ofMinutes(1);

    /** Returns these failures plus a new latest one, which occurred {@code age} ago. */
    public RecentFailures plus(Duration age, boolean quick) {
        var timeBetweenFailures = sinceLatest.minus(age);
        var earlier = timeBetweenFailures.compareTo(WorkFailure.FORGET_AFTER) < 0 ? this : NONE;
        return new RecentFailures(earlier.count + 1, quick ? earlier.quickInARow + 1 : 0, age);
    }

    /** Returns the failures that are still remembered after more time has elapsed. */
    public RecentFailures after(Duration elapsed) {
        var age = sinceLatest.plus(elapsed);
        return count > 0 && age.compareTo(WorkFailure.FORGET_AFTER) < 0
                ? new RecentFailures(count, quickInARow, age)
                : NONE;
    }

    public boolean hasReachedLimit() {
        return count >= WorkFailure.FAILURE_LIMIT;
    }

    /** Returns how much longer a program waits before it restarts. It need not wait unless the result is positive. */
    public Duration restartDelay() {
        if (quickInARow == 0) {
            return Duration.ZERO;
        }
        return Backoff.doubled(INITIAL_RESTART_DELAY, quickInARow - 1, MAX_RESTART_DELAY)
                .minus(sinceLatest);
    }

    /** Returns how long a failback to the instance waits after its latest failure. */
    public Duration backoff(Duration renewInterval) {
        if (count == 0) {
            return Duration.ZERO;
        }
        var initial = renewInterval.multipliedBy(INITIAL_BACKOFF_INTERVALS);
        return Backoff.doubled(initial, count - 1, renewInterval.multipliedBy(MAX_BACKOFF_INTERVALS));
    }

    public boolean isBackingOff(Duration renewInterval) {
        return sinceLatest.compareTo(backoff(renewInterval)) < 0;
    }

    /**
     * Returns whether its failures rank the instance last, regardless of its priority. Repeated failures count even
     * after the backoff, or two preferred instances that fail rarely could pass leadership back and forth forever.
     */
    public boolean ranksLast(Duration renewInterval) {
        return count > 1 || isBackingOff(renewInterval);
    }
}
