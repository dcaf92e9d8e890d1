package io.incumbent.election.loop;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Poll;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides which instances watch for the locks of lost hosts, so that the cost does not grow with the group. While the
 * leader renews its lease, only the leader and the standby with the lowest ID watch, and each covers the other's loss.
 * The other standbys join if the lease is about to expire, or if a standby has found a lock that blocks its claim.
 *
 * <p>This class is thread-safe.
 */
public final class WatchDuty implements PollListener {

    private final InstanceIdentity identity;
    private final CurrentRole currentRole;

    private volatile boolean leftToOtherStandby;

    public WatchDuty(InstanceIdentity identity, CurrentRole currentRole) {
        this.identity = identity;
        this.currentRole = currentRole;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        var peers = poll.peers();
        leftToOtherStandby = !peers.standbyIsLocked()
                && peers.standbys().keySet().stream().anyMatch(other -> other.compareTo(identity.instance()) < 0);
    }

    /**
     * Returns when this instance has to begin watching unless the leader renews, or empty if it has to watch now.
     *
     * @param lead how long before the leader's lease expires every standby has to watch
     */
    public Optional<Deadline> beginsAt(Duration lead, long now) {
        if (!leftToOtherStandby) {
            return Optional.empty();
        }
        return currentRole
                .get()
                .leader()
                .map(leader -> Deadline.after(leader.until().remaining(now).minus(lead), now))
                .filter(start -> !start.hasPassed(now));
    }
}
