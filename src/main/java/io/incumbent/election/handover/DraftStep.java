package io.incumbent.election.handover;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.handover.HandoverState.PendingRequest;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A {@link HandoverMachine.Step} while it is being computed: a private, mutable copy of the {@link HandoverState}, the
 * commands so far, and the actions that all rules share.
 */
final class DraftStep {

    /** A drain that takes longer than this is logged, but not cut short. */
    private static final Duration LONG_DRAIN = Duration.ofSeconds(10);

    final List<PendingRequest> requests;
    long messageNumber;
    Phase phase;
    Role role;
    Nominee nominee;
    boolean waitsCanceled;

    private final Timing timing;
    private final long now;
    private final List<HandoverCommand> commands = new ArrayList<>();

    DraftStep(Timing timing, HandoverState state, long now) {
        this.timing = timing;
        this.now = now;
        this.requests = new ArrayList<>(state.requests());
        this.messageNumber = state.messageNumber();
        this.phase = state.phase();
        this.role = state.role();
        this.nominee = state.nominee().withoutEndedNomination(role, now);
        this.waitsCanceled = state.waitsCanceled();
    }

    HandoverMachine.Step toStep() {
        var state = new HandoverState(phase, List.copyOf(requests), messageNumber, role, nominee, waitsCanceled);
        return new HandoverMachine.Step(state, List.copyOf(commands));
    }

    void emit(HandoverCommand command) {
        commands.add(command);
    }

    void drain(Search search, Optional<String> successor) {
        drain(search, successor, request().stopLimit());
    }

    void drain(Search search, Optional<String> successor, StopLimit limit) {
        emit(new HandoverCommand.DrainWork(limit));
        phase = new Phase.Draining(search, successor, Optional.of(after(LONG_DRAIN)));
    }

    void stepDownFor(HandoverMessage nomination) {
        stepDown(nomination.term(), Optional.of(nomination.successor()));
    }

    void stepDown(Term term, Optional<String> successor) {
        emit(new HandoverCommand.StepDown(request().toEvent(term, successor), successor));
        // If the election loop is stuck, the term expires within one TTL.
        phase = new Phase.SteppingDown(term, after(timing.ttl()));
    }

    /** Completes the current request. The reason is reported only if this instance still holds the term. */
    void finish(String reasonIfStillLeader) {
        emit(new HandoverCommand.MarkSteppingDown(false));
        reply(requests.removeFirst(), reasonIfStillLeader);
        phase = new Phase.Idle();
    }

    void reply(PendingRequest pending, String reasonIfStillLeader) {
        var failure = pending.request().leadershipIn(role).map(_ -> reasonIfStillLeader);
        emit(new HandoverCommand.Reply(pending.id(), pending.wasLeader(), failure));
    }

    void publish(Notification notification) {
        emit(new HandoverCommand.Publish(notification));
    }

    void logTimeoutThen(Runnable nextPhase) {
        logTimeout();
        nextPhase.run();
    }

    void logTimeout() {
        emit(new HandoverCommand.LogTimeout(phase));
    }

    /**
     * Returns whether to skip the step-down delay and the search for a standby. They are also skipped if any pending
     * request reports that the session of the current term has ended, because such a term is of no use.
     */
    boolean skipsWaits() {
        return waitsCanceled
                || requests.stream()
                        .map(PendingRequest::request)
                        .anyMatch(request -> request.followsEndOfSession()
                                && request.leadershipIn(role).isPresent());
    }

    /** Returns the current request. */
    StepDownRequest request() {
        return requests.getFirst().request();
    }

    /** Returns the leadership that the current request is meant to end, or empty if this instance does not hold it. */
    Optional<LeaderRecord> leadership() {
        return request().leadershipIn(role);
    }

    boolean holds(Term term) {
        return role instanceof Role.Leader leader && leader.record().term().equals(term);
    }

    boolean isVerifiedLeader() {
        return role.verifiedRecord(now).isPresent();
    }

    Deadline after(Duration delay) {
        return Deadline.after(delay, now);
    }
}
