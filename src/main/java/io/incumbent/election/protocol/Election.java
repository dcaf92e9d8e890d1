package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Command.ProbeLease;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Candidate;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Role.SteppingDown;
import io.incumbent.election.protocol.Role.Stopped;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The election state machine: a function from a role, an event, and the current time to a new role and a list of
 * commands. It uses no I/O, threads, clocks, or logging. The package documentation specifies the protocol.
 */
public final class Election {

    private final ElectionDeadlines deadlines;
    private final CandidateTransitions candidateTransitions;
    private final LeaderTransitions leaderTransitions;
    private final RideThroughTransitions rideThroughTransitions;
    private final PromotionTransitions promotionTransitions;
    private final StepDownTransitions stepDownTransitions;

    /** @param random the source of jitter and nonces. A seeded generator makes the election deterministic. */
    public Election(Timing timing, RandomGenerator random) {
        this.deadlines = new ElectionDeadlines(timing, random);
        this.stepDownTransitions = new StepDownTransitions(deadlines);
        this.leaderTransitions = new LeaderTransitions(deadlines, stepDownTransitions);
        this.rideThroughTransitions = new RideThroughTransitions(deadlines);
        this.promotionTransitions = new PromotionTransitions(leaderTransitions, stepDownTransitions);
        this.candidateTransitions = new CandidateTransitions(deadlines, leaderTransitions, stepDownTransitions);
    }

    /** Returns the initial role, a standby that bids immediately. */
    public Role start(String instance, long now) {
        var immediately = new Deadline(now);
        return new Standby(
                new Bid(instance, 0), immediately, immediately, Optional.empty(), /* failedVerifications= */ 0);
    }

    /**
     * Applies an event and returns the new role with the commands to execute.
     *
     * @param now the current reading of the monotonic clock, which must not be earlier than in the previous call
     */
    public Step next(Role role, Event event, long now) {
        return switch (role) {
            case Standby standby -> nextForStandby(standby, event, now);
            case Candidate candidate -> candidateTransitions.next(candidate, event, now);
            case Leader leader -> {
                var step = leaderTransitions.next(leader, event, now);
                step = promotionTransitions.after(step, event, now);
                yield rideThroughTransitions.after(step, event, now);
            }
            case SteppingDown steppingDown -> stepDownTransitions.next(steppingDown, event, now);
            case Stopped stopped -> stepDownTransitions.onLateResponse(stopped, event);
        };
    }

    private Step nextForStandby(Standby role, Event event, long now) {
        return switch (event) {
            case Event.Tick(var eligible)
            when role.bidAt().hasPassed(now) -> {
                var bid = role.bid().next(deadlines.random());
                var timeout = deadlines.timing().callTimeout();
                boolean shouldBid = eligible && role.notBefore().hasPassed(now); // Otherwise, only query the lease.
                yield Step.to(
                        new Bidding(
                                bid,
                                Deadline.after(timeout, now),
                                role.leader(),
                                /* notified= */ false,
                                role.notBefore(),
                                role.failedVerifications()),
                        shouldBid ? new AcquireLease(bid, Optional.empty(), timeout) : new ProbeLease(bid, timeout));
            }
            case Event.ReleaseNotified(var isSuccessor, var released) -> {
                // After a release notification, a standby normally waits for some jitter and for the rate limit
                // (notBefore). It bids immediately if it is the successor, or if the leader that it knows has released
                // the lease, because the other standbys may be waiting for it as the successor or for its higher rank.
                // This cannot flood the store: each leader releases its lease only once.
                boolean leaderReleased = released.isPresent()
                        && released.equals(role.leader().map(it -> it.record().bid()));
                var bidAt = isSuccessor || leaderReleased
                        ? new Deadline(now)
                        : deadlines.bidAfter(Duration.ZERO, now).later(role.notBefore());
                var sooner = role.withSchedule(
                        role.bidAt().earlier(bidAt), role.notBefore().earlier(bidAt));
                yield Step.to(sooner.withoutKnownLeader());
            }
            // While this standby had promised not to bid, it only probed the lease whenever a bid was due. The last
            // probe already waited for the rate limit, so the real bid can follow immediately.
            case Event.PromiseEnded() -> Step.to(role.withSchedule(new Deadline(now), new Deadline(now)));
            case Event.ClockJumped() -> Step.to(role.withoutKnownLeader());
            case Event.StopRequested _ -> Step.to(new Stopped(role.bid()));
            case Event.Tick _, Event.StepDownRequested _, Event.HolderMismatch _ -> Step.to(role);
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _ -> Step.to(role);
            case Event.LeaseResponded _, Event.TermResponded _, Event.Verified _ ->
                stepDownTransitions.onLateResponse(role, event);
            case Event.Drained _, Event.TermReleased _, Event.LeaseReleased _ -> Step.to(role);
        };
    }
}
