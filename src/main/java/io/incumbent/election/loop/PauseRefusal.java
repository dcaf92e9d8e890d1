package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;

/**
 * Tracks whether maintenance mode would reject a claim by this instance. While it would, the instance does not bid,
 * because standbys that pass the lease to each other keep the holder of the term from resuming.
 *
 * <p>The standby keeps querying the lease and the term, and does so at once after a resume or a release notification.
 * The first read that shows no obstacle makes it bid.
 */
public final class PauseRefusal implements TransitionListener {

    private final Eligibility eligibility;

    /** The number of the bid with the latest response. Responses can arrive out of order. */
    private long latestBid;

    public PauseRefusal(Eligibility eligibility) {
        this.eligibility = eligibility;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        switch (event) {
            case Event.TermResponded(var bid, var _, TermResponse.Paused _) -> update(bid, /* refused= */ true);
            case Event.TermResponded(var bid, var _, TermResponse.Granted _) -> update(bid, /* refused= */ false);
            case Event.TermRead(var bid, var response)
            when response != ReadResponse.FAILED -> update(bid, response == ReadResponse.PAUSED);
            case Event _ -> {}
        }
    }

    private void update(Bid bid, boolean refused) {
        if (bid.number() >= latestBid) {
            latestBid = bid.number();
            eligibility.setRefusedByPause(refused);
        }
    }
}
