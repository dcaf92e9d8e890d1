package io.incumbent.election.store;

import io.incumbent.election.RecentFailures;
import java.time.Duration;
import java.util.Comparator;

/**
 * What decides which of several eligible instances should be the next leader. Safety never depends on it.
 *
 * @param lacksWork whether the group's work would stop under this instance; see {@link GroupWork}
 */
public record Rank(int priority, RecentFailures failures, boolean lacksWork) {

    /**
     * Orders ranks from the worst to the best. Instances that lack work come first, because even failing work may
     * recover. Those that {@linkplain RecentFailures#ranksLast rank last} because of failures are next, starting with
     * the most recent failure. The others follow in ascending order of priority.
     */
    public static Comparator<Rank> order(Duration renewInterval) {
        return Comparator.comparing((Rank rank) -> !rank.lacksWork)
                .thenComparing(rank -> !rank.failures.ranksLast(renewInterval))
                .thenComparingLong(rank -> rank.failures.ranksLast(renewInterval)
                        ? rank.failures.sinceLatest().toNanos()
                        : rank.priority);
    }

    public Rank after(Duration elapsed) {
        return new Rank(priority, failures.after(elapsed), lacksWork);
    }
}
