package io.incumbent.election;

import java.time.Duration;

/**
 * The failures that count against an instance, including those that it has inherited.
 *
 * @param quickInARow how many of the latest failures were quick ones
 * @param sinceLatest the age of the latest failure, or zero if there is none
 */
public record RecentFailures(int count, int quickInARow, Duration sinceLatest) {

    public static final RecentFailures NONE = new RecentFailures(0, 0, Duration.ZERO);

    private static final int INITIAL_BACKOFF_INTERVALS = 10;
    private static final int MAX_DOUBLINGS = 4;

    /** Returns the failures after one more, which occurred {@code age} ago and is the latest. */
    public RecentFailures plus(Duration age, boolean quick) {
        var earlier = sinceLatest.minus(age).compareTo(WorkFailure.MEMORY) < 0 ? this : NONE;
        return new RecentFailures(earlier.count + 1, quick ? earlier.quickInARow + 1 : 0, age);
    }

    /** Returns the failures that are still remembered after more time has elapsed. */
    public RecentFailures after(Duration elapsed) {
        var age = sinceLatest.plus(elapsed);
        return count > 0 && age.compareTo(WorkFailure.MEMORY) < 0 ? new RecentFailures(count, quickInARow, age) : NONE;
    }

    /** Returns how long a failback to the instance waits after its latest failure. */
    public Duration backoff(Duration renewInterval) {
        return count == 0
                ? Duration.ZERO
                : renewInterval.multipliedBy((long) INITIAL_BACKOFF_INTERVALS << Math.min(count - 1, MAX_DOUBLINGS));
    }

    public boolean isBackingOff(Duration renewInterval) {
        return sinceLatest.compareTo(backoff(renewInterval)) < 0;
    }

    /**
     * Returns whether the instance ranks below all instances for which this is false. If only the backoff counted, two
     * preferred instances that fail rarely could pass leadership back and forth forever.
     */
    public boolean ranksLast(Duration renewInterval) {
        return count > 1 || isBackingOff(renewInterval);
    }
}
