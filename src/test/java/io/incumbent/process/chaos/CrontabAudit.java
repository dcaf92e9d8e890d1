package io.incumbent.process.chaos;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares the records of {@code incumbent cron} with the schedules, and with what the jobs themselves have logged. */
final class CrontabAudit {

    private static final Set<String> STARTED = Set.of("running", "succeeded", "failed", "timed_out", "interrupted");

    record Key(String job, Instant dueAt) {

        @Override
        public String toString() {
            return job + "@" + dueAt;
        }
    }

    /** A row of {@code job_runs}. The term is zero if the run has not started. */
    record Run(Key key, String result, String detail, long term, Optional<Instant> endedAt) {}

    enum Event {
        START,
        /** A process of another run of the same job still existed. */
        JOB_OVERLAP,
        /** A process of any job from an earlier term still existed. */
        TERM_OVERLAP,
        END
    }

    /** A line of the jobs' own log. */
    record Entry(Event event, Key key, long term) {

        static Entry parse(String line) {
            var fields = line.split(" ", -1);
            return new Entry(
                    Event.valueOf(fields[0]), new Key(fields[1], Instant.parse(fields[2])), Long.parseLong(fields[3]));
        }
    }

    /** A step-down or shutdown that was not forced, and that ended the term. */
    record PlannedChange(long term, Instant requestedAt) {

        boolean hasInterrupted(Run run) {
            return run.term() == term && !run.endedAt().orElse(Instant.MAX).isBefore(requestedAt);
        }
    }

    private final List<Run> runs;
    private final Map<Key, List<Run>> runsByKey;
    private final Map<Key, List<Entry>> entriesByKey;
    private final List<PlannedChange> changes;
    private final List<String> violations = new ArrayList<>();

    /**
     * @param loadedAt when the jobs were loaded
     * @param until the last time that must have a record
     */
    CrontabAudit(
            List<CrontabJob> jobs,
            Instant loadedAt,
            Instant until,
            List<Run> runs,
            List<Entry> log,
            List<PlannedChange> changes) {
        this.runs = runs;
        this.runsByKey = runs.stream().collect(groupingBy(Run::key));
        this.entriesByKey = log.stream().collect(groupingBy(Entry::key));
        this.changes = changes;
        for (var job : jobs) {
            checkSchedule(job, loadedAt, until);
            runs.stream().filter(run -> run.key().job().equals(job.name())).forEach(run -> checkRun(job, run));
        }
        log.forEach(this::checkEntry);
    }

    private void checkSchedule(CrontabJob job, Instant loadedAt, Instant until) {
        var first = loadedAt.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        Stream.iterate(first, time -> !time.isAfter(until), time -> time.plusSeconds(1))
                .filter(job::isDueAt)
                .map(time -> new Key(job.name(), time))
                .forEach(key -> require(runsOf(key).size() == 1, runsOf(key).size() + " records", key));
    }

    private void checkRun(CrontabJob job, Run run) {
        require(job.isDueAt(run.key().dueAt()), "record of a time that is not scheduled", run);
        switch (run.result()) {
            case "pending", "running" -> require(false, "run without a result", run);
            case "interrupted" -> {
                require(!run.detail().isBlank(), "interrupted without a cause", run);
                require(
                        changes.stream().noneMatch(change -> change.hasInterrupted(run)),
                        "interrupted by a planned change",
                        run);
            }
            // No fault lasts until the next run is due.
            case "missed" -> require(job.hasShortDeadline(), "missed within its deadline", run);
            case "skipped" -> {
                var previous = new Key(job.name(), run.key().dueAt().minus(CrontabJob.PERIOD));
                require(
                        job.kind() == CrontabJob.Kind.LONG && count(Event.START, previous) > 0,
                        "skipped without a running predecessor",
                        run);
            }
            // A busy machine can use up the timeout before the job has logged anything.
            case "timed_out" -> require(run.result().equals(job.kind().result), "wrong result", run);
            default -> {
                require(run.result().equals(job.kind().result), "wrong result", run);
                require(count(Event.END, run.key()) > 0, "recorded as finished, but did not finish", run);
            }
        }
    }

    private void checkEntry(Entry entry) {
        switch (entry.event()) {
            case START -> {
                require(count(Event.START, entry.key()) == 1, "started more than once", entry.key());
                var records = runsOf(entry.key());
                require(
                        records.stream().anyMatch(run -> STARTED.contains(run.result()) && run.term() == entry.term()),
                        "start without a matching record",
                        entry + " " + records);
            }
            case JOB_OVERLAP -> require(false, "overlaps another run of its job", entry);
            case TERM_OVERLAP -> require(false, "overlaps a run of an earlier term", entry);
            case END -> {}
        }
    }

    private List<Run> runsOf(Key key) {
        return runsByKey.getOrDefault(key, List.of());
    }

    private long count(Event event, Key key) {
        return entriesByKey.getOrDefault(key, List.of()).stream()
                .filter(entry -> entry.event() == event)
                .count();
    }

    private void require(boolean condition, String violation, Object subject) {
        if (!condition) {
            violations.add(violation + ": " + subject);
        }
    }

    List<String> violations() {
        return violations.stream().distinct().toList();
    }

    /** Returns the number of runs with each result. */
    Map<String, Long> results() {
        return runs.stream().collect(groupingBy(Run::result, TreeMap::new, counting()));
    }

    /** Returns the number of interrupted runs that never logged a start. */
    long interruptedBeforeStart() {
        return runs.stream()
                .filter(run -> run.result().equals("interrupted") && count(Event.START, run.key()) == 0)
                .count();
    }
}
