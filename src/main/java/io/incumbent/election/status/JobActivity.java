package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/** Reports whether the {@code incumbent run --once} job of a group is running, between runs, failed or overdue. */
record JobActivity(Evidence evidence, Optional<Leader> leader) {

    /** Returns whether the leader holds its term for a run of the job. */
    boolean isRunning() {
        return leader.isPresent()
                && evidence.runs().stream()
                        .anyMatch(run -> run.term() == leader.get().term());
    }

    /** Returns whether the group has no leader only because its job is between runs. */
    boolean isIdle() {
        var term = evidence.snapshot().flatMap(GroupSnapshot::term);
        if (leader.isPresent() || evidence.runs().isEmpty() || term.isEmpty()) {
            return false;
        }
        var latest = term.get();
        // The history was read after the snapshot, so the gap that follows this term counts even if it has since ended.
        boolean hasIdleGap = evidence.history().stream().anyMatch(gap -> gap.idle() && gap.term() == latest.term());
        return hasIdleGap && !needsLeader(latest, evidence.snapshot().orElseThrow(), evidence.local());
    }

    /** Returns the job's status, or empty if there is no job. Old runs do not count: a group can be repurposed. */
    Optional<JobStatus> status() {
        if (evidence.job().isEmpty() && !isIdle() && !isRunning()) {
            return Optional.empty();
        }
        var job = evidence.job().orElse(JobRecord.EMPTY);
        return evidence.snapshot().map(snapshot -> JobStatus.of(job, evidence.runs(), snapshot.now()));
    }

    /** Returns whether an instance is failing to become or remain the leader, which is an outage even for a job. */
    static boolean needsLeader(TermRow term, GroupSnapshot snapshot, Optional<LeadershipState> local) {
        var roles = new Roles(snapshot, local);
        return Blocker.current(Optional.of(term), local).isPresent()
                || snapshot.instances().stream().anyMatch(row -> switch (roles.roleOf(row)) {
                    case SUSPENDED -> true;
                    case LEADER, STOPPED, NO_HEARTBEAT, INELIGIBLE -> false;
                    case STANDBY,
                            STORE_ERROR,
                            CORDONED,
                            COOLDOWN,
                            ADOPTING,
                            DETACHED,
                            NO_WORK,
                            PROGRAM_MISSING,
                            UNHEALTHY,
                            BACKOFF -> hasWaitedTooLong(row, term);
                });
    }

    /** Every invocation of a job waits briefly for its election, so only a wait longer than a failover counts. */
    private static boolean hasWaitedTooLong(InstanceRow row, TermRow term) {
        var termEnd = term.releasedAt().orElse(Roles.expiry(term));
        var waitingSince = Collections.max(List.of(row.startedAt(), termEnd));
        var failover = row.ttl().orElse(Duration.ZERO).plus(Timing.TAKEOVER_ALLOWANCE);
        return row.lastHeartbeat().isAfter(waitingSince.plus(failover));
    }

    static Finding running(Leader leader) {
        return Finding.of("%s holds term %d for a run of the job. A job needs no standby."
                .formatted(leader.name(), leader.term()));
    }

    static Finding idle(JobRun last, boolean paused) {
        var pause = paused ? " Automatic failover is paused, but that does not prevent the next run." : "";
        return Finding.of("The job is not running. " + lastRunSentence("Its", last) + pause)
                .withState(State.IDLE);
    }

    private static String lastRunSentence(String owner, JobRun run) {
        return "%s last run, on %s, %s.".formatted(owner, run.hostname(), describeResult(run));
    }

    private static String describeResult(JobRun run) {
        return switch (run.outcome()) {
            case "exited" ->
                "exited with code " + run.exitCode()
                        + (run.leftoversKilled() ? ", and its remaining processes were killed" : "");
            case JobRun.RUNNING -> "exited with code %d and is being retried".formatted(run.exitCode());
            case "timed_out" -> "timed out";
            case "interrupted" -> "was interrupted";
            case JobRun.UNKNOWN -> "has an unknown outcome, because its term ended before a result was recorded";
            default -> "ended (" + run.outcome().replace('_', ' ') + ")";
        };
    }

    /** Reports a job that has failed, is overdue or cannot start. */
    List<Finding> findings() {
        var job = status().orElse(null);
        if (job == null) {
            return List.of();
        }
        var findings = new ArrayList<Finding>();
        // Other findings mention a PostgreSQL backend that blocks the election only as the cause of an outage. An idle
        // group has no outage, but the backend would also block the job's next run.
        if (isIdle() && evidence.claimBlocker().isPresent()) {
            var blocker = LockHolder.diagnosis(evidence.claimBlocker().get());
            findings.add(Finding.of(blocker.problem()).withAction(blocker.fix()));
        }
        if (job.failed()) {
            findings.add(finding(job, Problem.JOB_FAILED, "last run failed", failureSentence())
                    .withRunbook("IncumbentJobFailed"));
        }
        if (job.overdue()) {
            findings.add(finding(job, Problem.JOB_OVERDUE, "job overdue", overdueSentence(job))
                    .withRunbook("IncumbentJobOverdue"));
        }
        return List.copyOf(findings);
    }

    private Finding finding(JobStatus job, Problem problem, String label, String reason) {
        return Finding.degraded(problem, label, reason)
                .withState(isIdle() ? State.IDLE : State.DEGRADED)
                .withAction(action(job));
    }

    /** Describes the failure. For an idle group, it omits the last run, which the {@link #idle} finding describes. */
    private String failureSentence() {
        var sentences = new StringJoiner(" ");
        if (missedLastRun()) {
            sentences.add(evidence.job()
                    .flatMap(JobRecord::missedCause)
                    .or(() -> evidence.claimBlocker().map(_ -> "the election was blocked"))
                    .map(cause -> "The job could not start, because " + cause + ".")
                    .orElse("The job could not start before its deadline, for example because Redis was unreachable."));
        }
        if (!isIdle()) {
            failedRun().ifPresent(run -> sentences.add(lastRunSentence("The job's", run)));
        }
        return sentences.toString();
    }

    private static String overdueSentence(JobStatus job) {
        var interval = job.expectEveryMillis();
        if (interval != null) {
            return "The job should succeed every %s, and is overdue."
                    .formatted(DurationText.of(Duration.ofMillis(interval)));
        }
        return job.expectCron() != null
                ? "The job should succeed on the schedule '%s', and is overdue.".formatted(job.expectCron())
                : "The job is still running without --timeout, and at least three later runs have been skipped.";
    }

    private String action(JobStatus job) {
        if (missedLastRun()) {
            return "Check the output of 'incumbent run' for the cause, and then run the job again.";
        }
        var ifOverdue = isIdle()
                ? "Check that the scheduler still starts the job, and check the output of 'incumbent run'."
                : "Check why the leader has not finished. No other run can start until it does.";
        var action = failedRun()
                .map(run -> "Check the job's output on %s.".formatted(run.hostname()))
                .orElse(ifOverdue);
        boolean isOverdueWithoutSchedule = job.overdue() && job.expectEveryMillis() == null && job.expectCron() == null;
        return isOverdueWithoutSchedule
                ? action + " If the job may run this long, set --timeout to its longest normal run."
                : action;
    }

    private boolean missedLastRun() {
        return evidence.job()
                .filter(stored -> stored.missedLastRun(evidence.runs()))
                .isPresent();
    }

    private Optional<JobRun> failedRun() {
        return JobRun.lastWithResult(evidence.runs()).filter(run -> !run.succeeded());
    }
}
