package io.incumbent.election.protocol;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Command.ReadLease;
import io.incumbent.election.protocol.Command.ReadTerm;
import io.incumbent.election.protocol.Command.RenewTerm;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.UnresponsiveStores;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state transitions of a leader. The leader renews the lease and the term in parallel, and its validity period ends
 * when either one expires.
 */
record LeaderTransitions(ElectionDeadlines deadlines, StepDownTransitions stepDownTransitions) {

    /**
     * Promotes a verified candidate to leader, unless its validity period expired during verification. This is the only
     * transition into the leader role.
     */
    Step becomeLeader(Verifying role, long now) {
        return role.leaseTrust().earlier(role.termTrust()).hasPassed(now)
                ? stepDownTransitions.abandonCandidacy(role, now)
                : Step.to(new Leader(
                        role.bid(),
                        role.record(),
                        role.leaseTrust(),
                        role.termTrust(),
                        deadlines.trustedUntil(role.leaseTrust(), role.termTrust()),
                        deadlines.nextRenewal(now),
                        deadlines.earliestNextRequest(now),
                        UnresponsiveStores.NONE,
                        Optional.empty()));
    }

    Step next(Leader role, Event event, long now) {
        return switch (event) {
            case Event.Tick _ when role.renewAt().hasPassed(now) -> renew(role, now);
            case Event.LeaseResponded(var bid, var sentAt, var response)
            when bid.equals(role.bid()) -> onLeaseResponse(role, response, sentAt, now);
            case Event.TermResponded(var bid, var sentAt, var response)
            when bid.equals(role.bid()) -> onTermResponse(role, response, sentAt, now);
            case Event.LeaseRead(var bid, var response)
            when bid.equals(role.bid()) ->
                onReadResponse(role, response, role.unresponsive().withRedis(false), now);
            case Event.TermRead(var bid, var response)
            when bid.equals(role.bid()) ->
                onReadResponse(role, response, role.unresponsive().withPostgresql(false), now);
            case Event.ClockJumped() -> Step.to(revokeTrust(role, now));
            case Event.LeaseResponded _, Event.TermResponded _, Event.Verified _ ->
                stepDownTransitions.onLateResponse(role, event);
            case Event.HolderMismatch(var bid, var _) when bid.equals(role.bid()) -> onContradicted(role, now);
            case Event.StepDownRequested(var reason, var term, var successor)
            when term.orElse(role.record().term()).equals(role.record().term()) ->
                stepDownTransitions.handOver(role, reason, false, successor, now);
            case Event.StopRequested(var successor) ->
                stepDownTransitions.handOver(role, EndReason.SHUTDOWN, true, successor, now);
            case Event.Tick _, Event.ReleaseNotified _, Event.HolderMismatch _, Event.StepDownRequested _ ->
                Step.to(role);
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _ -> Step.to(role);
            case Event.Drained _, Event.TermReleased _, Event.LeaseReleased _ -> Step.to(role);
        };
    }

    /**
     * Renews the lease and the term. While one store is unresponsive, the leader does not renew in the other store.
     * Otherwise, a leader that is partitioned from one store would block failover indefinitely while being unable to
     * act. A leader that rides through a Redis outage can still act, so it keeps renewing its term.
     *
     * <p>A renewal may take effect even if its response is lost. After its validity period has expired, a leader
     * therefore sends only reads to an unresponsive store, and resumes renewing when it gets a response. Otherwise, on
     * a one-way or very slow link, its renewals would block other instances even though it cannot act.
     *
     * <p>For the same reasons, the leader does not renew the lease while it lacks consent, and sends only
     * reads to an unresponsive PostgreSQL after a veto.
     *
     * <p>Calls made after the validity period has expired use the full call timeout.
     */
    private Step renew(Leader role, long now) {
        boolean trusted = !role.trustedUntil().hasPassed(now);
        var timeout = trusted
                ? deadlines.callTimeout(role.trustedUntil(), now)
                : deadlines.timing().callTimeout();
        var unresponsive = role.unresponsive();
        boolean bothRespond = !unresponsive.any();
        boolean lacksConsent = role.rideThrough().lacksConsent();
        var renewLease = new AcquireLease(role.bid(), Optional.of(role.record()), timeout);
        var renewTerm = new RenewTerm(role.bid(), role.record().term(), sinceExtension(role, now), timeout);
        var commands = new ArrayList<Command>(2);
        if (unresponsive.redis()) {
            commands.add(trusted && !lacksConsent ? renewLease : new ReadLease(role.bid(), timeout));
        } else if (bothRespond && !lacksConsent) {
            commands.add(renewLease);
        }
        if (unresponsive.postgresql()) {
            commands.add(!role.rideThrough().isVetoed() && trusted ? renewTerm : new ReadTerm(role.bid(), timeout));
        } else if (bothRespond || ridesThroughRedisOutage()) {
            commands.add(renewTerm);
        }
        return new Step(
                role.withRenewalSchedule(deadlines.nextRenewal(now), deadlines.earliestNextRequest(now)),
                List.copyOf(commands));
    }

