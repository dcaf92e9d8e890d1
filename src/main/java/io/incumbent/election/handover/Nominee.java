package io.incumbent.election.handover;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.Notification.HandoverMessage.Kind;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state of an instance as a possible successor of the leader. A nomination does not grant leadership, but accepting
 * one has two effects.
 *
 * <p>First, the nominee takes over even if it is asked to shut down a moment later. Otherwise a rollout that stops all
 * instances at once could leave the group without a leader.
 *
 * <p>Second, the nominee immediately reports that it is ready. A load balancer typically probes readiness once per
 * second and needs time to apply the result, so it would have no target for a while if readiness began only with the
 * term. The leader steps down as soon as a probe has seen the successor as ready.
 *
 * @param accepting false once the instance is shutting down. A nomination that was already accepted remains valid.
 * @param request the latest request from a leader, which either asks to prepare for a claim or nominates this instance
 * @param reply the reply to that request, or empty while the claim is being prepared
 * @param accepted the latest nomination that this instance accepted, until it has ended
 * @param nextResend the earliest time at which the reply is sent again, or empty if it has not been resent yet
 */
record Nominee(
        boolean accepting,
        Optional<HandoverMessage> request,
        Optional<HandoverMessage> reply,
        Optional<Accepted> accepted,
        Optional<Deadline> nextResend) {

    static final Nominee INITIAL =
            new Nominee(true, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** How long a nomination remains valid. It must outlast the leader's wait for the successor to become ready. */
    static final Duration NOMINATION_TTL = Duration.ofSeconds(5);

    /** Limits the rate of replies, because a process that resumes after a pause receives many requests at once. */
    private static final Duration MIN_RESEND_INTERVAL = HandoverMachine.RESEND_INTERVAL.dividedBy(2);

    private static final Comparator<HandoverMessage> ORDER =
            Comparator.comparing(HandoverMessage::term).thenComparingLong(HandoverMessage::number);

    /** A nomination that this instance accepted at the given time. */
    record Accepted(HandoverMessage nomination, long at) {

        Deadline expiresAt() {
            return Deadline.after(NOMINATION_TTL, at);
        }

        /** A nomination ends when it expires or when a newer term is observed. */
        boolean isValid(Role role, long now) {
            var leader = role.verifiedRecord(now).or(() -> role.knownLeader(now));
            boolean superseded = leader.isPresent() && leader.get().term().isGreaterThan(nomination.term());
            return !expiresAt().hasPassed(now) && !superseded;
        }
    }

    record Step(Nominee nominee, List<HandoverCommand> commands) {}

    Nominee stopAccepting() {
        return new Nominee(false, request, reply, accepted, nextResend);
    }

    /**
     * For a new request, prepares to claim a term. A repeated request means that the leader has not received the reply,
     * so the reply is resent, which also stores it where the leader polls for it. An older request is ignored.
     */
    Step onRequest(HandoverMessage received, long now) {
        boolean isNewer = request.isEmpty() || ORDER.compare(received, request.get()) > 0;
        boolean isRepeated = request.isPresent() && ORDER.compare(received, request.get()) == 0;
        if (isNewer) {
            return new Step(
                    new Nominee(accepting, Optional.of(received), Optional.empty(), accepted, Optional.empty()),
                    List.of(new HandoverCommand.PrepareClaim(received)));
        }
        // An acceptance is not repeated after its nomination has ended.
        var validReply = reply.filter(sent -> sent.kind() != Kind.ACCEPTED || accepted.isPresent());
        boolean tooSoon = Deadline.isPending(nextResend, now);
        if (!isRepeated || validReply.isEmpty() || tooSoon) {
            return new Step(this, List.of());
        }
        return new Step(
                new Nominee(accepting, request, reply, accepted, Optional.of(Deadline.after(MIN_RESEND_INTERVAL, now))),
                List.of(new HandoverCommand.Resend(validReply.get())));
    }

    /** Replies to the request that the claim was prepared for, unless a newer request has replaced it. */
    Step onClaimPrepared(HandoverMessage received, boolean canTakeOver, long now) {
        if (!request.equals(Optional.of(received))) {
            return new Step(this, List.of());
        }
        var agreement = received.kind() == Kind.PREPARE ? Kind.PREPARED : Kind.ACCEPTED;
        var answer = received.reply(canTakeOver && accepting ? agreement : Kind.DECLINED);
        var nomination = answer.kind() == Kind.ACCEPTED ? Optional.of(new Accepted(received, now)) : accepted;
        return new Step(
                new Nominee(accepting, request, Optional.of(answer), nomination, nextResend),
                List.of(new HandoverCommand.Publish(answer)));
    }

    /** Forgets a nomination that has ended, so that it does not become valid again when the leader is unknown. */
    Nominee withoutEndedNomination(Role role, long now) {
        return accepted.isEmpty() || accepted.get().isValid(role, now)
                ? this
                : new Nominee(accepting, request, reply, Optional.empty(), nextResend);
    }
}
