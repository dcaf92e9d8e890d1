package io.incumbent.election.protocol;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Role.Leader;
import java.util.Optional;

/**
 * The transitions of a leader after a PostgreSQL replica has been promoted. The former primary may have issued later
 * terms that the replica lacks. The leader keeps its term only if it is still trusted after the promotion, or if Redis
 * vouches that no term was lost (see {@link Continuity}). Otherwise it steps down.
 */
record PromotionTransitions(LeaderTransitions leaderTransitions, StepDownTransitions stepDownTransitions) {

    /** Runs after {@link LeaderTransitions} has handled the event, so the leader's trust is already up to date. */
    Step after(Step step, Event event, long now) {
        if (!(step.role() instanceof Leader leader)) {
            return step;
        }
        var next = switch (event) {
            case Event.TermResponded(var bid, var _, TermResponse.Inherited response)
            when bid.equals(leader.bid()) && leader.renewals().term().isPending() -> onInherited(leader, response, now);
            case Event.LeaseResponded(var bid, var sentAt, LeaseResponse.Granted granted)
            when bid.equals(leader.bid()) -> onLeaseGranted(leader, granted.witness(), sentAt, now);
            case Event _ -> Step.to(leader);
        };
        return step.followedBy(next);
    }

    /**
     * Handles PostgreSQL's report of a promotion. A leader that is still trusted renews its term again. Otherwise, it
     * asks Redis to vouch. Neither request is rate-limited, because it is sent only once per promotion.
     */
    private Step onInherited(Leader role, TermResponse.Inherited response, long now) {
        if (role.continuity().knowsOf(response)) {
            return Step.to(role);
        }
        var next = role.withContinuity(role.continuity().withPromotion(response, now));
        if (isTrusted(role, now)) {
            return renewOnNewTimeline(next, now);
        }
        var timeout = leaderTransitions.callTimeout(role, now);
        return Step.to(next, new AcquireLease(role.bid(), Optional.of(role.record()), timeout));
    }

    private Step onLeaseGranted(Leader role, Optional<String> witness, long sentAt, long now) {
        var continuity = role.continuity().withWitness(witness);
        var next = role.withContinuity(continuity);
        if (continuity.unconfirmed().isEmpty()) {
            return Step.to(next);
        }
        if (continuity.isVouchedFor(sentAt) || isTrusted(role, now)) {
            return renewOnNewTimeline(next, now);
        }
        // Only a request sent after the promotion can vouch. If such a request does not, no evidence will follow.
        return continuity.followsPromotion(sentAt)
                ? stepDownTransitions.stepDown(role, EndReason.EXPIRED, now)
                : Step.to(next);
    }

    /** A leader that may still act after the promotion cannot have been replaced before it. */
    private static boolean isTrusted(Leader role, long now) {
        return role.verifiedRecord(now).isPresent();
    }

    /** Records that a later leader is ruled out, and repeats the renewal on the new timeline. */
    private Step renewOnNewTimeline(Leader role, long now) {
        var confirmed = role.withContinuity(role.continuity().confirmed());
        return Step.to(confirmed, leaderTransitions.renewTerm(confirmed, now));
    }
}
