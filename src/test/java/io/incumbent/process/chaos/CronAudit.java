package io.incumbent.process.chaos;

import io.incumbent.run.job.JobNotices;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks the invocations of one cron job: no tick starts the job twice, and no tick is skipped in silence.
 *
 * <p>An invocation begins with its {@code main} method, which can be long after its tick on a loaded machine. Incumbent
 * then rightly assigns it to another window. The audit therefore uses the invocation times that Incumbent recorded, but
 * first verifies them against its own observations.
 */
final class CronAudit {

    private static final int SKIPPED = 75;

    /** Allows for the adjustment of the wall clock against the monotonic clock. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(100);

    /** Incumbent rounds the recorded invocation times. */
    private static final Duration ROUNDING = Duration.ofMillis(1);

    /** The earliest and the latest time at which an invocation can have begun. */
    record Bounds(Instant earliest, Instant latest) {

        boolean isWithin(Duration distance, Bounds other) {
            return !other.latest.isBefore(earliest.minus(distance)) && !other.earliest.isAfter(latest.plus(distance));
        }
    }

    /**
     * What the test observed of one {@code incumbent run --once}.
     *
     * @param killed whether the test sent it SIGKILL, in which case its exit code reports nothing
     * @param starts the term of each start of the job, as written by the job
     * @param completed whether the job reached its last line
     */
    record Invocation(
            int tick,
            String host,
            Bounds began,
            int exitCode,
            boolean killed,
            String output,
            List<Long> starts,
            boolean completed) {

        boolean failed() {
            return !killed && exitCode != 0 && exitCode != SKIPPED;
        }

        /** Ignores the notice about the previous run, which does not explain the tick that prints it. */
        boolean printed() {
            return output.lines().anyMatch(line -> !line.isBlank() && !JobNotices.isUnknownOutcome(line));
        }
    }

    /** A run in {@code leadership_history}, read after all processes have exited. */
    record Run(long term, String host, Bounds invoked, boolean outcomeUnknown) {}

    /** How a tick ended. The first constant that applies is used. */
    enum Outcome {
        COMPLETED,
        EXIT_CODE,
        UNKNOWN_OUTCOME,
        PRINTED_LINE,
        /** The test killed every invocation before the job started, like a cron daemon that is down on all hosts. */
        NEVER_INVOKED,
        /** Invocations were so late that they share a window with another tick's run, which the audit also checks. */
        MERGED,
        SILENT
    }

    private final Duration window;
    private final List<Invocation> invocations;
    private final List<Run> runs;
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Integer> counts = new LinkedHashMap<>();

    CronAudit(Duration window, List<Invocation> invocations, List<Run> runs) {
        this.window = window;
        this.invocations = invocations;
        this.runs = runs;
        invocations.forEach(this::checkInvocation);
        checkWindows();
        invocations.stream()
                .collect(Collectors.groupingBy(Invocation::tick, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(this::checkTick);
    }

    List<String> violations() {
        return violations;
    }

    int ticks(Outcome outcome) {
        return counts.getOrDefault(outcome.name(), 0);
    }

    /** Returns how often a tick started the job again, because an invocation began after the window had closed. */
    int lateStarts() {
        return counts.getOrDefault("lateStarts", 0);
    }

    long quietSkips() {
        return invocations.stream()
                .filter(invocation -> invocation.exitCode() == SKIPPED && !invocation.printed())
                .count();
    }

    String summary() {
        var exitCodes = invocations.stream()
                .collect(Collectors.groupingBy(Invocation::exitCode, TreeMap::new, Collectors.counting()));
        return "ticks=%s runs=%d quietSkips=%d exitCodes=%s violations=%d"
                .formatted(counts, runs.size(), quietSkips(), exitCodes, violations.size());
    }

    private void checkInvocation(Invocation invocation) {
        if (invocation.starts().size() > 1) {
            violations.add("one invocation started the job twice: " + invocation);
        }
        if (invocation.exitCode() == 0 && !invocation.completed()) {
            violations.add("exit code 0 without a completed job: " + invocation);
        }
        for (long term : invocation.starts()) {
            if (runs.stream().noneMatch(run -> run.term() == term && canBeRecordedBy(run, invocation))) {
                violations.add("the job started without a matching record: " + invocation + " " + runOf(term));
            }
        }
    }

    /** Every start has a record, so this finds each duplicate, whichever tick its invocations belong to. */
    private void checkWindows() {
        for (var run : runs) {
            runs.stream()
                    .filter(other -> other.term() > run.term())
                    .filter(other -> other.invoked().isWithin(window.minus(ROUNDING), run.invoked()))
                    .forEach(other -> violations.add("two runs in one window: " + run + " " + other));
        }
    }

    private void checkTick(List<Invocation> tick) {
        var outcome = outcomeOf(tick);
        counts.merge(outcome.name(), 1, Integer::sum);
        if (outcome == Outcome.SILENT) {
            violations.add("a tick has no completed run, and nothing shows it: " + tick);
        }
        int starts = tick.stream().mapToInt(each -> each.starts().size()).sum();
        counts.merge("lateStarts", Math.max(0, starts - 1), Integer::sum);
    }

    private Outcome outcomeOf(List<Invocation> tick) {
        if (any(tick, Invocation::completed)) {
            return Outcome.COMPLETED;
        }
        if (any(tick, Invocation::failed)) {
            return Outcome.EXIT_CODE;
        }
        if (any(tick, each -> runs.stream().anyMatch(run -> run.outcomeUnknown() && belongsTo(run, each)))) {
            return Outcome.UNKNOWN_OUTCOME;
        }
        if (any(tick, Invocation::printed)) {
            return Outcome.PRINTED_LINE;
        }
        if (any(tick, each -> !each.starts().isEmpty())) {
            return Outcome.SILENT;
        }
        var survivors = tick.stream().filter(each -> !each.killed()).toList();
        if (survivors.isEmpty()) {
            return Outcome.NEVER_INVOKED;
        }
        return survivors.stream().allMatch(this::sharesWindowWithOtherTick) ? Outcome.MERGED : Outcome.SILENT;
    }

    private boolean sharesWindowWithOtherTick(Invocation invocation) {
        return runs.stream()
                .filter(run -> run.invoked().isWithin(window.plus(CLOCK_TOLERANCE), invocation.began()))
                .anyMatch(run -> any(invocations, other -> other.tick() != invocation.tick() && belongsTo(run, other)));
    }

    /** A run whose job never started has only its host and its time to identify the invocation. */
    private boolean belongsTo(Run run, Invocation invocation) {
        return any(invocations, each -> each.starts().contains(run.term()))
                ? invocation.starts().contains(run.term())
                : invocation.starts().isEmpty() && canBeRecordedBy(run, invocation);
    }

    private static boolean canBeRecordedBy(Run run, Invocation invocation) {
        return run.host().equals(invocation.host()) && run.invoked().isWithin(CLOCK_TOLERANCE, invocation.began());
    }

    private Optional<Run> runOf(long term) {
        return runs.stream().filter(run -> run.term() == term).findAny();
    }

    private static boolean any(List<Invocation> candidates, Predicate<Invocation> condition) {
        return candidates.stream().anyMatch(condition);
    }
}
