package io.incumbent.election.handover;

import io.incumbent.election.StopLimit;
import io.incumbent.election.handover.HandoverState.PendingRequest;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.Notification.HandoverMessage.Kind;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Computes one step of the {@link HandoverMachine}, and is used only once. It applies the event and ends the phases
 * whose wait is over. {@link SuccessorTransitions} has the rules for finding and nominating a successor.
 */
final class HandoverTransition {

    private final HandoverMachine machine;
    private final long now;
    private final DraftStep draft;
    private final SuccessorTransitions successors;

    HandoverTransition(HandoverMachine machine, HandoverState state, long now) {
        this.machine = machine;
        this.now = now;
        this.draft = new DraftStep(machine.timing(), state, now);
        this.successors = new SuccessorTransitions(machine, draft, now);
    }

    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    HandoverMachine.Step apply(HandoverEvent event) {
        switch (event) {
            case HandoverEvent.Tick _ -> {}
            case HandoverEvent.Requested(var id, var request) -> onRequested(id, request);
            case HandoverEvent.LeaveRequested(var id) -> onLeaveRequested(id);
            case HandoverEvent.WaitsCanceled _ -> draft.waitsCanceled = true;
            case HandoverEvent.RoleChanged(var newRole) -> draft.role = newRole;
            case HandoverEvent.Notified(HandoverMessage message) -> onMessage(message);
            case HandoverEvent.Notified _ -> {}
            case HandoverEvent.StandbysListed(var sentAt, var standbys) -> {
                if (draft.phase instanceof Phase.Querying querying && querying.sentAt() == sentAt) {
                    successors.onStandbysListed(querying.search(), standbys);
                }
            }
            case HandoverEvent.DrainFinished(var succeeded) -> {
                if (draft.phase instanceof Phase.Draining draining) {
                    onDrainFinished(draining, succeeded);
                }
            }
            case HandoverEvent.DrainOverdue _ -> {
                if (draft.phase instanceof Phase.Draining draining) {
                    draft.phase = new Phase.AwaitingStop(draining.search(), draining.successor());
                }
            }
            case HandoverEvent.FailbackCanceled _ -> {
                if (draft.phase instanceof Phase.AwaitingStop && draft.request().isFailback()) {
                    resumeWorkAndFinish("automatic failover is paused");
                }
            }
            case HandoverEvent.OverdueWorkStopped _ -> {
                if (draft.phase instanceof Phase.AwaitingStop(var search, var successor)) {
                    // Deliveries have resumed in the meantime, and the successor may have been replaced.
                    draft.drain(
                            draft.request().mandatory()
                                    ? search
                                    : successors.newSearch().holdingWork(),
                            successor);
                }
            }
            case HandoverEvent.ClaimPrepared(var request, var canTakeOver) ->
                applyToNominee(draft.nominee.onClaimPrepared(request, canTakeOver, now));
            case HandoverEvent.HeartbeatWritten _ -> {
                if (draft.phase instanceof Phase.WritingHeartbeat) {
                    draft.phase = new Phase.Left();
                }
            }
        }
        draft.nominee = draft.nominee.withoutEndedNomination(draft.role, now);
        // The next phase may have nothing to wait for, so advance until the phase stays the same.
        Phase before;
        do {
            before = draft.phase;
            advance();
        } while (draft.phase != before);
        return draft.toStep();
    }

