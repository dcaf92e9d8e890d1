package io.incumbent.election.handover;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.List;

/**
 * Polls after each change of leader while any instance has failures. Failing work can end a term before the next
 * regular poll, and the election that follows needs the current ranks.
 */
public final class RankRefresh implements TransitionListener {

    /** Gives the former leader time to save its failure. */
    private static final Duration FIRST_DELAY = Duration.ofMillis(150);

    /** Gives the former leader time to become a standby again if its application restarts. */
    private static final Duration SECOND_DELAY = Duration.ofMillis(1_500);

    private final Eligibility eligibility;
    private final GroupPoller poller;
    private Term latestTerm = Term.NONE;

    public RankRefresh(Eligibility eligibility, GroupPoller poller) {
        this.eligibility = eligibility;
        this.poller = poller;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var term = step.role().knownLeader(now).map(LeaderRecord::term).orElse(latestTerm);
        if (!term.equals(latestTerm) && (eligibility.backoff().failures().count() > 0 || poller.knowsFailedStandby())) {
            poller.requestPollsAt(List.of(Deadline.after(FIRST_DELAY, now), Deadline.after(SECOND_DELAY, now)));
        }
        latestTerm = term;
    }
}
