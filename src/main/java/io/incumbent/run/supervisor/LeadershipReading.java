package io.incumbent.run.supervisor;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.platform.os.Kernel;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import java.util.Optional;

/**
 * The state of the leadership, with the deadline that a supervisor may be given.
 *
 * @param trust empty if this instance is not the leader
 */
public record LeadershipReading(LeadershipState state, Optional<Trust> trust) {

    /** @param hasProcesses whether a supervisor may receive the deadline */
    public static LeadershipReading of(Leadership leadership, boolean hasProcesses) {
        // A supervised process may outlive a crash and act until its deadline, unless this process is PID 1, whose exit
        // kills its container. recordAndGetState() saves the deadline, so that a restarted process waits for it.
        boolean mustSaveDeadline = hasProcesses && ProcessHandle.current().pid() != 1;
        // Read the clock first, so that a pause between the two reads can only make the deadline earlier.
        long now = Kernel.now();
        var state = mustSaveDeadline ? leadership.recordAndGetState() : leadership.state();
        var remaining = state.trustedFor();
        return new LeadershipReading(
                state, state.term().map(term -> new Trust(term, remaining, now + remaining.toNanos())));
    }
}
