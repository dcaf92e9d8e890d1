package io.incumbent.election.handover;

import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll.ActiveCommands.StepDown;
import java.time.Duration;
import java.util.Optional;

/**
 * A request for the leader to step down, with one factory method for each trigger.
 *
 * @param reason the trigger, as recorded in the history
 * @param term the only term that the request applies to, or empty for the current term
 * @param successor the required successor, or empty if any standby may take over
 * @param stepDownDelay how long to keep leadership before looking for a standby
 * @param successorTimeout how long to wait for a standby, or empty to wait one renew interval plus two call timeouts
 * @param mandatory whether to step down even if no standby is available
 * @param stopLimit what happens to a session that is slow to stop
 */
record StepDownRequest(
        EndReason reason,
        Optional<Term> term,
        Optional<String> successor,
        Duration stepDownDelay,
        Optional<Duration> successorTimeout,
        boolean mandatory,
        StopLimit stopLimit) {

    static StepDownRequest shutdown(Duration stepDownDelay, Optional<Duration> successorTimeout) {
        return new StepDownRequest(
                EndReason.SHUTDOWN,
                Optional.empty(),
                Optional.empty(),
                stepDownDelay,
                successorTimeout,
                true,
                StopLimit.INTERRUPT);
    }

    /** Returns the request for a leader whose supervised program has exited on its own. */
    static StepDownRequest exited(Term term) {
        return immediate(term, EndReason.EXITED);
    }

    /** Returns the request for a leader whose application session has ended or failed. */
    static StepDownRequest sessionEnded(Term term, EndReason reason) {
        return immediate(term, reason);
    }

    /** Returns the request for a leader whose work is unhealthy or keeps failing. */
    static StepDownRequest failing(Term term, EndReason reason) {
        return voluntary(reason, term, Optional.empty(), StopLimit.ENFORCE);
    }

    /** Returns the request for a leader whose program has to wait for its restart delay. */
    static StepDownRequest delayedStart(Term term, String successor) {
        return voluntary(EndReason.FAILED, term, Optional.of(successor), StopLimit.ENFORCE);
    }

    /** Returns the request for a leader that has neither a program nor a session socket, unlike the successor. */
    static StepDownRequest withoutWork(Term term, String successor) {
        return voluntary(EndReason.NO_WORK, term, Optional.of(successor), StopLimit.WAIT);
    }

    /** Returns the request to hand over to an instance of higher priority. */
    static StepDownRequest failback(Term term, String successor) {
        return voluntary(EndReason.FAILBACK, term, Optional.of(successor), StopLimit.WAIT);
    }

    /** Returns the request for an operator's step-down or transfer command. */
    static StepDownRequest fromCommand(StepDown command) {
        var limit = command.forced() ? StopLimit.ENFORCE : StopLimit.INTERRUPT;
        return voluntary(EndReason.STEPPED_DOWN, command.term(), command.successor(), limit);
    }

    /** Returns a request that is rejected unless a successor accepts. */
    private static StepDownRequest voluntary(EndReason reason, Term term, Optional<String> successor, StopLimit limit) {
        return new StepDownRequest(reason, Optional.of(term), successor, Duration.ZERO, Optional.empty(), false, limit);
    }

    /** Returns a request for a term whose work has ended, so that there is nothing to wait for. */
    private static StepDownRequest immediate(Term term, EndReason reason) {
        return new StepDownRequest(
                reason,
                Optional.of(term),
                Optional.empty(),
                Duration.ZERO,
                Optional.of(Duration.ZERO),
                true,
                StopLimit.ENFORCE);
    }

    /** Returns how long one search for a standby may take. */
    Duration searchTimeout(Timing timing) {
        return successorTimeout.orElse(
                timing.renewInterval().plus(timing.callTimeout().multipliedBy(2)));
    }

    Event toEvent(Term currentTerm, Optional<String> nominee) {
        return isShutdown()
                ? new Event.StopRequested(nominee)
                : new Event.StepDownRequested(reason, Optional.of(currentTerm), nominee);
    }

    boolean isFailback() {
        return reason == EndReason.FAILBACK;
    }

    /** Returns whether {@link #sessionEnded} created this request. {@link #failing} also uses FAILED. */
    boolean followsEndOfSession() {
        return mandatory && (reason == EndReason.DETACHED || reason == EndReason.FAILED);
    }

    /** Returns whether this request removes stuck work, and therefore does not queue behind one that waits for it. */
    boolean overridesWait() {
        return stopLimit == StopLimit.ENFORCE && !mandatory;
    }

    boolean isShutdown() {
        return reason == EndReason.SHUTDOWN;
    }

    /** Returns the reason to report if the search for a standby is unsuccessful. */
    String noStandbyReason() {
        return successor
                .map(instance -> instance + " did not confirm that it is available as a standby")
                .orElse("no standby responded");
    }

    /** Returns the leadership that this request is meant to end, even if its validity period has lapsed. */
    Optional<LeaderRecord> leadershipIn(Role role) {
        return role instanceof Role.Leader leader && appliesTo(leader.record())
                ? Optional.of(leader.record())
                : Optional.empty();
    }

    private boolean appliesTo(LeaderRecord leadership) {
        return term.isEmpty() || term.get().equals(leadership.term());
    }

    boolean allowsSuccessor(String instance) {
        return successor.isEmpty() || successor.get().equals(instance);
    }
}
