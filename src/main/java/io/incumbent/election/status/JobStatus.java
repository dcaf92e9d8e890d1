package io.incumbent.election.status;

import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether a job is succeeding as often as it should. The fields are documented in META-INF/openapi.yaml. */
@RegisterForReflection
public record JobStatus(
        @Nullable Long expectEveryMillis,
        @Nullable Instant lastSuccessAt,
        @Nullable Instant overdueAt,
        boolean failed,
        boolean overdue) {

    /** Runs vary in duration, so even a punctual job often succeeds a little later than one interval after the last. */
    private static final int GRACE_PERCENT = 10;

    /**
     * Evaluates a job at a time on the database clock.
     *
     * @param runs the most recent runs, newest first
     */
    static JobStatus of(JobRecord job, List<JobRun> runs, Instant now) {
        var recentSuccess = runs.stream().filter(JobRun::succeeded).findFirst().map(JobRun::endedAt);
        var lastSuccess = latest(job.succeededAt(), recentSuccess);
        var overdueAt = job.expectEvery()
                .map(interval -> interval.multipliedBy(100 + GRACE_PERCENT).dividedBy(100))
                .flatMap(limit -> latest(lastSuccess, job.expectedSince()).map(since -> since.plus(limit)));
        return new JobStatus(
                job.expectEvery().map(Duration::toMillis).orElse(null),
                lastSuccess.orElse(null),
                overdueAt.orElse(null),
                job.missedLastRun(runs)
                        || JobRun.lastWithResult(runs)
                                .filter(run -> !run.succeeded())
                                .isPresent(),
                overdueAt.filter(now::isAfter).isPresent());
    }

    private static Optional<Instant> latest(Optional<Instant> first, Optional<Instant> second) {
        return Stream.concat(first.stream(), second.stream()).max(Comparator.naturalOrder());
    }
}
