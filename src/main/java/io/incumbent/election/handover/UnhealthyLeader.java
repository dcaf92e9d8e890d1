package io.incumbent.election.handover;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.BlockingTask;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import java.time.Duration;

/**
 * Triggers a step-down when the leader's application is unhealthy. The leader keeps leadership until a standby is
 * available.
 */
public final class UnhealthyLeader implements BlockingTask.Action {

    private static final Log LOG = Log.of(UnhealthyLeader.class);

    private final CurrentRole currentRole;
    private final Eligibility eligibility;
    private final Duration renewInterval;
    private final Handover handover;
    private boolean warned;

    public UnhealthyLeader(
            CurrentRole currentRole, Eligibility eligibility, Duration renewInterval, Handover handover) {
        this.currentRole = currentRole;
        this.eligibility = eligibility;
        this.renewInterval = renewInterval;
        this.handover = handover;
    }

    @Override
    public void run() throws InterruptedException {
        var problem = eligibility.unhealthy();
        var leadership = currentRole.verifiedRecord();
        if (problem.isEmpty() || leadership.isEmpty()) {
            warned = false;
            return;
        }
        var failure = handover.stepDownAndWait(
                        StepDownRequest.unhealthy(leadership.get().term()))
                .failure();
        if (failure.isEmpty()) {
            startBackoff(leadership.get().term());
        } else if (!warned) {
            LOG.warn("keeping leadership because no standby is available, although "
                    + problem.get().description());
        }
        warned = failure.isPresent();
    }

    private void startBackoff(Term term) {
        eligibility.work().reportFailure(new WorkFailure(term, WorkFailure.Cause.UNHEALTHY), false);
        eligibility.refreshBackoff(renewInterval);
        var duration = eligibility.backoff().failures().backoff(renewInterval);
        if (duration.isPositive()) {
            LOG.warn("leadership will not be handed back to this instance for " + DurationText.of(duration)
                    + ", because its application was unhealthy. To end the backoff, uncordon the instance.");
        }
    }
}
