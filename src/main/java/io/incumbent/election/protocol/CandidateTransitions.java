package io.incumbent.election.protocol;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Command.ClaimTerm;
import io.incumbent.election.protocol.Command.ReadTerm;
import io.incumbent.election.protocol.Command.Verify;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Candidate;
import io.incumbent.election.protocol.Role.Claiming;
import io.incumbent.election.protocol.Role.KnownLeader;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * The transitions of a candidate, which acquires the lease, claims a term, stores the term in Redis, and reads it back
 * from PostgreSQL.
 */
record CandidateTransitions(
        ElectionDeadlines deadlines, LeaderTransitions leaderTransitions, StepDownTransitions stepDownTransitions) {

    Step next(Candidate role, Event event, long now) {
        return switch (event) {
            case Event.Tick _ when role.giveUpAt().hasPassed(now) -> stepDownTransitions.abandonCandidacy(role, now);
            // After a PostgreSQL promotion, a claim can take a whole TTL, and eligibility can change in that time.
            case Event.Tick(var eligible)
            when !eligible && role instanceof Claiming claiming && claiming.waitsAfterPromotion() ->
                stepDownTransitions.abandonCandidacy(role, now);
            case Event.Tick _ -> retryIfDue(role, now);
            case Event.LeaseResponded(var bid, var sentAt, var response)
            when bid.equals(role.bid()) -> onLeaseResponse(role, response, sentAt, now);
            case Event.TermResponded(var bid, var sentAt, var response)
            when bid.equals(role.bid()) -> onTermResponse(role, response, sentAt, now);
            case Event.Verified(var bid, var response) when bid.equals(role.bid()) -> onReadBack(role, response, now);
            case Event.LeaseResponded _, Event.TermResponded _, Event.Verified _ ->
                stepDownTransitions.onLateResponse(role, event);
            case Event.StepDownRequested(var reason, var term, var _)
            when term.isEmpty() -> stepDownTransitions.stepDown(role, reason, now);
            case Event.StopRequested _ -> stepDownTransitions.shutDown(role, Optional.empty(), now);
            case Event.ReleaseNotified _
            when role instanceof Bidding bidding -> Step.to(bidding.afterReleaseNotification());
            // The lease or term granted to this bid may have expired during the clock jump.
            case Event.ClockJumped() -> stepDownTransitions.abandonCandidacy(role, now);
            case Event.ReleaseNotified _, Event.HolderMismatch _, Event.StepDownRequested _ -> Step.to(role);
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _ -> Step.to(role);
            case Event.Drained _, Event.TermReleased _, Event.LeaseReleased _ -> Step.to(role);
        };
    }

    private Step onLeaseResponse(Candidate role, LeaseResponse response, long sentAt, long now) {
        return switch (role) {
            case Bidding bidding ->
                switch (response) {
                    case LeaseResponse.Granted(var highestTerm, var witness) ->
                        claim(bidding, highestTerm, deadlines.trust(sentAt), Continuity.NONE.withWitness(witness), now);
                    case LeaseResponse.Rejected rejection -> onBidRejected(bidding, rejection, sentAt, now);
                    case LeaseResponse.Reserved(var remaining) -> onLeaseReserved(bidding, remaining, now);
                    case LeaseResponse.Failed() -> stepDownTransitions.abandonCandidacy(role, now);
                };
            case Verifying verifying
            when !verifying.stored() ->
                switch (response) {
                    case LeaseResponse.Granted(var highestTerm, var witness)
                    when highestTerm.equals(verifying.record().term()) ->
                        becomeLeaderIfVerified(verifying.withStored(deadlines.trust(sentAt), witness), now);
                    // A grant without the new term, or a reservation, is a duplicate response to the bid.
                    case LeaseResponse.Granted _, LeaseResponse.Reserved _ -> Step.to(role);
                    case LeaseResponse.Rejected _, LeaseResponse.Failed _ ->
                        stepDownTransitions.abandonCandidacy(role, now);
                };
            // After a promotion, a claiming candidate renews its lease before each retry. Only the response to such a
            // renewal can extend the trust in the lease. Any other response is a duplicate.
            case Claiming claiming
            when deadlines.trust(sentAt).isAfter(claiming.leaseTrust()) ->
                claimAfterPromotion(claiming, response, sentAt, now);
            case Claiming _, Verifying _ -> Step.to(role);
        };
    }

    /** Repeats the claim after a lease renewal, which may prove that no term was lost; see {@link Continuity}. */
    private Step claimAfterPromotion(Claiming role, LeaseResponse response, long sentAt, long now) {
        if (!(response instanceof LeaseResponse.Granted granted)
                || role.leaseTrust().hasPassed(now)) {
            return stepDownTransitions.abandonCandidacy(role, now);
        }
        var continuity = role.continuity().withWitness(granted.witness());
        var next = continuity.isVouchedFor(sentAt) ? continuity.confirmed() : continuity;
        return claim(role, granted.highestTerm(), deadlines.trust(sentAt), next, now);
    }

    private Step claim(Candidate role, Term highestTerm, Deadline leaseTrust, Continuity continuity, long now) {
        var bid = role.bid();
        if (leaseTrust.hasPassed(now)) {
            return stepDownTransitions.abandonCandidacy(role, now);
        }
        return Step.to(
                new Claiming(
                        bid,
                        highestTerm,
                        leaseTrust,
                        deadlines.responseDeadline(leaseTrust, now),
                        Optional.empty(),
                        /* retried= */ role instanceof Claiming,
                        role.failedVerifications(),
                        continuity),
                new ClaimTerm(bid, highestTerm, continuity, deadlines.callTimeout(leaseTrust, now)));
    }

    /**
     * Returns to standby after a rejected bid. The standby also reads the term, because the read shortens a term whose
     * expiry is too far in the future. Otherwise, such a term could outlast the lease and block the next election.
     */
    private Step onBidRejected(Bidding role, LeaseResponse.Rejected rejection, long sentAt, long now) {
        var notBefore = deadlines.earliestBidIfNotified(now);
        if (role.notified()) { // The lease may have been released since the rejection, so bid again soon.
            return toStandbyAndReadTerm(role, notBefore, notBefore, Optional.empty());
        }
        var leaseExpiry = Deadline.after(rejection.remaining(), sentAt);
        var leader = rejection.holder().record().map(record -> new KnownLeader(record, leaseExpiry));
        var defaultBidTime = deadlines.nextBid(rejection.remaining(), now);
        boolean electionInProgress = leader.isEmpty() && deadlines.wasJustGranted(rejection.remaining());
        var bidAt = electionInProgress ? defaultBidTime.earlier(deadlines.nextPollAfterElection(now)) : defaultBidTime;
        return toStandbyAndReadTerm(role, bidAt, notBefore, leader);
    }

    /**
     * Returns to standby after a Reserved response, which has two meanings. After a bid, the lease is reserved for a
     * successor, and any instance can win once the reservation has ended. After a probe, which a former leader sends
     * instead of a bid during its cooldown, the lease is free and may not be reserved at all.
     *
     * <p>The standby also reads the term, so that it knows whether PostgreSQL is available while it only probes.
     */
    private Step onLeaseReserved(Bidding role, Duration remaining, long now) {
        var rateLimitEnd = deadlines.earliestBidIfNotified(now);
        var cooldownEnd = role.notBefore();
        boolean bidAgainSoon = role.notified() && cooldownEnd.hasPassed(now);
        var bidAt = bidAgainSoon ? rateLimitEnd : deadlines.nextBid(remaining, now);
        // Keep the cooldown, so that a late notification of this instance's own release does not trigger a bid. End it
        // by bidAt, so that the next scheduled request is a bid and not another probe.
        var notBefore = cooldownEnd.earlier(bidAt).later(rateLimitEnd);
        return toStandbyAndReadTerm(role, bidAt, notBefore, Optional.empty());
    }

    private Step toStandbyAndReadTerm(Bidding role, Deadline bidAt, Deadline notBefore, Optional<KnownLeader> leader) {
        return Step.to(
                new Standby(role.bid(), bidAt, notBefore, leader, role.failedVerifications()),
                new ReadTerm(role.bid(), deadlines.timing().callTimeout()));
    }

    private Step onTermResponse(Candidate role, TermResponse response, long sentAt, long now) {
        return switch (role) {
            case Claiming claiming ->
                switch (response) {
                    // Once our lease has expired, another instance may have been the leader under the same term number.
                    case TermResponse.Granted _
                    when claiming.leaseTrust().hasPassed(now) -> stepDownTransitions.abandonCandidacy(role, now);
                    case TermResponse.Granted(var record) -> verify(claiming, record, deadlines.trust(sentAt), now);
                    case TermResponse.Rejected(var holder, var remaining)
                    when expiresSoon(remaining) ->
                        Step.to(waitForPredecessor(claiming, remaining, holder.isPresent(), now));
                    case TermResponse.Rejected _, TermResponse.Failed _ ->
                        stepDownTransitions.abandonCandidacy(role, now);
                    // Only PostgreSQL still has the reservation, because Redis lost it or expired it early. Wait for
                    // the reservation to end.
                    case TermResponse.Reserved(var remaining) ->
                        Step.to(waitForPredecessor(claiming, remaining, /* hasHolder= */ false, now));
                    case TermResponse.Inherited inherited -> Step.to(waitAfterPromotion(claiming, inherited, now));
                    // The instance did not know about the cordon when it bid. Release the lease for another standby.
                    case TermResponse.Cordoned() -> stepDownTransitions.abandonCandidacy(role, now);
                    // Only the holder of the term can become the leader, and it needs the lease for that.
                    case TermResponse.Paused() -> stepDownTransitions.abandonCandidacy(role, now);
                };
            case Bidding _, Verifying _ -> Step.to(role);
        };
    }

    /**
     * Returns whether the predecessor's term is about to expire. The lease and the term of a crashed leader expire at
     * slightly different times. A term that briefly outlives its lease is not a split brain, so the candidate keeps the
     * lease and retries the claim when the term expires.
     */
    private boolean expiresSoon(Duration remaining) {
        return remaining.compareTo(deadlines.timing().margin()) <= 0;
    }

    private Claiming waitForPredecessor(Claiming role, Duration remaining, boolean hasHolder, long now) {
        // A term often outlives its lease by a few milliseconds, so the first retry is exempt from the rate limit.
        // A rejection without a holder is not exempt, because it means that a fenced transaction blocked the claim or
        // that this bid has already been released. A released bid fails on every retry until the lease expires.
        var earliest = hasHolder && !role.retried() ? new Deadline(now) : deadlines.earliestClaimRetry(now);
        var retryAt = deadlines.afterExpiry(remaining, now).later(earliest);
        return role.withSchedule(role.leaseTrust(), Optional.of(retryAt));
    }

    /**
     * After a promotion, PostgreSQL grants the claim only after a delay, unless Redis vouches that no term was lost. If
     * Redis is likely to vouch, the first retry is immediate, so that the promotion does not delay the election.
     */
    private Claiming waitAfterPromotion(Claiming role, TermResponse.Inherited response, long now) {
        var continuity = role.continuity().withPromotion(response, now);
        boolean likelyToVouch = continuity.witnessMatches();
        boolean firstRetry = !role.continuity().knowsOf(response);
        var retryAt = likelyToVouch && firstRetry ? new Deadline(now) : nextRetryAfterPromotion(response, now);
        return role.withContinuity(continuity).withSchedule(role.leaseTrust(), Optional.of(retryAt));
    }

    /** Returns the end of PostgreSQL's delay, or the next lease renewal if that is sooner, within the rate limit. */
    private Deadline nextRetryAfterPromotion(TermResponse.Inherited response, long now) {
        var endOfDelay = deadlines.afterExpiry(response.remaining(), now);
        return endOfDelay.earlier(deadlines.nextRenewal(now)).later(deadlines.earliestClaimRetry(now));
    }

    /** Stores the term in Redis and reads it back from PostgreSQL, in parallel. */
    private Step verify(Claiming role, LeaderRecord record, Deadline termTrust, long now) {
        var leaseTrust = role.leaseTrust(); // The lease was requested before the term, so it expires first.
        var timeout = deadlines.callTimeout(leaseTrust, now);
        return Step.to(
                new Verifying(
                        role.bid(),
                        record,
                        leaseTrust,
                        termTrust,
                        /* stored= */ false,
                        /* verified= */ false,
                        Deadline.after(Timing.READ_BACK_TIMEOUT, now),
                        deadlines.responseDeadline(leaseTrust, now),
                        Optional.empty(),
                        role.failedVerifications(),
                        role.continuity().witness()),
                new AcquireLease(role.bid(), Optional.of(record), timeout),
                new Verify(role.bid(), timeout));
    }

    private Step becomeLeaderIfVerified(Verifying role, long now) {
        return role.stored() && role.verified() ? leaderTransitions.becomeLeader(role, now) : Step.to(role);
    }

    private Step onReadBack(Candidate role, VerifyResponse response, long now) {
        return switch (role) {
            case Verifying verifying ->
                switch (response) {
                    case VerifyResponse.Observed(var record)
                    when record.equals(Optional.of(verifying.record())) ->
                        becomeLeaderIfVerified(verifying.withVerified(), now);
                    case VerifyResponse.Observed _
                    when !verifying.readBackUntil().hasPassed(now) ->
                        Step.to(verifying.withRetryAt(
                                Optional.of(Deadline.after(Timing.READ_BACK_RETRY_INTERVAL, now))));
                    case VerifyResponse.Observed _, VerifyResponse.Expired _, VerifyResponse.Failed _ ->
                        stepDownTransitions.abandonCandidacy(role, now);
                };
            case Bidding _, Claiming _ -> Step.to(role);
        };
    }

    private Step retryIfDue(Candidate role, long now) {
        return switch (role) {
            case Claiming claiming
            when Deadline.isDue(claiming.retryAt(), now) && claiming.waitsAfterPromotion() ->
                Step.to(
                        claiming.withSchedule(deadlines.responseDeadline(claiming.leaseTrust(), now), Optional.empty()),
                        new AcquireLease(
                                claiming.bid(), Optional.empty(), deadlines.callTimeout(claiming.leaseTrust(), now)));
            case Claiming claiming
            when Deadline.isDue(claiming.retryAt(), now) ->
                claim(claiming, claiming.highestTerm(), claiming.leaseTrust(), claiming.continuity(), now);
            case Verifying verifying
            when Deadline.isDue(verifying.retryAt(), now) ->
                Step.to(
                        verifying.withRetryAt(Optional.empty()),
                        new Verify(verifying.bid(), deadlines.callTimeout(verifying.giveUpAt(), now)));
            case Bidding _, Claiming _, Verifying _ -> Step.to(role);
        };
    }
}
