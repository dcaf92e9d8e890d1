package io.incumbent.election.monitoring;

import io.incumbent.election.protocol.Role;
import io.incumbent.platform.time.Deadline;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the time during which this instance knew of no leader.
 *
 * <p>Leaderless time is counted from the moment the last known leadership expires, so the total is exact even between
 * iterations of the election loop. Only one thread may report transitions, but any thread may read the total.
 */
final class LeaderlessTime {

    private final AtomicLong maxReportedNanos = new AtomicLong();
    private volatile @Nullable Interval current;

    /**
     * The time since the last transition.
     *
     * @param previousTotal the total at the start of this interval, in nanoseconds
     */
    private record Interval(Role role, long startedAt, long previousTotal) {
        long total(long now) {
            return previousTotal + leaderlessNanos(now);
        }

        private long leaderlessNanos(long now) {
            return switch (role) {
                case Role.Leader leader -> nanosAfter(leader.trustedUntil(), now);
                case Role.Standby _, Role.Candidate _, Role.SteppingDown _ ->
                    role.leader().map(known -> nanosAfter(known.until(), now)).orElse(now - startedAt);
                case Role.Stopped _ -> 0;
            };
        }

        /** Returns how much of this interval falls after the deadline. */
        private long nanosAfter(Deadline deadline, long now) {
            return Math.clamp(now - deadline.nanos(), 0, Math.max(0, now - startedAt));
        }
    }

    /** Records that the instance has the given role from now on. The first call starts the measurement. */
    void onTransition(Role role, long now) {
        var interval = current;
        current = new Interval(role, now, interval == null ? 0 : interval.total(now));
    }

    /**
     * Returns the total in nanoseconds. The result never decreases, even if a transition occurs between the caller's
     * clock reading and this call.
     */
    long total(long now) {
        var interval = current;
        return interval == null ? 0 : maxReportedNanos.accumulateAndGet(interval.total(now), Math::max);
    }
}
