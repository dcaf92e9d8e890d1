package io.incumbent.election.status;

import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.StringJoiner;

/** Adds the problems of a job to the summary of its group. */
record JobProblems(JobStatus job, Evidence evidence) {

    Summary amend(Summary summary) {
        var amended = withFailures(summary);
        // A group without a leader already names its blocker. An idle group's blocker would stop the next run.
        if (summary.state() != State.IDLE || evidence.claimBlocker().isEmpty()) {
            return amended;
        }
        var blocker = LockHolder.diagnosis(evidence.claimBlocker().get());
        return amended.withReasonSuffix(" " + blocker.problem()).withAction(blocker.fix());
    }

    /** An outage keeps its title and its action, because it is more urgent. */
    private Summary withFailures(Summary summary) {
        if (!job.failed() && !job.overdue()) {
            return summary;
        }
        boolean idle = summary.state() == State.IDLE;
        var reason = explain(summary.reason(), idle);
        return switch (summary.state()) {
            case DEGRADED, NO_LEADER, UNKNOWN ->
                new Summary(summary.state(), summary.title(), reason, summary.action(), summary.runbook());
            case IDLE, HEALTHY, NO_STANDBY, PAUSED ->
                new Summary(
                                idle ? State.IDLE : State.DEGRADED,
                                "%s (%s)".formatted(summary.title(), job.failed() ? "last run failed" : "job overdue"),
                                reason)
                        .withAction(action(idle))
                        .withRunbook(job.failed() ? "IncumbentJobFailed" : "IncumbentJobOverdue");
        };
    }

    /** The problems come first. The reason of an idle group already describes its last run. */
    private String explain(String reason, boolean idle) {
        var sentences = new StringJoiner(" ");
        if (missedLastRun()) {
            sentences.add(evidence.job()
                    .flatMap(JobRecord::missedCause)
                    .or(() -> evidence.claimBlocker().map(_ -> "the election was blocked"))
                    .map(cause -> "The job could not start, because " + cause + ".")
                    .orElse("The job could not start before its deadline, for example because Redis was unreachable."));
        }
        if (job.overdue()) {
            sentences.add(overdueSentence());
        }
        if (!idle) {
            failedRun().ifPresent(run -> sentences.add(Jobs.lastRunSentence("The job's", run)));
        }
        return sentences.add(reason).toString();
    }

    private String overdueSentence() {
        var interval = job.expectEveryMillis();
        if (interval != null) {
            return "The job should succeed every %s, and is overdue."
                    .formatted(DurationText.of(Duration.ofMillis(interval)));
        }
        return job.expectCron() != null
                ? "The job should succeed on the schedule '%s', and is overdue.".formatted(job.expectCron())
                : "The job is still running, and at least three later runs have been skipped.";
    }

    private String action(boolean idle) {
        if (missedLastRun()) {
            return "Check the output of 'incumbent run' for the cause, and then run the job again.";
        }
        var ifOverdue = idle
                ? "Check that the scheduler still starts the job, and check the output of 'incumbent run'."
                : "Check why the leader has not finished. No other run can start until it does.";
        return failedRun()
                .map(run -> "Check the job's output on %s.".formatted(run.hostname()))
                .orElse(ifOverdue);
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
