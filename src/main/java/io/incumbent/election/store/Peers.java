package io.incumbent.election.store;

import java.util.Map;
import java.util.Optional;

/**
 * What one instance knows about the others from PostgreSQL. All of it is a hint, on which safety does not depend.
 *
 * @param standbys the rank of every other live, eligible instance that does not hold the latest term
 * @param holderMayResume whether another instance holds the latest term, has not released it, and is eligible
 * @param awaitingSuccessor whether this instance has handed over its latest term, and no other instance has taken over
 * @param reservedForSelf whether the latest term has just been released to this instance
 * @param handoverMessage the latest message of the nominee that was asked for, or otherwise of the leader
 */
public record Peers(
        Map<String, Rank> standbys,
        boolean holderMayResume,
        boolean awaitingSuccessor,
        boolean reservedForSelf,
        Optional<String> handoverMessage) {

    public static final Peers NONE = new Peers(Map.of(), false, false, false, Optional.empty());
}