    /** Renews immediately once both stores respond again. A duplicate response has no effect. */
    private Step onReadResponse(Leader role, ReadResponse response, UnresponsiveStores stillUnresponsive, long now) {
        if (response == ReadResponse.FAILED) {
            return Step.to(role.withRenewAt(role.renewAt().earlier(deadlines.nextReadRetry(now))));
        }
        if (stillUnresponsive.equals(role.unresponsive())) {
            return Step.to(role);
        }
        var renewAt = stillUnresponsive.any() ? role.renewAt() : role.renewAt().earlier(new Deadline(now));
        return Step.to(role.withUnresponsive(stillUnresponsive).withRenewAt(renewAt));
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
                expired,
                expired,
                expired,
                expired.later(role.notBefore()),
                role.notBefore(),
                role.unresponsive(),
                Optional.of(expired),
                role.rideThrough());
    }

    private Step onLeaseResponse(Leader role, LeaseResponse response, long sentAt, long now) {
        return switch (response) {
            // A duplicate response to the original bid is harmless here, because it is too old to extend the deadline.
            case LeaseResponse.Granted _ -> {
                var leaseTrust = deadlines.extendTrust(role.leaseTrust(), sentAt, role.jumpedAt());
                var renewAt = nextRenewal(role, role.unresponsive().redis(), now);
                var renewed = role.withTrust(leaseTrust, role.termTrust(), deadlines);
                yield Step.to(renewed.withUnresponsive(role.unresponsive().withRedis(false))
                        .withRenewAt(renewAt));
            }
            case LeaseResponse.Rejected(var _, var highestTerm, var _, var _)
            when highestTerm.isGreaterThan(role.record().term()) ->
                stepDownTransitions.stepDown(role, EndReason.SUPERSEDED, false, now);
            // The holder is a candidate without a term, which PostgreSQL is about to reject. Remain the leader.
            case LeaseResponse.Rejected _ ->
                Step.to(scheduleRetry(role.withUnresponsive(role.unresponsive().withRedis(false)), now));
            case LeaseResponse.Reserved _ -> Step.to(role); // This is a late response to the original lease request.
            case LeaseResponse.Failed() ->
                Step.to(scheduleRetry(role.withUnresponsive(role.unresponsive().withRedis(true)), now));
        };
    }

    private Step onTermResponse(Leader role, TermResponse response, long sentAt, long now) {
        return switch (response) {
            case TermResponse.Granted _ -> {
                var termTrust = deadlines.extendTrust(role.termTrust(), sentAt, role.jumpedAt());
                var renewAt = nextRenewal(role, role.unresponsive().postgresql(), now);
                var renewed = role.withTrust(role.leaseTrust(), termTrust, deadlines);
                yield Step.to(renewed.withUnresponsive(role.unresponsive().withPostgresql(false))
                        .withRenewAt(renewAt));
            }
            case TermResponse.Rejected _ -> onContradicted(role, now);
            // These are late responses to the original claim.
            case TermResponse.Reserved _, TermResponse.Cordoned _ -> Step.to(role);
            case TermResponse.Failed() -> Step.to(onTermRenewalFailed(role, now));
        };
    }

    /** If a read precedes the next renewal, the retry consists of two requests and needs a longer delay. */
    private Leader onTermRenewalFailed(Leader role, long now) {
        var retrying = scheduleRetry(role.withUnresponsive(role.unresponsive().withPostgresql(true)), now);
        boolean readsFirst =
                role.trustedUntil().hasPassed(now) || role.rideThrough().isVetoed();
        return readsFirst
                ? retrying.withRenewAt(retrying.renewAt().later(deadlines.earliestClaimRetry(now)))
                : retrying;
    }

    /**
     * Steps down because PostgreSQL reports that this bid does not hold the term. If the lease is still valid, Redis
     * and PostgreSQL disagree, so the reason is a split brain. If the lease has expired, another instance has taken
     * over normally.
     */
    private Step onContradicted(Leader role, long now) {
        var reason = role.leaseTrust().hasPassed(now) ? EndReason.SUPERSEDED : EndReason.SPLIT_BRAIN;
        return stepDownTransitions.stepDown(role, reason, false, now);
    }

    /** Returns the time of the next renewal, which is immediately if a store has just recovered. */
    private static Deadline nextRenewal(Leader role, boolean wasUnresponsive, long now) {
        return wasUnresponsive ? role.renewAt().earlier(new Deadline(now)) : role.renewAt();
    }

    private Leader scheduleRetry(Leader role, long now) {
        return role.withRenewAt(role.renewAt().earlier(deadlines.nextRetry(now)));
    }

    /**
     * Returns how long ago the term was last extended, if the expiry in PostgreSQL may not show that. After a clock
     * jump, this instance does not know either.
     */
    private Optional<Duration> sinceExtension(Leader role, long now) {
        boolean revoked = role.jumpedAt().equals(Optional.of(role.termTrust()));
        return deadlines.timing().ridesThroughDatabaseOutage() && !revoked
                ? Optional.of(Duration.ofNanos(now - deadlines.startOfTrust(role.termTrust())))
                : Optional.empty();
    }

    private boolean ridesThroughRedisOutage() {
        return deadlines.timing().redisOutage() == RedisOutage.RIDE_THROUGH;
    }
}
