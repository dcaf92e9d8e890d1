package io.incumbent.election.protocol;

import io.incumbent.election.protocol.Event.Member;
import io.incumbent.election.protocol.RideThrough.AwaitingConsent;
import io.incumbent.election.protocol.RideThrough.AwaitingLease;
import io.incumbent.election.protocol.RideThrough.Inactive;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.platform.time.Deadline;
import java.util.List;
import java.util.Optional;

/**
 * The transitions of a leader that cannot renew its term, and continues with the consent of the other instances. They
 * are applied after {@link LeaderTransitions}, so a rejection that ends the leadership takes precedence.
 *
 * <p>After a failed term renewal, the leader alternates between two phases. In {@link AwaitingLease}, it waits for a
 * lease renewal and then requests consent. In {@link AwaitingConsent}, it repeats the request until everyone has
 * consented, and then extends its trust in the term to the end of the <em>offered trust</em>, which is the trust in the
 * lease when the request was first sent. A granted term renewal ends the cycle.
 */
record RideThroughTransitions(ElectionDeadlines deadlines) {

    Step after(Step step, Event event, long now) {
        if (!deadlines.timing().ridesThroughDatabaseOutage() || !(step.role() instanceof Leader leader)) {
            return step;
        }
        return step.followedBy(sendIfDue(apply(leader, event, now), now));
    }

    private Leader apply(Leader role, Event event, long now) {
        return switch (event) {
            case Event.MembersPolled(var bid, var sentAt, var members)
            when bid.equals(role.bid()) -> onPoll(role, members, sentAt, now);
            case Event.TermResponded(var bid, var sentAt, TermResponse.Granted _)
            when bid.equals(role.bid()) -> onTermGranted(role, sentAt, now);
            case Event.TermResponded(var bid, var _, TermResponse.Failed _)
            when bid.equals(role.bid()) -> onTermFailed(role, now);
            case Event.LeaseResponded(var bid, var _, LeaseResponse.Rejected _)
            when bid.equals(role.bid()) -> onLeaseLost(role, now);
            case Event.RepliesRead read when isLatestRequest(read.request(), role) -> onRepliesRead(role, read, now);
            case Event _ -> role;
        };
    }

    private static boolean isLatestRequest(ConsentRequest request, Leader role) {
        return request.bid().equals(role.bid())
                && request.number() == role.rideThrough().lastNumber();
    }

    private Leader onRepliesRead(Leader role, Event.RepliesRead read, long now) {
        if (!(role.rideThrough().phase() instanceof AwaitingConsent awaiting)) {
            return role;
        }
        boolean holdsLease = read.mailbox().request().isPresent(); // Redis drops the request when the lease ends.
        return holdsLease
                ? onReplies(withDepartures(role, read.mailbox()), awaiting, read, now)
                : onLeaseLost(role, now);
    }

    private Leader onPoll(Leader role, List<Member> members, long sentAt, long now) {
        var state = role.rideThrough();
        var known = state.known()
                .orElse(KnownInstances.NONE)
                .afterPoll(members, sentAt, deadlines.timing().renewInterval(), now);
        // Instances cannot send heartbeats during an outage, so their silence counts only while renewals succeed.
        boolean renewing =
                role.renewals().term().isGranted() && !state.grantedTrust().hasPassed(now);
        return role.withRideThrough(state.withKnown(Optional.of(renewing ? known : known.interrupted())));
    }

    /** Ends any ride-through. The lease is then renewed immediately, which removes the request from Redis. */
    private Leader onTermGranted(Leader role, long sentAt, long now) {
        var state = role.rideThrough();
        var trust = deadlines.extendTrust(state.grantedTrust(), sentAt, role.jumpedAt());
        var renewed = role.withRideThrough(state.withGrantedTrust(trust).withPhase(new Inactive()));
        return state.phase() instanceof Inactive ? renewed : renewed.withRenewAt(new Deadline(now));
    }

    /**
     * Starts a ride-through unless one is in progress. The first request is sent as soon as the trust in the lease
     * outlasts the trust in the term. The lease renewal that accompanied the failed term renewal can suffice for that.
     */
    private Leader onTermFailed(Leader role, long now) {
        var state = role.rideThrough();
        long firstNumber = state.lastNumber() + 1; // The number of its first request identifies the outage.
        var phase = state.phase() instanceof Inactive
                ? new AwaitingLease(firstNumber, role.termTrust(), nextPoll(now))
                : state.phase();
        return role.withRideThrough(
                state.withKnown(state.known().map(KnownInstances::interrupted)).withPhase(phase));
    }

    /** Discards the request. Consent is unsafe without the lease, which keeps unknown instances from taking over. */
    private Leader onLeaseLost(Leader role, long now) {
        return role.rideThrough().phase() instanceof AwaitingConsent awaiting
                ? withPhase(role, new AwaitingLease(awaiting.firstNumber(), role.leaseTrust(), nextPoll(now)))
                : role;
    }

    private static Leader withDepartures(Leader role, ConsentMailbox mailbox) {
        var state = role.rideThrough();
        return role.withRideThrough(state.withKnown(state.known().map(it -> it.withDepartures(mailbox.replies()))));
    }

