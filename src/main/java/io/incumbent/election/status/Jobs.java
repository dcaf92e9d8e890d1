package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Evaluates a group that runs an {@code incumbent run --once} job, and therefore has no leader between runs. */
final class Jobs {

    private Jobs() {}

    /**
     * Returns whether an instance is failing to become or remain the leader. That is an outage even if the
     * latest term belonged to a job.
     */
    static boolean needsLeader(TermRow term, GroupSnapshot snapshot, Optional<LeadershipState> local) {
        var roles = new Roles(snapshot, local);
        return Blocker.current(Optional.of(term), local).isPresent()
                || snapshot.instances().stream().anyMatch(row -> switch (roles.roleOf(row)) {
                    case SUSPENDED -> true;
                    case LEADER, STOPPED, NO_HEARTBEAT, INELIGIBLE -> false;
                    case STANDBY, CORDONED, COOLDOWN, DETACHED, UNHEALTHY, BACKOFF -> hasWaitedTooLong(row, term);
                });
    }

    /** Every invocation of a job waits briefly for its election, so only a wait longer than a failover counts. */
    private static boolean hasWaitedTooLong(InstanceRow row, TermRow term) {
        var termEnd = term.releasedAt().orElse(Roles.expiry(term));
        var waitingSince = Collections.max(List.of(row.startedAt(), termEnd));
        var failover = row.ttl().orElse(Duration.ZERO).plus(Timing.TAKEOVER_ALLOWANCE);
        return row.lastHeartbeat().isAfter(waitingSince.plus(failover));
    }

    static Summary running(Leader leader) {
        return new Summary(
                State.HEALTHY,
                "Leader: %s (job running)".formatted(leader.name()),
                "%s holds term %d for a run of the job. A job needs no standby."
                        .formatted(leader.name(), leader.term()));
    }

    static Summary idle(JobRun last, boolean paused) {
        var pause = paused ? " Automatic failover is paused, but that does not prevent the next run." : "";
        return new Summary(State.IDLE, "Idle", "The job is not running." + lastRunSentence("Its", last) + pause);
    }

    /** Adds a failure or a missed interval to a summary. An outage keeps its own action, because it is more urgent. */
    static Summary withProblems(Summary summary, JobStatus job, List<JobRun> runs) {
        if (!job.failed() && !job.overdue()) {
            return summary;
        }
        var failure = JobRun.lastEnded(runs).filter(_ -> job.failed());
        boolean idle = summary.state() == State.IDLE;
        var explained = summary.withReasonSuffix(failure.filter(_ -> !idle)
                        .map(run -> lastRunSentence("The job's", run))
                        .orElse("")
                + overdueSentence(job));
        var overdueAction = idle
                ? "Check that the scheduler still starts the job, and check the output of 'incumbent run'."
                : "Check why the leader has not finished. No other run can start until it does.";
        return switch (summary.state()) {
            case DEGRADED, NO_LEADER, UNKNOWN -> explained;
            case IDLE, HEALTHY, NO_STANDBY, PAUSED ->
                new Summary(
                                idle ? State.IDLE : State.DEGRADED,
                                "%s (%s)".formatted(summary.title(), job.failed() ? "last run failed" : "job overdue"),
                                explained.reason())
                        .withAction(failure.map(run -> "Check the job's output on %s.".formatted(run.hostname()))
                                .orElse(overdueAction))
                        .withRunbook(job.failed() ? "IncumbentJobFailed" : "IncumbentJobOverdue");
        };
    }

    private static String overdueSentence(JobStatus job) {
        var interval = job.expectEveryMillis();
        return job.overdue() && interval != null
                ? " The job should succeed every %s, and is overdue."
                        .formatted(DurationText.of(Duration.ofMillis(interval)))
                : "";
    }

    private static String lastRunSentence(String owner, JobRun run) {
        return " %s last run, on %s, %s.".formatted(owner, run.hostname(), describeResult(run));
    }

    private static String describeResult(JobRun run) {
        return switch (run.outcome()) {
            case "exited" -> "exited with code " + run.exitCode();
            case "timed_out" -> "timed out";
            case "interrupted" -> "was interrupted";
            case JobRun.UNKNOWN -> "has an unknown outcome, because its term ended before a result was recorded";
            default -> "ended (" + run.outcome().replace('_', ' ') + ")";
        };
    }
}
