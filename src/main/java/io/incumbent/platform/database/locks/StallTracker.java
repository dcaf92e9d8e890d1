package io.incumbent.platform.database.locks;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks the transactions that hold Incumbent's locks across successive queries. A holder is due for termination once
 * it has waited for its client for longer than its limit without making progress. Performs no I/O. Not thread-safe.
 *
 * <p>All times count from this process's own observations, so that neither the server's clock nor the work that a
 * transaction did before it took the lock can shorten a limit.
 */
final class StallTracker {

    /** How long a holder must outlast its limit before it is reported, which leaves time to terminate it first. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

    /**
     * What is known about one transaction.
     *
     * @param firstSeen when it was first seen with a lock, or in the wait in which it was then seen with one
     * @param unchangedSince when it was last seen to make progress, or was last due for termination
     * @param blocking whether it has ever been in the way. It stays true after the waiting statement has timed out.
     * @param blocksClaim whether it has ever been in the way of a takeover
     */
    private record Observation(
            LockHolder holder, long firstSeen, long unchangedSince, boolean blocking, boolean blocksClaim) {

        Observation followedBy(LockHolder current, long waitingSince) {
            boolean unchanged = current.clientWait().equals(holder.clientWait());
            return new Observation(
                    current,
                    firstSeen,
                    unchanged ? unchangedSince : waitingSince,
                    blocking || current.hasWaiter() || current.blocksClaim(),
                    blocksClaim || current.blocksClaim());
        }

        Observation restartedAt(long now) {
            return new Observation(holder, firstSeen, now, blocking, blocksClaim);
        }
    }

    private final StallLimits limits;
    private Map<String, Observation> observations = new HashMap<>();

    StallTracker(StallLimits limits) {
        this.limits = limits;
    }

    /**
     * Records the result of a query, and returns the holders to terminate. Their limit starts over, so a holder that
     * survives termination is returned again only after its limit has elapsed a second time.
     *
     * @param waitingSince when a holder was first seen in its current wait, if that was before this query
     * @param now a time after the response has arrived
     */
    List<LockHolder> observe(List<LockHolder> holders, Function<LockHolder, Optional<Long>> waitingSince, long now) {
        var next = new HashMap<String, Observation>();
        var stalled = new ArrayList<LockHolder>();
        for (var holder : holders) {
            long since = waitingSince.apply(holder).orElse(now);
            var seen = observations
                    .getOrDefault(
                            holder.key(),
                            new Observation(holder, since, since, /* blocking= */ false, /* blocksClaim= */ false))
                    .followedBy(holder, since);
            if (Deadline.isDue(deadline(seen), now)) {
                stalled.add(holder);
                seen = seen.restartedAt(now);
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

    List<LockHolder> holders() {
        return observations.values().stream().map(Observation::holder).toList();
    }

    /** Forgets the matching holders, except those that have been in the way. */
    void forget(Predicate<LockHolder> harmless) {
        observations.values().removeIf(seen -> !seen.blocking() && harmless.test(seen.holder()));
    }

    /** Returns the oldest overdue holder that blocks a statement or the next claim. */
    Optional<LockHolder> blocker(long now) {
        return overdue(now)
                .filter(seen -> seen.blocking() || seen.holder().holdsFence())
                .map(Observation::holder)
                .findFirst();
    }

    /** Returns the oldest overdue holder that blocks the next claim. */
    Optional<LockHolder> claimBlocker(long now) {
        return overdue(now)
                .filter(seen -> seen.blocksClaim() || seen.holder().holdsFence())
                .map(Observation::holder)
                .findFirst();
    }

    /** Returns the holders that have outlasted their limit, if any, by the report delay. The oldest comes first. */
    private Stream<Observation> overdue(long now) {
        return observations.values().stream()
                .filter(seen -> {
                    var limit = limits.of(seen.holder().kind(), seen.blocking()).orElse(Duration.ZERO);
                    return Deadline.after(limit.plus(REPORT_DELAY), seen.firstSeen())
                            .hasPassed(now);
                })
                .sorted(Comparator.comparingLong(seen -> seen.firstSeen() - now));
    }

    /** Returns when to terminate the holder, or empty if it has no limit or is not seen waiting for its client. */
    private Optional<Deadline> deadline(Observation seen) {
        return seen.holder().clientWait().isEmpty()
                ? Optional.empty()
                : limits.of(seen.holder().kind(), seen.blocking())
                        .map(limit -> Deadline.after(limit, seen.unchangedSince()));
    }
}
