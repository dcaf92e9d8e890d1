package io.incumbent.platform.database.locks;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the transactions that hold Incumbent's locks across successive queries. A holder is due for termination once
 * it has waited for its client for longer than its limit without making progress. Performs no I/O. Not thread-safe.
 *
 * <p>All times count from this process's own observations, so that neither the server's clock nor the work that a
 * transaction did before it took the lock can shorten a limit.
 */
final class StallTracker {

    /**
     * What is known about one transaction.
     *
     * @param firstSeen when it was first seen with a lock
     * @param unchangedSince when it was last seen to make progress, or was last due for termination
     * @param blocking whether a statement has ever waited for it. It stays true after that statement has timed out.
     */
    private record Observation(LockHolder holder, long firstSeen, long unchangedSince, boolean blocking) {

        Observation followedBy(LockHolder current, long now) {
            boolean unchanged = current.clientWait().equals(holder.clientWait());
            return new Observation(
                    current, firstSeen, unchanged ? unchangedSince : now, blocking || current.hasWaiter());
        }
    }

    private final StallLimits limits;
    private Map<String, Observation> observations = Map.of();

    StallTracker(StallLimits limits) {
        this.limits = limits;
    }

    /**
     * Records the result of a query, and returns the holders to terminate. Their limit starts over, so a holder that
     * survives termination is returned again only after its limit has elapsed a second time.
     *
     * @param now a time after the response has arrived
     */
    List<LockHolder> observe(List<LockHolder> holders, long now) {
        var next = new HashMap<String, Observation>();
        var stalled = new ArrayList<LockHolder>();
        for (var holder : holders) {
            var seen = observations
                    .getOrDefault(holder.key(), new Observation(holder, now, now, /* blocking= */ false))
                    .followedBy(holder, now);
            if (Deadline.isDue(deadline(seen), now)) {
                stalled.add(holder);
                seen = new Observation(holder, seen.firstSeen(), /* unchangedSince= */ now, seen.blocking());
            }
            next.put(holder.key(), seen);
        }
        observations = next;
        return stalled;
    }

    /** Returns when the next holder will exceed its limit, unless it makes progress. */
    Optional<Deadline> nextDeadline() {
        return observations.values().stream()
                .flatMap(seen -> deadline(seen).stream())
                .reduce(Deadline::earlier);
    }

    /** Returns whether any holder was already seen before the latest query, whose time is {@code now}. */
    boolean hasLastingHolder(long now) {
        return observations.values().stream().anyMatch(seen -> seen.firstSeen() != now);
    }

    /**
     * Returns the oldest holder that blocks a statement or the next claim, and has held its lock for {@code grace}
     * longer than its limit. For a holder that is never terminated and so has no limit, {@code grace} alone applies.
     */
    Optional<LockHolder> blocker(Duration grace, long now) {
        return observations.values().stream()
                .filter(seen -> seen.blocking() || seen.holder().holdsFence())
                .filter(seen -> {
                    var limit = limits.of(seen.holder().kind(), seen.blocking()).orElse(Duration.ZERO);
                    return Deadline.after(limit.plus(grace), seen.firstSeen()).hasPassed(now);
                })
                .max(Comparator.comparingLong(seen -> now - seen.firstSeen()))
                .map(Observation::holder);
    }

    /** Returns when to terminate the holder, or empty if it has no limit or is not seen waiting for its client. */
    private Optional<Deadline> deadline(Observation seen) {
        return seen.holder().clientWait().isEmpty()
                ? Optional.empty()
                : limits.of(seen.holder().kind(), seen.blocking())
                        .map(limit -> Deadline.after(limit, seen.unchangedSince()));
    }
}
