package io.incumbent.election.protocol;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Command.ReadLease;
import io.incumbent.election.protocol.Command.ReadTerm;
import io.incumbent.election.protocol.Command.RenewTerm;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state transitions of a leader. The leader renews the lease and the term in parallel, and its validity period ends
 * when either one expires. A leader <i>must yield</i> (let a standby take over) once that period has ended, or after a
 * veto. It then sends reads instead of renewals to a failing store, so that its lease or term there can expire.
 */
record LeaderTransitions(ElectionDeadlines deadlines, StepDownTransitions stepDownTransitions) {

    /**
     * Promotes a verified candidate to leader, unless its validity period expired during verification. This is the only
     * transition into the leader role.
     */
    Step becomeLeader(Verifying role, long now) {
        if (role.leaseTrust().earlier(role.termTrust()).hasPassed(now)) {
            return stepDownTransitions.abandonCandidacy(role, now);
        }
        return Step.to(new Leader(
                role.bid(),
                role.record(),
                role.leaseTrust(),
                role.termTrust(),
                deadlines.trustedUntil(role.leaseTrust(), role.termTrust()),
                deadlines.nextRenewal(now),
                deadlines.earliestNextRequest(now),
                Renewals.GRANTED,
                /* jumpedAt= */ Optional.empty(),
                RideThrough.initial(role.termTrust()),
                Continuity.NONE.withWitness(role.witness())));
    }

    Step next(Leader role, Event event, long now) {
        return switch (event) {
            case Event.Tick _ when role.renewAt().hasPassed(now) -> renew(role, now);
            case Event.LeaseResponded(var bid, var sentAt, var response)
            when bid.equals(role.bid()) -> onLeaseResponse(role, response, sentAt, now);
            case Event.TermResponded(var bid, var sentAt, var response)
            when bid.equals(role.bid()) -> onTermResponse(role, response, sentAt, now);
            case Event.LeaseRead(var bid, var response) when bid.equals(role.bid()) -> onLeaseRead(role, response, now);
            case Event.TermRead(var bid, var response) when bid.equals(role.bid()) -> onTermRead(role, response, now);
            case Event.ClockJumped() -> Step.to(revokeTrust(role, now));
            case Event.LeaseResponded _, Event.TermResponded _, Event.Verified _ ->
                stepDownTransitions.onLateResponse(role, event);
            case Event.HolderMismatch(var bid, var _) when bid.equals(role.bid()) -> onContradicted(role, now);
            case Event.StepDownRequested(var reason, var term, var successor)
            when term.orElse(role.record().term()).equals(role.record().term()) ->
                stepDownTransitions.handOver(role, reason, successor, now);
            case Event.StopRequested(var successor) -> stepDownTransitions.shutDown(role, successor, now);
            case Event.Tick _, Event.ReleaseNotified _, Event.HolderMismatch _, Event.StepDownRequested _ ->
                Step.to(role);
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _ -> Step.to(role);
            case Event.Drained _, Event.TermReleased _, Event.LeaseReleased _ -> Step.to(role);
        };
    }

    /**
     * Renews the lease and the term. If one store has granted the latest renewal and the other has not, the leader
     * normally renews only in the store that has not. Renewing in both would keep its record alive in the working
     * store, and block a failover while the leader is unable to act.
     *
     * <p>A renewal may take effect even if its response is lost, so on a one-way or very slow link, renewals could
     * block other instances. After its validity period has expired, a leader therefore sends only reads to a failing
     * store, until it gets a response. The same applies to the lease while the leader awaits the standbys' consent,
     * and to the term after a veto.
     */
    private Step renew(Leader role, long now) {
        boolean trusted = !role.trustedUntil().hasPassed(now);
        var timeout = callTimeout(role, now);
        var commands = new ArrayList<Command>(2);
        boolean mayOnlyReadLease = !trusted || role.rideThrough().lacksConsent();
        if (role.renewals().lease().isFailing() && mayOnlyReadLease) {
            commands.add(new ReadLease(role.bid(), timeout));
        } else if (mayRenewLease(role)) {
            commands.add(new AcquireLease(role.bid(), Optional.of(role.record()), timeout));
        }
        if (role.renewals().term().isFailing() && mustYieldTerm(role, now)) {
            commands.add(new ReadTerm(role.bid(), timeout));
        } else if (mayRenewTerm(role.renewals(), trusted)) {
            commands.add(renewTerm(role, now));
        }
        return new Step(
                role.withRenewalSchedule(deadlines.nextRenewalAfterCall(now), deadlines.earliestNextRequest(now)),
                List.copyOf(commands));
    }

    RenewTerm renewTerm(Leader role, long now) {
        return new RenewTerm(
                role.bid(), role.record().term(), sinceExtension(role, now), role.continuity(), callTimeout(role, now));
    }

