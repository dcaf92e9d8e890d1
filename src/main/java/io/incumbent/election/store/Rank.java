package io.incumbent.election.store;

import io.incumbent.election.RecentFailures;
import java.time.Duration;
import java.util.Comparator;

/** What decides which of several eligible instances should be the next leader. Safety never depends on it. */
public record Rank(int priority, RecentFailures failures) {

    /**
     * Orders ranks from the worst to the best. Instances that {@linkplain RecentFailures#ranksLast rank last} come
     * first, starting with the most recent failure. The others follow in ascending order of priority.
     */
    public static Comparator<Rank> order(Duration renewInterval) {
        return Comparator.comparing((Rank rank) -> !rank.failures.ranksLast(renewInterval))
                .thenComparingLong(rank -> rank.failures.ranksLast(renewInterval)
                        ? rank.failures.sinceLatest().toNanos()
                        : rank.priority);
    }

    public Rank after(Duration elapsed) {
        return new Rank(priority, failures.after(elapsed));
    }
}
