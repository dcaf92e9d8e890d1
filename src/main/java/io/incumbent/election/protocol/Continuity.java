package io.incumbent.election.protocol;

import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * What a bid knows about promotions of PostgreSQL. A promoted replica may have lost the latest terms, so a bid must
 * rule out that the leader of such a term is still active. The package documentation explains how, under "Promotions".
 *
 * <p>A <em>witness</em> identifies a Redis primary and its data, and is stored in the term's row. A promoted replica
 * <em>inherits</em> that row. If Redis grants the lease after the promotion with the same witness, Redis has seen every
 * leader since the row was written, and <em>vouches</em> that no term was lost.
 *
 * @param witness the {@link LeaseResponse.Granted#witness} of the latest grant, which PostgreSQL stores with the term
 * @param confirmedTimeline the timeline on which this bid has ruled out an active leader of a lost term, or zero
 * @param unconfirmed the latest promotion for which this bid has not yet ruled out such a leader
 */
public record Continuity(Optional<String> witness, long confirmedTimeline, Optional<Promotion> unconfirmed) {

    public static final Continuity NONE = new Continuity(Optional.empty(), 0, Optional.empty());

    /**
     * A promotion that PostgreSQL has reported.
     *
     * @param storedWitness the witness in the inherited row
     * @param seenAt when the report arrived, which is after the promotion
     */
    public record Promotion(long timeline, Optional<String> storedWitness, Deadline seenAt) {}

    Continuity withWitness(Optional<String> latest) {
        return new Continuity(latest, confirmedTimeline, unconfirmed);
    }

    boolean knowsOf(TermResponse.Inherited response) {
        return confirmedTimeline == response.timeline()
                || (unconfirmed.isPresent() && unconfirmed.get().timeline() == response.timeline());
    }

    Continuity withPromotion(TermResponse.Inherited response, long now) {
        var promotion = new Promotion(response.timeline(), response.witness(), new Deadline(now));
        return knowsOf(response) ? this : new Continuity(witness, confirmedTimeline, Optional.of(promotion));
    }

    /** Returns whether a request was sent after the unconfirmed promotion was seen. Only then is its grant evidence. */
    boolean followsPromotion(long sentAt) {
        return unconfirmed.isPresent() && unconfirmed.get().seenAt().hasPassed(sentAt);
    }

    /** Returns whether the latest witness is the one in the inherited row. */
    public boolean witnessMatches() {
        return witness.isPresent() && witness.equals(unconfirmed.flatMap(Promotion::storedWitness));
    }

    /** Returns whether the latest grant of the lease, requested at the given time, proves that no term was lost. */
    boolean isVouchedFor(long sentAt) {
        return followsPromotion(sentAt) && witnessMatches();
    }

    Continuity confirmed() {
        return new Continuity(witness, unconfirmed.orElseThrow().timeline(), Optional.empty());
    }
}
