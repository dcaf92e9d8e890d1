package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import java.util.List;
import java.util.Optional;

/**
 * The messages about consent that Redis holds.
 *
 * @param request the leader's request. It disappears when the lease is renewed, is released or expires.
 * @param released the most recently released bid, or a wildcard for all bids of one instance
 */
public record ConsentMailbox(Optional<ConsentRequest> request, List<ConsentReply> replies, Optional<Bid> released) {

    public boolean showsReleaseOf(Bid bid) {
        return released.filter(it -> it.equals(bid) || it.equals(Bid.allOf(bid.instance())))
                .isPresent();
    }
}
