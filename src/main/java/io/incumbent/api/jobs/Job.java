package io.incumbent.api.jobs;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.election.status.JobDeadline;
import io.incumbent.election.status.JobDeadline.ActiveRun;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.schedule.CronSchedule;
import io.incumbent.schedule.query.ResultCode;
import io.incumbent.schedule.query.Run;
import io.incumbent.schedule.query.StoredJob;
import io.incumbent.schedule.query.StoredJob.Suspension;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A crontab job and its state. The fields are documented in META-INF/openapi.yaml. A suspended job is neither failed
 * nor overdue.
 *
 * @param nextRunAt the next scheduled time that will not be skipped because of a suspension
 * @param lastExitCode the exit code of the last run that has ended, for the metrics
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.ALWAYS)
public record Job(
        String group,
        String name,
        String schedule,
        @Nullable Instant nextRunAt,
        @Nullable Long timeoutMillis,
        @Nullable Suspension suspension,
        @Nullable Instant lastSuccessAt,
        @Nullable Instant overdueAt,
        boolean failed,
        boolean overdue,
        @Nullable Run lastRun,
        @JsonIgnore Optional<Integer> lastExitCode) {

    /** Evaluates the jobs. Each distinct expression is parsed once. */
    static List<Job> allOf(List<StoredJob> stored) {
        var schedules = new HashMap<String, Optional<CronSchedule>>();
        return stored.stream()
                .map(job -> of(job, schedules.computeIfAbsent(job.expression(), CronSchedule::ofStored)))
                .toList();
    }

    static Job of(StoredJob job) {
        return of(job, CronSchedule.ofStored(job.expression()));
    }

    private static Job of(StoredJob job, Optional<CronSchedule> schedule) {
        boolean monitored = job.suspension().isEmpty();
        var activeFrom = monitored ? Optional.of(job.now()) : job.suspension().map(Suspension::until);
        var overdueAt = monitored ? schedule.flatMap(times -> overdueAt(job, times)) : Optional.<Instant>empty();
        return new Job(
                job.group(),
                job.name(),
                job.expression(),
                schedule.flatMap(times -> activeFrom.map(times::next)).orElse(null),
                job.timeout().map(Duration::toMillis).orElse(null),
                job.suspension().orElse(null),
                job.succeededAt().orElse(null),
                overdueAt.orElse(null),
                monitored && job.failed(),
                overdueAt.filter(job.now()::isAfter).isPresent(),
                job.lastRun().orElse(null),
                job.lastExitCode());
    }

    private static Optional<Instant> overdueAt(StoredJob job, CronSchedule schedule) {
        var cron = new Recurrence.Cron(schedule.expression(), schedule.times());
        var active = job.lastRun()
                .filter(run -> run.hasResult(ResultCode.RUNNING))
                .map(Run::startedAt)
                .map(start -> new ActiveRun(start, job.timeout()));
        return Stream.concat(job.expectedSince().stream(), job.succeededAt().stream())
                .max(Comparator.naturalOrder())
                .map(since -> JobDeadline.ofSchedule(cron, since, active));
    }

    boolean needsAttention() {
        return failed || overdue;
    }
}
