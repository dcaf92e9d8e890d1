package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command.Drain;
import io.incumbent.election.protocol.Command.ReleaseLease;
import io.incumbent.election.protocol.Command.ReleaseTerm;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Candidate;
import io.incumbent.election.protocol.Role.Claiming;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Role.StepDownPhase;
import io.incumbent.election.protocol.Role.SteppingDown;
import io.incumbent.election.protocol.Role.Stopped;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * The transitions of an instance that is stepping down. It stops acting as the leader, drains fenced work, releases the
 * term, and releases the lease, in that order. A failed phase does not prevent the next one. Each release is scoped to
 * its bid, so it cannot affect a successor.
 */
record StepDownTransitions(ElectionDeadlines deadlines) {

    /** Abandons a candidacy and releases any lease or term that the candidate acquired. */
    Step abandonCandidacy(Candidate role, long now) {
        int failedVerifications = role.failedVerifications() + (role instanceof Verifying ? 1 : 0);
        return begin(role, EndReason.UNVERIFIED, /* stopping= */ false, Optional.empty(), failedVerifications, now);
    }

    /** Steps down as the leader or withdraws as a candidate, for any reason other than a failed candidacy. */
    Step stepDown(Role role, EndReason reason, long now) {
        return begin(role, reason, /* stopping= */ false, Optional.empty(), /* failedVerifications= */ 0, now);
    }

    /** Steps down and names the successor that may bid first. The successor must still win the election. */
    Step handOver(Leader role, EndReason reason, Optional<String> successor, long now) {
        return begin(role, reason, /* stopping= */ false, successor, /* failedVerifications= */ 0, now);
    }

    /** Steps down or withdraws, and then leaves the election permanently. */
    Step shutDown(Role role, Optional<String> successor, long now) {
        return begin(role, EndReason.SHUTDOWN, /* stopping= */ true, successor, /* failedVerifications= */ 0, now);
    }

    /**
     * Starts stepping down, skipping the phases that do not apply. Only a leader has work to drain, and a candidate
     * that is still bidding has no term to release.
     */
    private Step begin(
            Role role,
            EndReason reason,
            boolean stopping,
            Optional<String> successor,
            int failedVerifications,
            long now) {
        var phase = switch (role) {
            case Leader _ -> StepDownPhase.DRAINING;
            case Bidding _ -> StepDownPhase.RELEASING_LEASE;
            case Claiming _, Verifying _ -> StepDownPhase.RELEASING_TERM;
            case Standby _, SteppingDown _, Stopped _ ->
                throw new IllegalStateException("this role has no lease or term to release: " + role);
        };
        // The deadline is a placeholder, which enter() replaces.
        var initial = new SteppingDown(
                role.bid(), reason, phase, new Deadline(now), stopping, successor, failedVerifications);
        return enter(initial, phase, now);
    }

    Step next(SteppingDown role, Event event, long now) {
        return switch (event) {
            case Event.Tick _ when role.until().hasPassed(now) -> advance(role, now);
            case Event.Drained(var bid) when isInPhase(role, StepDownPhase.DRAINING, bid) -> advance(role, now);
            case Event.TermReleased(var bid)
            when isInPhase(role, StepDownPhase.RELEASING_TERM, bid) -> advance(role, now);
            case Event.LeaseReleased(var bid)
            when isInPhase(role, StepDownPhase.RELEASING_LEASE, bid) -> advance(role, now);
            case Event.StopRequested _ -> Step.to(role.thenStop());
            // A lease or term that is granted now needs no extra release if a later phase releases it anyway.
            case Event.LeaseResponded(var bid, var _, var _)
            when isBeforePhase(role, StepDownPhase.RELEASING_LEASE, bid) -> Step.to(role);
            case Event.TermResponded(var bid, var _, var _)
            when isBeforePhase(role, StepDownPhase.RELEASING_TERM, bid) -> Step.to(role);
            case Event.LeaseResponded _, Event.TermResponded _ -> onLateResponse(role, event);
            case Event.Tick _, Event.ReleaseNotified _, Event.Verified _ -> Step.to(role);
            case Event.StepDownRequested _, Event.HolderMismatch _ -> Step.to(role);
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _, Event.ClockJumped _ -> Step.to(role);
            case Event.Drained _, Event.TermReleased _, Event.LeaseReleased _ -> Step.to(role);
        };
    }

