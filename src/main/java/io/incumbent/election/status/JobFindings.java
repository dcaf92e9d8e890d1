package io.incumbent.election.status;

import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Reports a job that has failed, is overdue or cannot start.
 *
 * @param idle whether the group is between two runs
 */
record JobFindings(JobStatus job, Evidence evidence, boolean idle) {

    List<Finding> findings() {
        var findings = new ArrayList<Finding>();
        // A group without a leader already names its blocker. An idle group's blocker would stop the next run.
        if (idle && evidence.claimBlocker().isPresent()) {
            var blocker = LockHolder.diagnosis(evidence.claimBlocker().get());
            findings.add(Finding.of(blocker.problem()).withAction(blocker.fix()));
        }
        if (job.failed()) {
            findings.add(finding(Problem.JOB_FAILED, "last run failed", failureSentence())
                    .withRunbook("IncumbentJobFailed"));
        }
        if (job.overdue()) {
            findings.add(finding(Problem.JOB_OVERDUE, "job overdue", overdueSentence())
                    .withRunbook("IncumbentJobOverdue"));
        }
        return findings;
    }

    private Finding finding(Problem problem, String label, String reason) {
        return Finding.degraded(problem, label, reason)
                .withState(idle ? State.IDLE : State.DEGRADED)
                .withAction(action());
    }

    /** Describes the failure. An idle group's last run is left out, because {@link JobActivity#idle} describes it. */
    private String failureSentence() {
        var sentences = new StringJoiner(" ");
        if (missedLastRun()) {
            sentences.add(evidence.job()
                    .flatMap(JobRecord::missedCause)
                    .or(() -> evidence.claimBlocker().map(_ -> "the election was blocked"))
                    .map(cause -> "The job could not start, because " + cause + ".")
                    .orElse("The job could not start before its deadline, for example because Redis was unreachable."));
        }
        if (!idle) {
            failedRun().ifPresent(run -> sentences.add(JobActivity.lastRunSentence("The job's", run)));
        }
        return sentences.toString();
    }

    private String overdueSentence() {
        var interval = job.expectEveryMillis();
        if (interval != null) {
            return "The job should succeed every %s, and is overdue."
                    .formatted(DurationText.of(Duration.ofMillis(interval)));
        }
        return job.expectCron() != null
                ? "The job should succeed on the schedule '%s', and is overdue.".formatted(job.expectCron())
                : "The job is still running without --timeout, and at least three later runs have been skipped.";
    }

    private String action() {
        if (missedLastRun()) {
            return "Check the output of 'incumbent run' for the cause, and then run the job again.";
        }
        var ifOverdue = idle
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