    /** Ends the current phase if its wait is over, given the current role and time. */
    private void advance() {
        boolean due = Deadline.isDue(draft.phase.wakeAt(), now);
        switch (draft.phase) {
            case Phase.Idle _ when !draft.requests.isEmpty() -> startRequest();
            case Phase.AwaitingElection awaiting -> awaitElection(awaiting);
            case Phase.Delaying _ when due || draft.skipsWaits() -> successors.startSearch();
            case Phase.Querying querying when due -> successors.onStandbysListed(querying.search(), Optional.empty());
            case Phase.AwaitingStandby awaiting
            when due || draft.skipsWaits() || draft.leadership().isEmpty() -> successors.retry(awaiting);
            case Phase.Draining draining
            when due -> {
                draft.emit(new HandoverCommand.LogLongWait(draining));
                draft.phase = new Phase.Draining(draining.search(), draining.successor(), Optional.empty());
            }
            case Phase.AwaitingStop awaiting -> awaitStop(awaiting);
            case Phase.AwaitingReply awaiting -> awaitReply(awaiting, due);
            case Phase.AwaitingRouting awaiting
            when !draft.holds(awaiting.nomination().term()) -> onTermEnded();
            case Phase.AwaitingRouting awaiting
            when due -> draft.logTimeoutThen(() -> draft.stepDownFor(awaiting.nomination()));
            case Phase.SteppingDown steppingDown when !draft.holds(steppingDown.term()) -> onTermEnded();
            case Phase.SteppingDown _ when due -> draft.logTimeoutThen(this::onTermEnded);
            case Phase.Leaving _ when draft.role instanceof Role.Stopped -> writeHeartbeat();
            case Phase.Leaving _ when due -> draft.logTimeoutThen(this::writeHeartbeat);
            case Phase.WritingHeartbeat _ when due -> draft.logTimeoutThen(() -> draft.phase = new Phase.Left());
            case Phase.Left _ -> {
                draft.requests.forEach(pending -> draft.reply(pending, "the election loop did not stop in time"));
                draft.requests.clear();
            }
            case Phase.Idle _, Phase.Delaying _, Phase.Querying _, Phase.AwaitingStandby _, Phase.Draining _ -> {}
            case Phase.AwaitingRouting _, Phase.SteppingDown _, Phase.Leaving _, Phase.WritingHeartbeat _ -> {}
        }
    }

    /**
     * Decides whether a handover keeps waiting for overdue work. A failback yields to any other request. An operator's
     * command lets one that enforces the limit go first, and starts again if that is rejected. A shutdown never yields,
     * but adopts the limit.
     */
    private void awaitStop(Phase.AwaitingStop awaiting) {
        var urgent = draft.requests.stream()
                .skip(1)
                .filter(it -> it.request().overridesWait()
                        && it.request().leadershipIn(draft.role).isPresent())
                .findFirst();
        if (draft.request().isShutdown()) {
            urgent.ifPresent(_ -> draft.drain(awaiting.search(), awaiting.successor(), StopLimit.ENFORCE));
        } else if (draft.leadership().isEmpty() || (draft.request().isFailback() && draft.requests.size() > 1)) {
            resumeWorkAndFinish("another request to step down takes precedence");
        } else if (urgent.isPresent()) {
            draft.emit(new HandoverCommand.ResumeWork());
            draft.requests.remove(urgent.get());
            draft.requests.addFirst(urgent.get());
            draft.phase = new Phase.Idle();
        }
    }

    /** Waits for the successor to prepare or to accept its nomination. Only the preparation can be skipped. */
    private void awaitReply(Phase.AwaitingReply awaiting, boolean due) {
        boolean termEnded = !draft.holds(awaiting.request().term());
        if (!awaiting.isNomination() && (termEnded || draft.skipsWaits())) {
            successors.endSearchWithoutSuccessor(awaiting.search());
        } else if (termEnded) {
            onTermEnded();
        } else if (due) {
            successors.onReplyOverdue(awaiting);
        }
    }

    /** Ends the current request. Work that a drain is still stopping starts again once it has stopped. */
    private void resumeWorkAndFinish(String reasonIfStillLeader) {
        draft.emit(new HandoverCommand.ResumeWork());
        draft.finish(reasonIfStillLeader);
    }

    private void onRequested(long id, StepDownRequest request) {
        if (request.isShutdown()) {
            draft.nominee = draft.nominee.stopAccepting();
            draft.emit(new HandoverCommand.MarkShuttingDown());
        } else if (request.leadershipIn(draft.role).isEmpty()) {
            draft.emit(new HandoverCommand.Reply(id, /* wasLeader= */ false, Optional.empty()));
            return;
        }
        draft.requests.add(new PendingRequest(id, request, draft.isVerifiedLeader()));
    }

