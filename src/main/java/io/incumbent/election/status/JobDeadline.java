package io.incumbent.election.status;

import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.platform.time.ScheduledTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Computes when a job becomes overdue.
 *
 * @param runs the most recent runs, newest first
 */
public record JobDeadline(JobRecord job, List<JobRun> runs) {

    /** A run that has not ended. */
    public record ActiveRun(Instant startedAt, Optional<Duration> timeout) {}

    /** Even a punctual job starts a little late, so its grace period is a tenth of the time between two runs. */
    private static final int GRACE_DIVISOR = 10;

    private static final Duration MIN_CRON_GRACE = Duration.ofMinutes(1);
    private static final Duration MAX_CRON_GRACE = Duration.ofHours(1);

    Optional<Instant> lastSuccess() {
        return latest(job.succeededAt(), successfulRun().map(JobRun::endedAt));
    }

    Optional<Instant> overdueAt() {
        if (job.expectEvery().isEmpty()) {
            return blockedSince();
        }
        return latest(lastSuccess(), job.expectedSince())
                .map(since -> switch (job.expectEvery().get()) {
                    case Recurrence.Interval(var length) -> intervalDeadline(length, since);
                    case Recurrence.Cron cron -> cronDeadline(cron, since);
                });
    }

    private Instant intervalDeadline(Duration interval, Instant since) {
        var due = since.plus(interval).plus(interval.dividedBy(GRACE_DIVISOR));
        return postpone(due, activeRun(), /* limitWithoutTimeout= */ due);
    }

    private Instant cronDeadline(Recurrence.Cron cron, Instant since) {
        // If a host's clock is ahead of the database's, its run can end before the scheduled time that it belongs to.
        var coveredUntil = successfulRun()
                .map(run -> ScheduledTime.covering(run.startedAt(), cron).at());
        return ofSchedule(cron, coveredUntil.filter(since::isBefore).orElse(since), activeRun());
    }

    /** Returns when a job is overdue if it does not succeed for its first scheduled time after {@code since}. */
    public static Instant ofSchedule(Recurrence.Cron cron, Instant since, Optional<ActiveRun> active) {
        var scheduled = cron.next(since);
        var following = cron.next(scheduled);
        long grace = Math.clamp(
                Duration.between(scheduled, following).toSeconds() / GRACE_DIVISOR,
                MIN_CRON_GRACE.toSeconds(),
                MAX_CRON_GRACE.toSeconds());
        return postpone(scheduled.plusSeconds(grace), active, /* limitWithoutTimeout= */ following);
    }

    /** A run that started by the due time has until its timeout to succeed, or until the given limit if it has none. */
    private static Instant postpone(Instant due, Optional<ActiveRun> active, Instant limitWithoutTimeout) {
        var run = active.orElse(null);
        if (run == null || run.startedAt().isAfter(due)) {
            return due;
        }
        var limit = run.timeout().map(run.startedAt()::plus).orElse(limitWithoutTimeout);
        return ComparableUtils.max(limit, due);
    }

    /** Without a schedule or a timeout, a job is overdue once its current run has caused several skipped runs. */
    private Optional<Instant> blockedSince() {
        var run = currentRun().orElse(null);
        if (run == null || run.timeout().isPresent()) {
            return Optional.empty();
        }
        return job.blocked().filter(blocked -> blocked.term() == run.term()).map(JobRecord.Blocked::since);
    }

    private Optional<ActiveRun> activeRun() {
        return currentRun().map(run -> new ActiveRun(run.startedAt(), run.timeout()));
    }

    private Optional<JobRun> currentRun() {
        return runs.stream().filter(run -> run.outcome().equals(JobRun.RUNNING)).findFirst();
    }

    private Optional<JobRun> successfulRun() {
        return runs.stream().filter(JobRun::succeeded).findFirst();
    }

    private static Optional<Instant> latest(Optional<Instant> first, Optional<Instant> second) {
        return Stream.concat(first.stream(), second.stream()).max(Comparator.naturalOrder());
    }
}
