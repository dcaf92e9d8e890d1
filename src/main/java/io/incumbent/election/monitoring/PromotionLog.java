package io.incumbent.election.monitoring;

import io.incumbent.election.EndReason;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;

/**
 * Logs why a promotion of PostgreSQL ends a term or delays the election. It logs nothing if Redis shows that no term
 * was lost.
 */
public final class PromotionLog implements TransitionListener {

    private static final Log LOG = Log.of(PromotionLog.class);

    private static final String CAUSE = "PostgreSQL has been promoted, and Redis cannot rule out that a term was lost";

    private long loggedTimeline; // Each promotion starts a new timeline, and its wait is logged only once.

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        // A leader steps down with EXPIRED only if it cannot resume its term after a promotion.
        if (before instanceof Role.Leader leader
                && step.role() instanceof Role.SteppingDown steppingDown
                && steppingDown.reason() == EndReason.EXPIRED) {
            LOG.info(LogMessage.of(CAUSE + "; this term cannot resume")
                    .with("term", leader.record().term()));
        }
        // A claim found a term from before a promotion. Unless the witness matches, a later term may have been lost.
        if (event instanceof Event.TermResponded(var _, var _, TermResponse.Inherited response)
                && step.role() instanceof Role.Claiming claiming
                && !claiming.continuity().witnessMatches()
                && response.timeline() != loggedTimeline) {
            loggedTimeline = response.timeline();
            LOG.info(LogMessage.of(CAUSE + "; waiting before the next term")
                    .with("timeline", response.timeline())
                    .with("waitMs", response.remaining().toMillis()));
        }
    }
}