    /** Queues a shutdown request so that the caller gets a reply, but leaves without waiting for a handover. */
    private void onLeaveRequested(long id) {
        onRequested(id, StepDownRequest.shutdown(Duration.ZERO, Optional.of(Duration.ZERO)));
        if (!(draft.phase instanceof Phase.Terminal)) {
            leave();
        }
    }

    private void onMessage(HandoverMessage message) {
        if (message.isRequest() && message.successor().equals(machine.instance())) {
            applyToNominee(draft.nominee.onRequest(message, now));
        } else if (draft.phase instanceof Phase.AwaitingReply awaiting && message.isReplyTo(awaiting.request())) {
            successors.onReply(awaiting, message);
        } else if (draft.phase instanceof Phase.AwaitingRouting awaiting
                && message.equals(awaiting.nomination().reply(Kind.READY))) {
            draft.stepDownFor(message);
        }
    }

    private void applyToNominee(Nominee.Step step) {
        draft.nominee = step.nominee();
        step.commands().forEach(draft::emit);
    }

    private void startRequest() {
        if (draft.request().isShutdown()) {
            var bidDeadline = draft.after(machine.timing().callTimeout());
            draft.phase = new Phase.AwaitingElection(bidDeadline, /* until= */ bidDeadline);
        } else {
            startHandover();
        }
    }

    /** An instance that is shutting down may still be elected. If it is, it hands over. If not, it only drains. */
    private void awaitElection(Phase.AwaitingElection awaiting) {
        var nominationExpiry = draft.nominee.accepted().map(Nominee.Accepted::expiresAt);
        boolean awaitsBid = draft.role instanceof Role.Candidate
                && draft.role.knownLeader(now).isEmpty()
                && !awaiting.bidDeadline().hasPassed(now);
        if (draft.isVerifiedLeader()) {
            long id = draft.requests.getFirst().id();
            draft.requests.set(0, new PendingRequest(id, draft.request(), /* wasLeader= */ true));
            startHandover();
        } else if (nominationExpiry.isPresent() || awaitsBid) {
            var until = nominationExpiry.orElse(awaiting.bidDeadline());
            if (!until.equals(awaiting.until())) { // Any new phase object makes apply() advance again.
                draft.phase = new Phase.AwaitingElection(awaiting.bidDeadline(), until);
            }
        } else {
            if (awaiting.until().hasPassed(now)) {
                draft.logTimeout();
            }
            draft.drain(successors.newSearch(), Optional.empty());
        }
    }

    private void startHandover() {
        if (draft.leadership().isPresent()) {
            draft.emit(new HandoverCommand.MarkSteppingDown(true));
        }
        draft.phase = new Phase.Delaying(draft.after(draft.request().stepDownDelay()));
    }

    /** After a failed drain the work may still be running, so even a mandatory request must not release the term. */
    private void onDrainFinished(Phase.Draining draining, boolean succeeded) {
        if (!succeeded) {
            if (!draft.request().isShutdown()) {
                draft.emit(new HandoverCommand.ResumeWork());
            }
            draft.finish("the work in progress could not be drained");
        } else if (draft.leadership().isEmpty()) {
            onTermEnded();
        } else if (draining.successor().isPresent()) {
            successors.nominate(draining.search(), draining.successor().get());
        } else {
            draft.stepDown(draft.leadership().get().term(), Optional.empty());
        }
    }

    /**
     * Continues after the term has ended, or after the wait for its end has timed out. Unless the process is shutting
     * down, the work is resumed so that it can run in a later term.
     */
    private void onTermEnded() {
        if (draft.request().isShutdown()) {
            leave();
        } else {
            resumeWorkAndFinish(/* reasonIfStillLeader= */ "the term did not end in time");
        }
    }

    private void leave() {
        draft.emit(new HandoverCommand.StopElection());
        draft.phase = new Phase.Leaving(draft.after(machine.leaveTimeout()));
    }

    private void writeHeartbeat() {
        draft.emit(new HandoverCommand.WriteHeartbeat());
        draft.phase = new Phase.WritingHeartbeat(draft.after(machine.responseTimeout()));
    }
}
