package io.incumbent.election.status;

import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.platform.time.Recurrence;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a job is succeeding as often as it should. The fields are documented in META-INF/openapi.yaml. */
@RegisterForReflection
public record JobStatus(
        @Nullable Long expectEveryMillis,
        @Nullable String expectCron,
        @Nullable Instant lastSuccessAt,
        @Nullable Instant overdueAt,
        boolean failed,
        boolean overdue) {

    /** Evaluates a job and its most recent runs, newest first, at a time on the database clock. */
    static JobStatus of(JobRecord job, List<JobRun> runs, Instant now) {
        var deadline = new JobDeadline(job, runs);
        var overdueAt = deadline.overdueAt();
        var expected = job.expectEvery().orElse(null);
        boolean lastRunFailed =
                JobRun.lastWithResult(runs).filter(run -> !run.succeeded()).isPresent();
        return new JobStatus(
                expected instanceof Recurrence.Interval(var length) ? length.toMillis() : null,
                expected instanceof Recurrence.Cron cron ? cron.text() : null,
                deadline.lastSuccess().orElse(null),
                overdueAt.orElse(null),
                job.missedLastRun(runs) || lastRunFailed,
                overdueAt.filter(now::isAfter).isPresent());
    }
}