    /** Calls made after the validity period has expired use the full call timeout. */
    Duration callTimeout(Leader role, long now) {
        return role.trustedUntil().hasPassed(now)
                ? deadlines.timing().callTimeout()
                : deadlines.callTimeout(role.trustedUntil(), now);
    }

    /**
     * The lease is renewed unless the leader is waiting for PostgreSQL alone, or for the standbys' consent to a
     * ride-through. The consent may never come, and a renewed lease would then only delay the successor.
     */
    private static boolean mayRenewLease(Leader role) {
        var renewals = role.renewals();
        return !role.rideThrough().lacksConsent()
                && (renewals.lease().isFailing() || renewals.term().isGranted() || renewals.bothPending());
    }

    /**
     * The term is renewed unless the leader is waiting for Redis alone. Even then, it is renewed if the leader can
     * still act and a candidate briefly holds the lease, or if the leader rides through Redis outages.
     */
    private boolean mayRenewTerm(Renewals renewals, boolean trusted) {
        return renewals.term().isFailing()
                || renewals.lease().isGranted()
                || renewals.bothPending()
                || (trusted && renewals.lease().isPending())
                || deadlines.timing().redisOutage() == RedisOutage.RIDE_THROUGH;
    }

    private static boolean mustYieldTerm(Leader role, long now) {
        return role.trustedUntil().hasPassed(now) || role.rideThrough().isVetoed();
    }

    private Step onLeaseRead(Leader role, ReadResponse response, long now) {
        var lease = role.renewals().lease().afterRead(response, deadlines.timing(), now);
        return onRead(role, response, role.renewals().withLease(lease), now);
    }

    /**
     * After a veto, the leader lets its term expire even if PostgreSQL responds again. Another renewal could take
     * effect without a response, which would delay the failover beyond its limit.
     *
     * <p>If a read finds the term still held, an unconfirmed renewal has probably taken effect. The leader then also
     * waits for its lease to expire, because no standby can take over before that. If the first read finds the term
     * free, the leader renews the term and its work continues.
     */
    private Step onTermRead(Leader role, ReadResponse response, long now) {
        var timing = deadlines.timing();
        var term = role.renewals().term();
        if (role.rideThrough().isVetoed() && term.isFailing()) {
            var yielding = term instanceof RenewalState.Yielding already ? already : RenewalState.yielding(timing, now);
            term = response == ReadResponse.HELD
                    ? yielding.deferringToStandbys(latestLeaseExpiry(role), timing)
                    : yielding;
        }
        return onRead(role, response, role.renewals().withTerm(term.afterRead(response, timing, now)), now);
    }

    /**
     * Redis expires the lease one safety margin after {@code leaseTrust}, or two margins if the Redis clock is slow.
     */
    private long latestLeaseExpiry(Leader role) {
        return role.leaseTrust().nanos() + 2 * deadlines.timing().margin().toNanos();
    }

    /** Reads again until both stores respond, and then renews immediately. A duplicate response has no effect. */
    private Step onRead(Leader role, ReadResponse response, Renewals next, long now) {
        if (response == ReadResponse.FAILED
                || next.lease().isFailing()
                || next.term().isFailing()) {
            return Step.to(role.withRenewals(next).withRenewAt(role.renewAt().earlier(deadlines.nextReadRetry(now))));
        }
        return next.equals(role.renewals())
                ? Step.to(role)
                : Step.to(role.withRenewals(next).withRenewAt(role.renewAt().earlier(new Deadline(now))));
    }

    /**
     * Ends the validity period after a clock jump. The leader resumes work only after a renewal that was sent after the
     * jump has succeeded.
     */
    private Leader revokeTrust(Leader role, long now) {
        var expired = new Deadline(now);
        return new Leader(
                role.bid(),
                role.record(),
                /* leaseTrust= */ expired,
                /* termTrust= */ expired,
                /* trustedUntil= */ expired,
                /* renewAt= */ expired.later(role.notBefore()),
                role.notBefore(),
                role.renewals(),
                /* jumpedAt= */ Optional.of(expired),
                role.rideThrough(),
                role.continuity());
    }

    private Step onLeaseResponse(Leader role, LeaseResponse response, long sentAt, long now) {
        return switch (response) {
            // A duplicate response to the original bid is harmless here, because it is too old to extend the deadline.
            case LeaseResponse.Granted _ -> {
                var leaseTrust = deadlines.extendTrust(role.leaseTrust(), sentAt, role.jumpedAt());
                var renewAt = renewAtAfterGrant(role, role.renewals().lease(), now);
                var renewed = role.withTrust(leaseTrust, role.termTrust(), deadlines);
                yield Step.to(renewed.withRenewals(role.renewals().withLease(new RenewalState.Granted()))
                        .withRenewAt(renewAt));
            }
            case LeaseResponse.Rejected(var _, var highestTerm, var _, var _)
            when highestTerm.isGreaterThan(role.record().term()) ->
                stepDownTransitions.stepDown(role, EndReason.SUPERSEDED, now);
            // A candidate without a term holds the lease. PostgreSQL will reject its claim, so remain the leader.
            case LeaseResponse.Rejected _ ->
                Step.to(scheduleRetry(role.withRenewals(role.renewals().withLease(new RenewalState.Pending())), now));
            case LeaseResponse.Reserved _ -> Step.to(role); // This is a late response to the original lease request.
            case LeaseResponse.Failed()
            when isOvertaken(role.renewals().lease(), role.leaseTrust(), sentAt) -> Step.to(role);
            case LeaseResponse.Failed() -> Step.to(onLeaseRenewalFailed(role, now));
        };
    }