    /** Immediately releases a lease or term that is granted to an abandoned bid. Other late responses are ignored. */
    Step onLateResponse(Role role, Event event) {
        var timeout = deadlines.timing().callTimeout();
        return switch (event) {
            case Event.LeaseResponded(var bid, var _, LeaseResponse.Granted _) ->
                Step.to(role, new ReleaseLease(bid, stepDownOf(role, bid).flatMap(SteppingDown::successor), timeout));
            case Event.TermResponded(var bid, var _, TermResponse.Granted _) -> {
                var stepDown = stepDownOf(role, bid);
                var reason = stepDown.map(SteppingDown::reason).orElse(EndReason.UNVERIFIED);
                yield Step.to(role, new ReleaseTerm(bid, reason, stepDown.flatMap(SteppingDown::successor), timeout));
            }
            case Event.LeaseResponded _, Event.TermResponded _, Event.Verified _, Event.Tick _ -> Step.to(role);
            case Event.ReleaseNotified _, Event.StepDownRequested _, Event.StopRequested _, Event.HolderMismatch _ ->
                Step.to(role);
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _, Event.ClockJumped _ -> Step.to(role);
            case Event.Drained _, Event.TermReleased _, Event.LeaseReleased _ -> Step.to(role);
        };
    }

    /**
     * Returns the step-down of this bid, if it is still in progress. A renewal may be granted during a step-down, which
     * triggers a second release. Either release may arrive first, so both must name the same reason and successor.
     */
    private static Optional<SteppingDown> stepDownOf(Role role, Bid bid) {
        return role instanceof SteppingDown steppingDown && steppingDown.bid().equals(bid)
                ? Optional.of(steppingDown)
                : Optional.empty();
    }

    private Step advance(SteppingDown role, long now) {
        return switch (role.phase()) {
            // In maintenance mode, another instance may take over a released term, but not an expired one. Releasing an
            // expired term would therefore cause a failover, so that phase is skipped.
            case DRAINING -> {
                boolean expired = role.reason() == EndReason.EXPIRED;
                yield enter(role, expired ? StepDownPhase.RELEASING_LEASE : StepDownPhase.RELEASING_TERM, now);
            }
            case RELEASING_TERM -> enter(role, StepDownPhase.RELEASING_LEASE, now);
            case RELEASING_LEASE -> role.stopping() ? Step.to(new Stopped(role.bid())) : Step.to(toStandby(role, now));
        };
    }

    /**
     * Returns to standby and delays the next bid, even if a release notification arrives. The delay normally lets all
     * other instances bid first. It is only a short backoff after a failed candidacy, and also after the session has
     * ended or the work has failed, because this may be the only instance that can run the work.
     */
    private Standby toStandby(SteppingDown role, long now) {
        boolean candidacyFailed = role.reason() == EndReason.UNVERIFIED;
        boolean workEnded = role.reason() == EndReason.DETACHED || role.reason() == EndReason.FAILED;
        var notBefore = candidacyFailed || workEnded
                ? deadlines.nextBidAfterFailedCandidacy(role.failedVerifications(), now)
                : deadlines.earliestBidAfterStepDown(now);
        // A request before notBefore does not bid. It only finds out which instance is the new leader.
        var nextRequest = candidacyFailed ? notBefore : deadlines.earliestNextRequest(now);
        return new Standby(role.bid(), nextRequest, notBefore, Optional.empty(), role.failedVerifications());
    }

    private Step enter(SteppingDown previous, StepDownPhase phase, long now) {
        var timeout = phase == StepDownPhase.DRAINING
                ? deadlines.timing().drainTimeout()
                : deadlines.timing().callTimeout();
        var role = previous.withPhase(phase, Deadline.after(timeout, now));
        return switch (phase) {
            case DRAINING -> Step.to(role, new Drain(role.bid(), timeout));
            case RELEASING_TERM -> Step.to(role, new ReleaseTerm(role.bid(), role.reason(), role.successor(), timeout));
            case RELEASING_LEASE -> Step.to(role, new ReleaseLease(role.bid(), role.successor(), timeout));
        };
    }

    private static boolean isBeforePhase(SteppingDown role, StepDownPhase phase, Bid bid) {
        return role.phase().compareTo(phase) < 0 && role.bid().equals(bid);
    }

    private static boolean isInPhase(SteppingDown role, StepDownPhase phase, Bid bid) {
        return role.phase() == phase && role.bid().equals(bid);
    }
}
