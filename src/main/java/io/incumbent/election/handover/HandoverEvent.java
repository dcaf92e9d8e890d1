package io.incumbent.election.handover;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.TermStore.Standbys;
import java.util.Optional;

/** An input to the {@link HandoverMachine}. An event that the current phase does not expect is ignored. */
sealed interface HandoverEvent {

    /** A timer tick, which makes the machine check its deadline. */
    record Tick() implements HandoverEvent {}

    /** A request to step down or shut down. It gets exactly one {@link HandoverCommand.Reply} with the same ID. */
    record Requested(long id, StepDownRequest request) implements HandoverEvent {}

    /** A request to leave the election immediately, which abandons any handover in progress. It also gets a reply. */
    record LeaveRequested(long id) implements HandoverEvent {}

    /** A second SIGTERM or the exit of the program has canceled the step-down delay and the search for a standby. */
    record WaitsCanceled() implements HandoverEvent {}

    record RoleChanged(Role role) implements HandoverEvent {}

    /** A notification has arrived, or a poll has found a handover message. */
    record Notified(Notification notification) implements HandoverEvent {}

    /** The query for standbys that was sent at {@code sentAt} has completed. The result is empty if it failed. */
    record StandbysListed(long sentAt, Optional<Standbys> standbys) implements HandoverEvent {}

    record DrainFinished(boolean succeeded) implements HandoverEvent {}

    /** The session is still working after the stop timeout. {@link OverdueWorkStopped} follows when it has stopped. */
    record DrainOverdue() implements HandoverEvent {}

    /** Maintenance mode has begun, which ends a failback that is waiting for overdue work. */
    record FailbackCanceled() implements HandoverEvent {}

    record OverdueWorkStopped() implements HandoverEvent {}

    /** @param canTakeOver whether this instance is eligible, and could acquire the lease and verify a term */
    record ClaimPrepared(HandoverMessage request, boolean canTakeOver) implements HandoverEvent {}

    /** The attempt to write the final heartbeat has completed, successfully or not. */
    record HeartbeatWritten() implements HandoverEvent {}
}
