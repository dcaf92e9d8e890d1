package io.incumbent.run.lifecycle;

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
 * Decides which invocations of a job belong to the same run.
 *
 * <p>Invocations within the {@linkplain #window window} of each other always do. Beyond it, the rules rely on
 * {@code --expect-every}, which may be a generous alert threshold instead of the real schedule. They therefore never
 * skip the host that started the last run, and a time that a pause has made uncertain counts in favor of starting.
 *
 * <p>A {@link Kubernetes} rule needs no such estimate, because the Job says which run its pod belongs to.
 */
public sealed interface DuplicateRule {

    /** Long enough for cron to be late on some hosts, but shorter than the minute or more between two cron runs. */
    Duration DEFAULT_WINDOW = Duration.ofSeconds(30);

    static DuplicateRule of(Recurrence expected) {
        return switch (expected) {
            case Recurrence.Interval(var length) -> new Interval(length);
            case Recurrence.Cron cron -> new Schedule(cron);
        };
    }

    default Duration window() {
        return DEFAULT_WINDOW;
    }

    /** Returns the time after which all runs are needed for a decision. */
    default Instant allRunsSince(InvocationTime time) {
        return time.earliest().minus(window());
    }

    /** Returns the time after which the last run is needed, even if it precedes {@link #allRunsSince}. */
    default Instant lastRunSince(InvocationTime time) {
        return allRunsSince(time);
    }

    /** Returns the time at which an invocation counts as having begun, which is also recorded for its run. */
    default InvocationTime effectiveTime(InvocationTime actual) {
        return actual;
    }

    /**
     * Returns the run that the invocation belongs to.
     *
     * @param runs the runs, newest first
     */
    default Optional<RecordedRun> findRun(JobInvocation invocation, List<RecordedRun> runs) {
        var time = effectiveTime(invocation.time());
        var unforced = runs.stream().filter(run -> !run.forced()).toList();
        return unforced.stream()
                .filter(run -> time.isWithin(window(), run.invoked()))
                .findFirst()
                .or(() -> findBeyondWindow(invocation, unforced));
    }

    /** @param runs the runs that were not forced, newest first */
    default Optional<RecordedRun> findBeyondWindow(JobInvocation invocation, List<RecordedRun> runs) {
        return Optional.empty();
    }

    /** Returns whether a person rather than a scheduler has probably started the invocation or its run. */
    default boolean isOffSchedule(InvocationTime time, RecordedRun run) {
        return false;
    }

    /** The rule of {@code --window}. */
    record Window(Duration window) implements DuplicateRule {}

    /** The rule of {@code --force}. */
    record Forced() implements DuplicateRule {

        @Override
        public Optional<RecordedRun> findRun(JobInvocation invocation, List<RecordedRun> runs) {
            return Optional.empty();
        }
    }

    /** The rules of {@code --kubernetes-job}. All pods that belong to a run report its result, on whichever host. */
    sealed interface Kubernetes extends DuplicateRule {

        /** How late a pod may start. This limits how long a run must stay in the history. */
        Duration MAX_DELAY = Duration.ofHours(24);

        /** How far the clock of the CronJob controller may be ahead of PostgreSQL's. */
        Duration MAX_LEAD = Duration.ofMinutes(10);
    }

    /** The rule for a Job that a CronJob has created. Each of its pods counts as having begun at the scheduled time. */
    record ScheduledJob(Instant scheduledAt, Duration window) implements Kubernetes {

        @Override
        public InvocationTime effectiveTime(InvocationTime actual) {
            return new InvocationTime(scheduledAt, scheduledAt);
        }

        @Override
        public Instant allRunsSince(InvocationTime time) {
            return scheduledAt.minus(window).minus(MAX_LEAD);
        }

        /** Returns whether other pods of the scheduled time would find a run that starts now. */
        boolean mayStart(InvocationTime time, Duration age) {
            return !time.earliest().plus(age).isBefore(scheduledAt.minus(MAX_LEAD))
                    && !time.latest().plus(age).isAfter(scheduledAt.plus(MAX_DELAY));
        }
    }

    /** The rule for a Job that was created by hand. Its run is forced, and has the Job's UID in its command digest. */
    record ManualJob() implements Kubernetes {

        @Override
        public Instant allRunsSince(InvocationTime time) {
            return time.earliest().minus(MAX_DELAY);
        }

        @Override
        public Optional<RecordedRun> findRun(JobInvocation invocation, List<RecordedRun> runs) {
            return runs.stream().filter(invocation::hasDigestOf).findFirst();
        }
    }

    /** The rule for a duration. Each host is skipped once per run, so a more frequent job continues to run. */
    record Interval(Duration length) implements DuplicateRule {

        private static final Duration MAX_DISTANCE = Duration.ofMinutes(10);

        /** A pod has a new name for every run. This still covers systemd timers, which differ by up to a minute. */
        private static final Duration MAX_DISTANCE_OF_NEW_HOST = Duration.ofSeconds(90);

        @Override
        public Duration window() {
            return ComparableUtils.min(DEFAULT_WINDOW, length.dividedBy(2));
        }

        @Override
        public Instant allRunsSince(InvocationTime time) {
            return time.earliest().minus(ComparableUtils.min(length.dividedBy(2), MAX_DISTANCE));
        }

        @Override
        public Optional<RecordedRun> findBeyondWindow(JobInvocation invocation, List<RecordedRun> runs) {
            boolean knownHost =
                    invocation.lastRunOfHost().isPresent() || runs.stream().anyMatch(invocation::isOnHostOf);
            var limit = ComparableUtils.min(length.dividedBy(2), knownHost ? MAX_DISTANCE : MAX_DISTANCE_OF_NEW_HOST);
            var candidates = neighbors(invocation.time(), runs)
                    .filter(run -> invocation.time().maxDistance(run.invoked()).compareTo(limit) <= 0)
                    .toList();
            return candidates.stream().anyMatch(invocation::hostHasHandled)
                    ? Optional.empty()
                    : candidates.stream().findFirst();
        }

        /** Returns the preceding run, and the following one, which exists if an outage delayed the invocation. */
        private static Stream<RecordedRun> neighbors(InvocationTime time, List<RecordedRun> runs) {
            var order = Comparator.comparing((RecordedRun run) -> run.invoked().latest());
            var before = runs.stream().filter(run -> run.invoked().latest().isBefore(time.latest()));
            var after = runs.stream().filter(run -> run.invoked().latest().isAfter(time.latest()));
            return Stream.concat(before.max(order).stream(), after.min(order).stream());
        }
    }

    /** The rule for a cron expression. An invocation is skipped if its scheduled time has a run. */
    record Schedule(Recurrence.Cron cron) implements DuplicateRule {

        /** If scheduled times are this close, a late host cannot be told from an early one. */
        private static final Duration AMBIGUOUS_GAP = Duration.ofMinutes(1);

        /** Hosts may spread their starts over a tenth of the time between runs, or over this time if it is longer. */
        private static final Duration USUAL_SPREAD = Duration.ofMinutes(10);

        @Override
        public Instant lastRunSince(InvocationTime time) {
            return scheduledTime(time).coversFrom();
        }

        @Override
        public Optional<RecordedRun> findBeyondWindow(JobInvocation invocation, List<RecordedRun> runs) {
            var scheduled = scheduledTime(invocation.time());
            if (runs.isEmpty()
                    || invocation.isOnHostOf(runs.getFirst())
                    || scheduled.shorterGap().compareTo(AMBIGUOUS_GAP) <= 0
                    || !invocation.time().isCoveredBy(scheduled)) {
                return Optional.empty();
            }
            return runs.stream()
                    .filter(run -> run.invoked().isCoveredBy(scheduled))
                    .findFirst();
        }

        @Override
        public boolean isOffSchedule(InvocationTime time, RecordedRun run) {
            if (time.isWithin(window(), run.invoked())) {
                return false;
            }
            var scheduled = scheduledTime(time);
            var spread =
                    ComparableUtils.max(USUAL_SPREAD, scheduled.shorterGap().dividedBy(10));
            boolean runWasEarly = run.invoked().latest().isBefore(scheduled.at().minus(window()));
            return runWasEarly || time.maxDistance(run.invoked()).compareTo(spread) > 0;
        }

        private ScheduledTime scheduledTime(InvocationTime time) {
            return ScheduledTime.covering(time.latest(), cron);
        }
    }
}