    private Step onTermResponse(Leader role, TermResponse response, long sentAt, long now) {
        return switch (response) {
            case TermResponse.Granted _ -> {
                var termTrust = deadlines.extendTrust(role.termTrust(), sentAt, role.jumpedAt());
                var renewAt = renewAtAfterGrant(role, role.renewals().term(), now);
                var renewed = role.withTrust(role.leaseTrust(), termTrust, deadlines);
                yield Step.to(renewed.withRenewals(role.renewals().withTerm(new RenewalState.Granted()))
                        .withRenewAt(renewAt));
            }
            case TermResponse.Rejected _ -> onContradicted(role, now);
            // These are late responses to the original claim.
            case TermResponse.Reserved _, TermResponse.Cordoned _, TermResponse.Paused _ -> Step.to(role);
            case TermResponse.Failed _, TermResponse.Inherited _
            when isOvertaken(role.renewals().term(), role.termTrust(), sentAt) -> Step.to(role);
            // PromotionTransitions decides whether the term can continue.
            case TermResponse.Inherited _ ->
                Step.to(scheduleRetry(role.withRenewals(role.renewals().withTerm(new RenewalState.Pending())), now));
            case TermResponse.Failed() -> Step.to(onTermRenewalFailed(role, now));
        };
    }

    /** Returns whether a later renewal has been granted, in which case the failure of this one needs no retry. */
    private boolean isOvertaken(RenewalState state, Deadline trust, long sentAt) {
        return state.isGranted() && trust.isAfter(deadlines.trust(sentAt));
    }

    private Leader onLeaseRenewalFailed(Leader role, long now) {
        boolean mustYield = role.trustedUntil().hasPassed(now);
        var lease = role.renewals().lease().afterFailure(mustYield, deadlines.timing(), now);
        return retryAfterFailure(role.withRenewals(role.renewals().withLease(lease)), mustYield, now);
    }

    private Leader onTermRenewalFailed(Leader role, long now) {
        boolean mustYield = mustYieldTerm(role, now);
        var term = role.renewals().term().afterFailure(mustYield, deadlines.timing(), now);
        return retryAfterFailure(role.withRenewals(role.renewals().withTerm(term)), mustYield, now);
    }

    /** A leader that must yield reads before it renews again. That takes two requests, so the delay is longer. */
    private Leader retryAfterFailure(Leader role, boolean mustYield, long now) {
        var retrying = scheduleRetry(role, now);
        return mustYield ? retrying.withRenewAt(retrying.renewAt().later(deadlines.earliestClaimRetry(now))) : retrying;
    }

    /**
     * Steps down because PostgreSQL reports that this bid does not hold the term. If the lease is still valid, Redis
     * and PostgreSQL disagree, so the reason is a split brain. If the lease has expired, another instance has taken
     * over normally.
     */
    private Step onContradicted(Leader role, long now) {
        var reason = role.leaseTrust().hasPassed(now) ? EndReason.SUPERSEDED : EndReason.SPLIT_BRAIN;
        return stepDownTransitions.stepDown(role, reason, now);
    }

    /** Returns when to renew after a grant: as scheduled, or immediately if the store has just recovered. */
    private static Deadline renewAtAfterGrant(Leader role, RenewalState previous, long now) {
        return previous.isGranted() ? role.renewAt() : role.renewAt().earlier(new Deadline(now));
    }

    private Leader scheduleRetry(Leader role, long now) {
        return role.withRenewAt(role.renewAt().earlier(deadlines.nextRetry(now)));
    }

    /**
     * Returns how long ago the term was last extended. The standbys' consent can extend the term without changing its
     * expiry in PostgreSQL. Without ride-through of PostgreSQL outages, that expiry suffices and the result is empty.
     * It is also empty if the term has not been extended since a clock jump, because the time is then unknown.
     */
    private Optional<Duration> sinceExtension(Leader role, long now) {
        // revokeTrust() sets termTrust to the time of the jump, and only an extension changes it again.
        boolean revoked = role.jumpedAt().equals(Optional.of(role.termTrust()));
        return deadlines.timing().ridesThroughDatabaseOutage() && !revoked
                ? Optional.of(Duration.ofNanos(now - deadlines.startOfTrust(role.termTrust())))
                : Optional.empty();
    }
}
