package io.incumbent.election.work;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import java.util.Optional;

/**
 * Decides whether the work is running, when it has failed, and when the leader should hand over. The proxy, deliveries,
 * the handover and the status only read the result. {@link WorkTransition} has the rules.
 *
 * @param asOf the time of the latest event
 * @param failedChecks the health checks that have failed in a row
 * @param failuresInARow the failures in a row in the term of the latest failure
 * @param failedInEarlierTerm whether this instance already had recent failures before that term
 * @param failedTerm the term to hand over. Once the work has restarted, it keeps the term until it fails again.
 */
public record WorkMachine(
        long asOf,
        WorkRun run,
        int failedChecks,
        Optional<FailedRun> latestFailure,
        int failuresInARow,
        boolean failedInEarlierTerm,
        Optional<FailedTerm> failedTerm) {

    static final int FAILURE_THRESHOLD = 3;

    /**
     * What else is true of this instance at the time of an event.
     *
     * @param hasRecentFailures whether any failure counts against it, including inherited ones
     */
    public record Context(long now, boolean hasRecentFailures, boolean shuttingDown) {}

    /** @param failure the failure to record, if the event caused one */
    public record Step(WorkMachine next, Optional<FailedRun> failure) {}

    public static WorkMachine initial(long now) {
        var run = WorkRun.begin(Term.NONE, WorkState.STOPPED);
        return new WorkMachine(now, run, 0, Optional.empty(), 0, false, Optional.empty());
    }

    public Step step(WorkEvent event, Context context) {
        return new WorkTransition(this, context).apply(event);
    }

    public boolean isStable() {
        return run.hasBeenReadyFor(WorkFailure.STABLE_RUN_TIME);
    }

    public boolean isHealthy() {
        return failedChecks < FAILURE_THRESHOLD;
    }

    /** Unhealthy or overdue work keeps receiving requests, because no other replica may serve until it has stopped. */
    public boolean acceptsRequests(Term term) {
        return run.term().equals(term) && run.reported().isActive() && run.reported() != WorkState.STARTING;
    }

    public boolean acceptsDeliveries() {
        return run.state() != WorkState.STOPPING;
    }
}
