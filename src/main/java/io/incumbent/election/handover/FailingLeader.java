package io.incumbent.election.handover;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.WorkTracker;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Hands over a term in which the program keeps failing. The leader has the most recent failure, so every eligible
 * standby ranks above it. Without a standby, the program restarts in place.
 */
public final class FailingLeader implements TransitionListener, PollListener {

    private static final Log LOG = Log.of(FailingLeader.class);

    private final WorkTracker work;
    private final Timing timing;
    private final Threads threads;
    private final Handover handover;
    private final AtomicBoolean inProgress = new AtomicBoolean();

    private volatile boolean hasStandby;
    private Optional<WorkTracker.FailedTerm> attempted = Optional.empty();
    private Deadline retryAt = new Deadline(0);

    public FailingLeader(WorkTracker work, Timing timing, Threads threads, Handover handover) {
        this.work = work;
        this.timing = timing;
        this.threads = threads;
        this.handover = handover;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        hasStandby = !poll.peers().standbys().isEmpty();
    }

    /** Tries once after each failure, and again if a standby appears while the program waits for its restart. */
    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var failed = work.failedTerm()
                .filter(it ->
                        step.role().verifiedRecord(now).map(LeaderRecord::term).equals(Optional.of(it.term())));
        if (failed.isPresent()
                && (!failed.equals(attempted) || (hasStandby && retryAt.hasPassed(now)))
                && inProgress.compareAndSet(false, true)) {
            attempted = failed;
            retryAt = Deadline.after(timing.renewInterval(), now);
            // The handover must not run on the election thread.
            threads.schedule(Duration.ZERO, () -> handOver(failed.get().term()));
        }
    }

    private void handOver(Term term) {
        handover.stepDown(StepDownRequest.failing(term), reply -> {
            inProgress.set(false);
            reply.failure()
                    .ifPresentOrElse(
                            reason -> LOG.info("keeping leadership although the program keeps failing: " + reason),
                            () -> LOG.warn(LogMessage.of(
                                            "gave up leadership because the program keeps failing on this instance")
                                    .with("term", term)));
        });
    }
}
