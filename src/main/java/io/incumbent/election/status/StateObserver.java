package io.incumbent.election.status;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState.Pause;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.Stores;
import io.incumbent.election.LeadershipState.WaitingFor;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a revision number to each change in this instance's view of the election, and tracks how long the instance
 * has been waiting for its current blocking condition. This class is thread-safe.
 */
public final class StateObserver {

    private @Nullable Snapshot lastSnapshot;
    private long revision;
    private Instant waitingSince = Instant.EPOCH;

    /** The state that is compared between observations. A change to any component increments the revision. */
    record Snapshot(
            PublicRole role,
            Optional<LeaderRecord> leader,
            Optional<Wait.Code> waitCode,
            Stores stores,
            boolean eligible,
            Optional<Pause> pause) {}

    /** @param number increases with each observed change */
    record Revision(long number, Optional<WaitingFor> waitingFor) {}

    synchronized Revision observe(Snapshot snapshot, Optional<Wait> wait) {
        var now = Instant.now();
        if (lastSnapshot == null || !lastSnapshot.waitCode().equals(snapshot.waitCode())) {
            waitingSince = now;
        }
        if (!snapshot.equals(lastSnapshot)) {
            lastSnapshot = snapshot;
            revision++;
        }
        return new Revision(
                revision,
                wait.map(cause -> new WaitingFor(
                        cause.code().toString(),
                        cause.detail(),
                        waitingSince,
                        cause.remaining().map(now::plus))));
    }
}