    private Leader onReplies(Leader role, AwaitingConsent awaiting, Event.RepliesRead read, long now) {
        var replies = read.mailbox().replies();
        var known = role.rideThrough().known().orElseThrow().instances();
        var missing = known.stream()
                .filter(instance -> !hasConsented(instance, role, replies))
                .toList();
        var vetoedBy = findVeto(replies, role, awaiting);
        var offered = awaiting.offeredTrust();
        boolean lacksConsent = !missing.isEmpty()
                || vetoedBy.isPresent()
                || !read.acknowledgment().isComplete();
        if (lacksConsent || role.trustedUntil().hasPassed(now)) {
            return withPhase(
                    role, new AwaitingConsent(awaiting.firstNumber(), offered, awaiting.repeatAt(), missing, vetoedBy));
        }
        var termTrust = extendedTermTrust(role, offered, read);
        return withPhase(
                role.withTrust(role.leaseTrust(), termTrust, deadlines),
                new AwaitingLease(awaiting.firstNumber(), /* usedTrust= */ offered, nextLeaseRenewal(offered, now)));
    }

    /** Consent applies to one request, but a veto applies to the whole outage. */
    private static Optional<String> findVeto(List<ConsentReply> replies, Leader role, AwaitingConsent awaiting) {
        return replies.stream()
                .filter(reply ->
                        reply.equals(new ConsentReply.Veto(reply.instance(), role.bid(), awaiting.firstNumber())))
                .map(ConsentReply::instance)
                .findFirst();
    }

    /**
     * Consent extends the term until the offered time, but not beyond the lease that the Redis replicas have, or beyond
     * the outage limit. It never shortens the term.
     */
    private Deadline extendedTermTrust(Leader role, Deadline offered, Event.RepliesRead read) {
        var margin = deadlines.timing().margin();
        var withinReplicatedLease = read.acknowledgment().limit(offered, read.sentAt(), margin);
        var withinOutageLimit = withinReplicatedLease.earlier(outageLimit(role));
        return role.termTrust().later(withinOutageLimit);
    }

    /** The next cycle starts one consent interval after this cycle's lease renewal, but not before the next poll. */
    private Deadline nextLeaseRenewal(Deadline offered, long now) {
        long renewedAt = deadlines.startOfTrust(offered);
        return Deadline.after(deadlines.timing().consentInterval(), renewedAt).later(nextPoll(now));
    }

    private static boolean hasConsented(String instance, Leader role, List<ConsentReply> replies) {
        return replies.contains(new ConsentReply.Consent(
                instance, role.bid(), role.rideThrough().lastNumber()));
    }

    private Step sendIfDue(Leader role, long now) {
        var state = role.rideThrough();
        if (!canRideThrough(role, now)) {
            return Step.to(withPhase(role, new Inactive()));
        }
        return switch (state.phase()) {
            case AwaitingLease(var first, var usedTrust, var _)
            when role.leaseTrust().isAfter(usedTrust) ->
                request(
                        role.withRideThrough(state.withNextNumber()),
                        new AwaitingConsent(first, role.leaseTrust(), nextPoll(now), List.of(), Optional.empty()),
                        now);
            case AwaitingLease awaiting when awaiting.renewAt().hasPassed(now) -> renewLease(role, awaiting, now);
            case AwaitingConsent(var first, var offered, var repeatAt, var missing, var vetoedBy)
            when repeatAt.hasPassed(now) ->
                request(role, new AwaitingConsent(first, offered, nextPoll(now), missing, vetoedBy), now);
            case Inactive _, AwaitingLease _, AwaitingConsent _ -> Step.to(role);
        };
    }

    private boolean canRideThrough(Leader role, long now) {
        return role.rideThrough().known().isPresent()
                && !role.trustedUntil().hasPassed(now)
                && outageLimit(role).isAfter(role.termTrust());
    }

    /** Renews the lease for the next request, unless renewals are failing and are therefore already being retried. */
    private Step renewLease(Leader role, AwaitingLease awaiting, long now) {
        var retryAt = Deadline.after(deadlines.timing().consentInterval(), now);
        var next = withPhase(role, new AwaitingLease(awaiting.firstNumber(), awaiting.usedTrust(), retryAt));
        var timeout = deadlines.callTimeout(role.trustedUntil(), now);
        return role.renewals().lease().isFailing()
                ? Step.to(next)
                : Step.to(next, new Command.AcquireLease(role.bid(), Optional.of(role.record()), timeout));
    }

    private Step request(Leader role, AwaitingConsent awaiting, long now) {
        var timing = deadlines.timing();
        var request = new ConsentRequest(
                role.bid(),
                role.record().term(),
                role.rideThrough().lastNumber(),
                awaiting.firstNumber(),
                timing.ttl(),
                timing.renewInterval(),
                role.trustedUntil().remaining(now));
        return Step.to(
                withPhase(role, awaiting),
                new Command.RequestConsent(request, deadlines.callTimeout(role.trustedUntil(), now)));
    }

    /** Returns the time beyond which consent does not extend the validity period. */
    private Deadline outageLimit(Leader role) {
        long renewedAt = deadlines.startOfTrust(role.rideThrough().grantedTrust());
        return Deadline.after(deadlines.timing().databaseOutageLimit().orElseThrow(), renewedAt);
    }

    private static Deadline nextPoll(long now) {
        return Deadline.after(Timing.CONSENT_POLL_INTERVAL, now);
    }

    private static Leader withPhase(Leader role, RideThrough.Phase phase) {
        return role.withRideThrough(role.rideThrough().withPhase(phase));
    }
}
