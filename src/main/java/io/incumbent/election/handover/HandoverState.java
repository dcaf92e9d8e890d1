package io.incumbent.election.handover;

import io.incumbent.election.protocol.Role;
import java.util.List;

/**
 * The complete state of the {@link HandoverMachine}.
 *
 * @param requests the step-down requests that have no reply yet. The phase belongs to the first one.
 * @param messageNumber the sequence number of the latest {@link HandoverMessage} request to a successor
 * @param role the latest known role of this instance in the election
 * @param nominee this instance's state as the successor of another leader
 * @param waitsCanceled whether the step-down delay and the search for a standby are skipped from now on
 */
record HandoverState(
        Phase phase,
        List<PendingRequest> requests,
        long messageNumber,
        Role role,
        Nominee nominee,
        boolean waitsCanceled) {

    /** @param wasLeader whether this instance was the verified leader when the request arrived or its handover began */
    record PendingRequest(long id, StepDownRequest request, boolean wasLeader) {}

    static HandoverState initial(Role role) {
        return new HandoverState(new Phase.Idle(), List.of(), 0, role, Nominee.INITIAL, /* waitsCanceled= */ false);
    }

    /** Returns whether a role change can affect this state before the next request or notification arrives. */
    boolean dependsOnRole() {
        return !requests.isEmpty() || nominee.accepted().isPresent();
    }
}
