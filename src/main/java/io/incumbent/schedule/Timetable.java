package io.incumbent.schedule;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.schedule.Plan.Decision;
import io.incumbent.schedule.Plan.Verdict;
import io.incumbent.schedule.Progress.DueRun;
import io.incumbent.schedule.Task.CatchUp;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Decides which due runs of a task start, and which are missed or skipped. It uses no I/O and no clock.
 *
 * @param loadedAt when this instance loaded the task
 * @param electedAt the start of the current term
 */
record Timetable(Task task, Instant loadedAt, Instant electedAt, Instant now) {

    /** After an outage, only this many of a task's latest scheduled times are recorded. */
    static final int MAX_BACKLOG = 1000;

    static final Duration MANUAL_DEADLINE = Duration.ofMinutes(5);

    /** @param stored empty for a new task, which has no runs from before now */
    Plan plan(Optional<Progress> stored) {
        if (stored.isEmpty()) {
            return new Plan(task, List.of(), now, /* isComplete= */ true);
        }
        var progress = stored.get();
        boolean rescheduled = !progress.schedule().equals(task.schedule().text());
        var times = dueTimes(progress, rescheduled);

        var due = new TreeMap<Instant, DueRun>();
        var replaced = rescheduled ? CronSchedule.ofStored(progress.schedule()) : Optional.<CronSchedule>empty();
        replaced.map(old -> old.latest(MAX_BACKLOG, progress.firedUntil(), now))
                .orElse(List.of())
                .forEach(time -> due.put(time, new DueRun(time, /* manual= */ false)));
        times.forEach(time -> due.put(time, new DueRun(time, /* manual= */ false)));
        progress.pending().forEach(run -> due.put(run.dueAt(), run));
        var current = Set.copyOf(times);
        Predicate<DueRun> isObsolete = run -> rescheduled && !current.contains(run.dueAt());
        var latest = due.values().stream()
                .filter(run -> !run.manual() && !isObsolete.test(run))
                .reduce((_, later) -> later);
        var decisions = due.values().stream()
                .map(run -> decide(run, progress, isObsolete.test(run), latest.equals(Optional.of(run))))
                .toList();

        // A time in the future was written while the clock was wrong.
        boolean startsOver = rescheduled || progress.firedUntil().isAfter(now);
        var handledUntil = times.isEmpty() ? progress.firedUntil() : times.getLast();
        return new Plan(task, decisions, startsOver ? now : handledUntil, /* isComplete= */ true);
    }

    /** A job's new schedule applies from when this instance loaded it. A changed signal schedule starts now. */
    private List<Instant> dueTimes(Progress progress, boolean rescheduled) {
        if (!rescheduled) {
            return task.schedule().latest(MAX_BACKLOG, progress.firedUntil(), now);
        }
        boolean isJob = !task.definition().isEmpty();
        return task.schedule()
                .latest(MAX_BACKLOG, isJob ? ComparableUtils.max(progress.firedUntil(), loadedAt) : now, now);
    }

    private Decision decide(DueRun run, Progress progress, boolean isObsolete, boolean isLatest) {
        boolean redefined = !progress.definition().equals(task.definition()) && !loadedAt.isBefore(run.dueAt());
        var missed = whyMissed(run, isObsolete || redefined, isLatest);
        // A suspension keeps an earlier run from starting late, but does not hide that it was missed.
        boolean suspended = progress.isSuspendedAt(run.dueAt()) || (missed.isEmpty() && progress.isSuspendedAt(now));
        if (suspended && !run.manual()) {
            var reason = progress.suspendedReason().map(" (%s)"::formatted).orElse("");
            return new Decision(run, Verdict.SKIPPED, "the job was suspended" + reason);
        }
        return missed.map(cause -> new Decision(run, Verdict.MISSED, cause))
                .orElseGet(() -> new Decision(run, Verdict.START, ""));
    }

    private Optional<String> whyMissed(DueRun run, boolean changed, boolean isLatest) {
        return switch (task.catchUp()) {
            case CatchUp.Never _ -> Optional.of("the leader's crontab does not have this job");
            case CatchUp _ when run.manual() -> ifLate(run, MANUAL_DEADLINE);
            case CatchUp _ when changed -> Optional.of("its definition was changed before a leader could start it");
            case CatchUp.All _ -> Optional.empty();
            case CatchUp _ when !isLatest -> Optional.of("no leader could start it before the next run was due");
            case CatchUp.Latest(var deadline) -> ifLate(run, deadline);
            case CatchUp.WithinTerm _ ->
                run.dueAt().isAfter(electedAt) ? Optional.empty() : Optional.of("there was no leader");
        };
    }

    private Optional<String> ifLate(DueRun run, Duration deadline) {
        return Duration.between(run.dueAt(), now).compareTo(deadline) > 0
                ? Optional.of("no leader could start it within its deadline of " + DurationText.of(deadline))
                : Optional.empty();
    }
}
