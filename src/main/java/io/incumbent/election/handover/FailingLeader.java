package io.incumbent.election.handover;

import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Threads;
import io.incumbent.election.work.WorkEvent;
import io.incumbent.election.work.WorkMachine;
import io.incumbent.election.work.WorkMachine.FailedTerm;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Hands over a term in which the work is unhealthy or failing. The leader has the most recent failure, so every
 * eligible standby ranks above it, unless it lacks work. Without such a standby, the leader keeps its term.
 */
public final class FailingLeader implements TransitionListener, PollListener {

    private static final Log LOG = Log.of(FailingLeader.class);

    private final Eligibility eligibility;
    private final Timing timing;
    private final boolean backoffEnabled;
    private final Threads threads;
    private final Handover handover;
    private volatile boolean inProgress;
    private volatile boolean hasStandby;

    // Only the election thread uses the following fields.
    private Optional<FailedTerm> lastAttempted = Optional.empty();
    private Deadline retryAt = new Deadline(0);

    public FailingLeader(
            Eligibility eligibility, Timing timing, boolean backoffEnabled, Threads threads, Handover handover) {
        this.eligibility = eligibility;
        this.timing = timing;
        this.backoffEnabled = backoffEnabled;
        this.threads = threads;
        this.handover = handover;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        hasStandby =
                !poll.peers().standbys().keySet().stream().allMatch(poll.peers().work()::wouldStopWork);
    }

    /** Attempts a handover after each new failure, and retries every renew interval while a standby is available. */
    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var failed = eligibility.work().current().failedTerm();
        var ownTerm = step.role().verifiedRecord(now).map(LeaderRecord::term);
        if (failed.isEmpty() || !ownTerm.equals(failed.map(FailedTerm::term)) || inProgress) {
            return;
        }
        boolean isNewFailure = !failed.equals(lastAttempted);
        if (isNewFailure || (hasStandby && retryAt.hasPassed(now))) {
            inProgress = true;
            lastAttempted = failed;
            retryAt = Deadline.after(timing.renewInterval(), now);
            // The handover must not run on the election thread.
            threads.schedule(Duration.ZERO, () -> handOver(failed.get(), isNewFailure));
        }
    }

    private void handOver(FailedTerm failed, boolean isNewFailure) {
        var work = eligibility.work().current();
        // After the handover, the health backoff keeps leadership from being handed back to this instance. It applies
        // only to an application, because a program's health is checked only on the leader.
        boolean backsOff = backoffEnabled && failed.reason() == EndReason.UNHEALTHY && !work.checksProgram();
        var problem = describe(failed, work);
        handover.stepDown(StepDownRequest.failing(failed.term(), failed.reason()), reply -> {
            inProgress = false;
            if (reply.failure().isEmpty()) {
                LOG.warn(LogMessage.of("gave up leadership because " + problem + " on this instance")
                        .with("term", failed.term()));
                if (backsOff) {
                    startHealthBackoff();
                }
            } else if (isNewFailure) {
                eligibility.work().apply(new WorkEvent.HandoverRejected(failed));
                LOG.warn("keeping leadership although " + problem + ": "
                        + reply.failure().get());
            }
        });
    }

    private static String describe(FailedTerm failed, WorkMachine work) {
        if (failed.reason() == EndReason.UNHEALTHY) {
            return work.checksProgram() ? "the program is unhealthy" : "the application is unhealthy";
        }
        boolean repeated = work.failedInEarlierTerm() || work.failuresInTerm().count() > 1;
        return repeated ? "the program keeps failing" : "the program has failed";
    }

    private void startHealthBackoff() {
        eligibility.backoff().onUnhealthyHandover();
        eligibility.refreshBackoff(timing.renewInterval());
        var duration = eligibility.backoff().failures().backoff(timing.renewInterval());
        if (duration.isPositive()) {
            LOG.warn("leadership will not be handed back to this instance for " + DurationText.of(duration)
                    + ", because its application was unhealthy. To end the backoff, uncordon the instance.");
        }
    }
}
