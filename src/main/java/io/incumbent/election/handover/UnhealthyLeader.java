package io.incumbent.election.handover;

import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.HealthBackoff;
import io.incumbent.election.loop.BlockingTask;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Poll;
import io.incumbent.platform.logging.Log;

/**
 * Triggers a step-down when the leader's application is unhealthy. The leader keeps leadership until a standby is
 * available.
 */
public final class UnhealthyLeader implements BlockingTask.Action, PollListener {

    private static final Log LOG = Log.of(UnhealthyLeader.class);

    private final CurrentRole currentRole;
    private final Eligibility eligibility;
    private final HealthBackoff backoff;
    private final Handover handover;
    private boolean warned;
    private long latestUncordon;

    public UnhealthyLeader(CurrentRole currentRole, Eligibility eligibility, HealthBackoff backoff, Handover handover) {
        this.currentRole = currentRole;
        this.eligibility = eligibility;
        this.backoff = backoff;
        this.handover = handover;
    }

    @Override
    public void run() throws InterruptedException {
        backoff.refresh();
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
            backoff.start();
        } else if (!warned) {
            LOG.warn("keeping leadership because no standby is available, although "
                    + problem.get().description());
        }
        warned = failure.isPresent();
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        if (poll.commands().latestUncordon() > latestUncordon) {
            backoff.reset();
        }
        latestUncordon = poll.commands().latestUncordon();
    }
}
