package io.incumbent.election.work;

import io.incumbent.election.EndReason;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether the work is running, when it has failed, and when the leader should hand over. The proxy, deliveries,
 * the handover and the status only read the result. {@link WorkTransition} has the rules.
 *
 * @param asOf the time of the latest event
 * @param health empty if the work has no health check
 * @param failedChecks the health checks that have failed in a row
 * @param failureCount how many failures this process has recorded
 * @param failuresInTerm the consecutive failures within the term of {@code latestFailure}
 * @param failedInEarlierTerm whether this instance had recent failures before the term of {@code latestFailure}
 * @param progress the latest run that was ready for at least {@link WorkFailure#STARTED_TIME}
 * @param failedTerm the term to hand over, which is cleared as soon as the work is ready again
 */
public record WorkMachine(
        long asOf,
        Optional<HealthPolicy> health,
        WorkRun run,
        int failedChecks,
        long failureCount,
        Optional<FailedRun> latestFailure,
        RecentFailures failuresInTerm,
        boolean failedInEarlierTerm,
        Optional<Progress> progress,
        Optional<FailedTerm> failedTerm) {

    /**
     * What else is true of this instance at the time of an event.
     *
     * @param hasRecentFailures whether any failure counts against it, including inherited ones
     */
    public record Context(long now, boolean hasRecentFailures, boolean shuttingDown) {}

    /** @param failure the failure to record, if the event caused one */
    public record Step(WorkMachine next, Optional<FailedRun> failure) {}

    /**
     * Evidence that the work has recovered: how long one run has been ready, up to {@link WorkFailure#RESET_TIME}. It
     * is saved with the group's earlier failures, which {@code term} and {@code failuresBefore} select, so that a late
     * write cannot hide a newer failure.
     *
     * @param failuresBefore the {@code failureCount} before the run
     */
    public record Progress(Term term, long failuresBefore, Duration readyFor) {}

    /**
     * A term that the leader should hand over, because its work has failed.
     *
     * @param run the number of the run that failed
     */
    public record FailedTerm(Term term, EndReason reason, long run) {}

    public static WorkMachine initial(long now) {
        return new WorkMachine(
                now,
                Optional.empty(),
                WorkRun.NONE,
                0,
                0,
                Optional.empty(),
                RecentFailures.NONE,
                false,
                Optional.empty(),
                Optional.empty());
    }

    public Step step(WorkEvent event, Context context) {
        return new WorkTransition(this, context).apply(event);
    }

    public boolean isStable() {
        return run.hasBeenReadyFor(WorkFailure.STABLE_RUN_TIME);
    }

    public boolean hasRecovered() {
        return run.hasBeenReadyFor(recoveryTime());
    }

    /**
     * Returns how long the work must be ready to have recovered, which depends on how long the failed run was ready.
     * That is unknown for a failure inherited from an earlier process, so the longest time applies.
     */
    Duration recoveryTime() {
        return latestFailure
                .map(FailedRun::readyFor)
                .map(WorkFailure::recoveryTime)
                .orElse(WorkFailure.RESET_TIME);
    }

    /** Returns whether the work has failed too often in a row in the given term, and has not recovered. */
    boolean hasFailedRepeatedly(Term term) {
        return failuresInTerm.hasReachedLimit()
                && latestFailure.filter(it -> it.failure().term().equals(term)).isPresent()
                && !hasRecovered();
    }

    public boolean isHealthy() {
        return health.isEmpty() || failedChecks < health.get().failureThreshold();
    }

    public boolean checksProgram() {
        return health.isPresent() && health.get().checksProgram();
    }

    /** Returns whether a health check from the given run counts. For a program, that run must still be active. */
    public boolean acceptsCheck(long runNumber) {
        return !checksProgram() || (runNumber == run.number() && run.reported().isActive());
    }

    public boolean needsRestart() {
        return run.reported().isActive() && run.verdict() == WorkRun.Verdict.UNHEALTHY_WITHOUT_STANDBY;
    }

    boolean awaitsHandover() {
        boolean causedByThisRun = failedTerm.isPresent() && failedTerm.get().run() == run.number();
        return causedByThisRun
                && (run.verdict() == WorkRun.Verdict.ENDING || run.verdict() == WorkRun.Verdict.UNHEALTHY);
    }

    public boolean acceptsRequests(Term term) {
        return run.term().equals(term) && run.acceptsTraffic();
    }

    /**
     * The delivery target may be a different service than the work, so deliveries normally pause only while the work is
     * stopping. If the work is a program with a health check, they also wait until it accepts traffic.
     */
    public boolean acceptsDeliveries() {
        // An application that is shutting down may have closed its port, so attempts would only delay the signals.
        boolean closing = run.state() == WorkState.OVERDUE && run.verdict() == WorkRun.Verdict.CLOSING;
        return checksProgram() ? run.acceptsTraffic() : run.state() != WorkState.STOPPING && !closing;
    }

    /**
     * A failure, together with the facts about its run.
     *
     * @param number the {@code failureCount} including this failure
     * @param quick whether the work failed within {@link WorkFailure#STABLE_RUN_TIME} of its start
     * @param readyFor how long the work had been ready
     */
    public record FailedRun(long number, WorkFailure failure, boolean quick, Duration readyFor) {

        /** Returns the value to store for {@code readyFor}. The status ignores failures that are stored without one. */
        public Optional<Duration> storedReadyFor() {
            return mayBeIntentionalStop() ? Optional.empty() : Optional.of(readyFor);
        }

        /** CLOSED comes from an older client, which cannot announce a stop. After a long run, it may be intended. */
        private boolean mayBeIntentionalStop() {
            return failure.cause() == WorkFailure.Cause.CLOSED && !quick;
        }
    }
}
