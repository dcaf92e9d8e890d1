package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.platform.time.ScheduledTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * Simulates three hosts that invoke a job with {@code --expect-every}, around a change of daylight saving time. They
 * start up to ten minutes apart, miss ticks, pause, lose responses, retry, and force runs. Depending on the seed, their
 * names keep changing, one of them runs version 0.1.0, or the retention is short. Runs take no time, because
 * {@link JobSimulation} covers overlaps and the election.
 *
 * <p>The invocations of different ticks are always more than 30 seconds apart, so version 0.1.0 loses no tick.
 */
final class JobScheduleSimulation {

    private static final String TWICE = "started twice for one scheduled time";
    private static final String LOST = "lost a scheduled run";
    private static final String REFUSED = "skipped a retry of the last run's host, or a forced run";

    /** The known ways to get it wrong, each with the violation that must expose it. */
    enum Bug {
        NONE(""),
        ONLY_THE_DEFAULT_WINDOW(TWICE),
        HALF_THE_DURATION_IS_A_WINDOW(LOST),
        BOUNDARY_AT_THE_SCHEDULED_TIME(TWICE),
        RETRY_OF_A_SKIPPED_INVOCATION_STARTS(TWICE),
        MANUAL_RUN_REPLACES_THE_NEXT_ONE(LOST),
        SKIP_LEAVES_NO_RECORD(LOST),
        WALL_CLOCK_OF_THE_HOST(TWICE),
        SKIP_IS_RECORDED_BEFORE_IT_IS_FINAL(TWICE),
        TIMES_A_MINUTE_APART_ARE_ASSIGNED(LOST),
        UNCERTAIN_TIME_IS_ASSIGNED(LOST),
        HOST_OF_THE_LAST_RUN_IS_SKIPPED(REFUSED);

        final String violation;

        Bug(String violation) {
            this.violation = violation;
        }
    }

    private enum Declared {
        EXACT_EXPRESSION,
        EXACT_DURATION,
        GENEROUS_EXPRESSION,
        GENEROUS_DURATION
    }

    /** @param gap the usual shortest time between two ticks, in seconds */
    private record Crontab(Recurrence.Cron cron, int gap) {

        Crontab(String expression, int gap) {
            this(Recurrence.Cron.parse(expression, "Europe/Berlin"), gap);
        }
    }

    private static final List<Crontab> CRONTABS = List.of(
            new Crontab("30 2 * * *", 86_400),
            new Crontab("0 2 * * MON-FRI", 86_400),
            new Crontab("@hourly", 3_600),
            new Crontab("*/5 1-3 * * *", 300),
            new Crontab("*/2 1-3 * * *", 120),
            new Crontab("0,1 * * * *", 60),
            new Crontab("* 1-3 * * *", 60));

    private static final List<Instant> CLOCK_CHANGES =
            List.of(Instant.parse("2026-03-29T01:00:00Z"), Instant.parse("2026-10-25T01:00:00Z"));

    private static final DuplicateRule RELEASED_RULE = new DuplicateRule.Window(Duration.ofSeconds(30));
    private static final String RELEASED_HOST = "released";
    private static final String DIGEST = "digest";
    private static final int TICKS = 12;

    private final Bug bug;
    private final SplittableRandom random;
    private final Crontab crontab;
    private final Declared declared;
    private final DuplicateRule rule;
    private final boolean pods;
    private final boolean shortRetention;
    private final List<String> hosts;

    /** How far apart the hosts start, and how late the first one can be, in seconds. */
    private final int spread;

    private final int delay;

    /** The stored runs, newest first, and the stored hosts. */
    private final List<RecordedRun> runs = new ArrayList<>();

    private final Map<String, Term> lastRunByHost = new HashMap<>();

    /** The hosts that have invoked the job, and those that must not be skipped again before the next run. */
    private final Set<String> knownHosts = new HashSet<>();

    private final Set<String> entitledHosts = new HashSet<>();
    private final Set<String> violations = new HashSet<>();
    private String lastHost = "";
    private int invocations;

    JobScheduleSimulation(int seed, Bug bug) {
        this.bug = bug;
        this.random = new SplittableRandom(seed);
        this.crontab = pick(CRONTABS);
        this.declared = pick(List.of(Declared.values()));
        this.pods = random.nextInt(4) == 0;
        this.shortRetention = random.nextInt(4) == 0;
        this.hosts = List.of("a", "b", random.nextInt(4) == 0 ? RELEASED_HOST : "c");
        int gap = crontab.gap();
        this.spread = Math.min(gap / 2, pick(List.of(20, 60, 600))) - 1;
        this.delay = random.nextInt(1 - Math.clamp(gap / 10, 30, 600), gap == 60 ? 45 : 30);
        this.rule = DuplicateRule.of(
                switch (declared) {
                    case EXACT_EXPRESSION -> crontab.cron();
                    case EXACT_DURATION -> new Recurrence.Interval(Duration.ofSeconds(gap));
                    case GENEROUS_EXPRESSION -> Recurrence.Cron.parse("@weekly", "UTC");
                    case GENEROUS_DURATION -> new Recurrence.Interval(Duration.ofSeconds(60L * gap));
                });
    }

    /** Runs the simulation, and returns the violations. */
    Set<String> run() {
        var tick = pick(CLOCK_CHANGES).minusSeconds((long) crontab.gap() * TICKS / 2);
        for (int i = 0; i < TICKS; i++) {
            tick = crontab.cron().next(tick);
            var first = tick.plusSeconds(delay);
            if (random.nextInt(5) == 0) {
                var time = exactly(first.minusSeconds(random.nextInt(1, 1 + Math.min(crontab.gap() / 2, 600))));
                check(invoke(pick(List.of("a", "admin")), time, /* forced= */ true), REFUSED);
            }
            runTick(first, pods ? "-" + i : "");
        }
        return violations;
    }

    private void runTick(Instant first, String suffix) {
        var remaining = new ArrayList<>(hosts);
        var skipped = new ArrayList<String>();
        var starts = new ArrayList<Instant>();
        boolean mustStart = false;
        boolean uncertain = false;
        for (int offset : random.ints(hosts.size(), 0, spread + 1).sorted().toArray()) {
            var name = remaining.remove(random.nextInt(remaining.size()));
            var host = name.equals(RELEASED_HOST) ? name : name + suffix;
            if (random.nextInt(4) == 0) {
                continue; // The host is down.
            }
            var began = first.plusSeconds(offset);
            var time = random.nextInt(8) == 0 ? blurredByPause(began) : exactly(began);
            uncertain |= time.uncertainty().isPositive();
            mustStart |= isAccurate() || entitledHosts.contains(host);
            var protectedFor = protectedFor(host, uncertain);
            if (invoke(host, time, /* forced= */ false)) {
                check(starts.stream().allMatch(other -> other.plus(protectedFor).isBefore(began)), TWICE);
                starts.add(began);
            } else {
                skipped.add(host);
            }
        }
        check(!mustStart || !starts.isEmpty(), LOST);
        if (!starts.isEmpty() && !uncertain && crontab.gap() >= 3_600) {
            retry(skipped, first.plusSeconds(spread + 60L));
        }
    }

    /** Repeats the skipped invocations, as a scheduler does that takes exit code 75 for a failure, and then the run. */
    private void retry(List<String> skipped, Instant time) {
        for (var host : skipped) {
            if (declared == Declared.EXACT_EXPRESSION && !host.equals(RELEASED_HOST)) {
                check(!invoke(host, exactly(time), /* forced= */ false), TWICE);
            }
        }
        if (random.nextInt(4) == 0) {
            check(invoke(lastHost, exactly(time.plusSeconds(60)), /* forced= */ false), REFUSED);
        }
    }

    private boolean isAccurate() {
        return declared == Declared.EXACT_EXPRESSION || declared == Declared.EXACT_DURATION;
    }

    /** Returns for how long after a run the host must not start another for the same tick. */
    private Duration protectedFor(String host, boolean uncertain) {
        if (uncertain || !isAccurate() || host.equals(RELEASED_HOST)) {
            return Duration.ofSeconds(30);
        }
        return Duration.ofSeconds(declared == Declared.EXACT_DURATION && !knownHosts.contains(host) ? 90 : 600);
    }

    private InvocationTime blurredByPause(Instant began) {
        int limit = Math.max(1, Math.min(crontab.gap() / 4, (crontab.gap() - spread - 30) / 2));
        return new InvocationTime(began.minusSeconds(random.nextInt(limit)), began.plusSeconds(random.nextInt(limit)));
    }

    /** Returns whether the invocation starts the job. */
    private boolean invoke(String host, InvocationTime actual, boolean forced) {
        long clockError = bug == Bug.WALL_CLOCK_OF_THE_HOST ? random.nextInt(-300, 300) : 0;
        var time = new InvocationTime(
                actual.earliest().plusSeconds(clockError), actual.latest().plusSeconds(clockError));
        var id = "instance-" + ++invocations;
        var decision = checkAndRecord(id, host, time, forced);
        if (random.nextInt(5) == 0) { // The response to the commit is lost.
            if (bug == Bug.SKIP_IS_RECORDED_BEFORE_IT_IS_FINAL) {
                recordHost(host, decision);
            }
            decision = checkAndRecord(id, host, time, forced);
        }
        boolean started = decision instanceof RunDecision.Recorded;
        if (!forced) {
            recordHost(host, decision);
            knownHosts.add(host);
            if (started) {
                lastHost = host;
                entitledHosts.clear();
            }
            if (started || declared == Declared.GENEROUS_DURATION) {
                entitledHosts.add(host);
            }
        }
        if (started && shortRetention) {
            var cutoff = time.earliest().minus(Duration.ofHours(1));
            runs.removeIf(run -> run.startedAt().isBefore(cutoff));
        }
        return started;
    }

    private RunDecision checkAndRecord(String id, String host, InvocationTime time, boolean forced) {
        var invocation = new JobInvocation(id, host, time, DIGEST, Optional.ofNullable(lastRunByHost.get(host)));
        RunDecision decision;
        if (host.equals(RELEASED_HOST)) {
            // Version 0.1.0 does not know forced runs, and sees only their date.
            var visible = runs.stream()
                    .map(run -> run(run.term(), run.instance(), run.hostname(), run.invoked(), run.startedAt(), false))
                    .toList();
            decision = RunDecision.of(invocation, RELEASED_RULE, visible);
        } else {
            decision = forced ? RunDecision.of(invocation, new DuplicateRule.Forced(), runs) : decide(invocation);
        }
        if (!(decision instanceof RunDecision.Vacant)) {
            return decision;
        }
        boolean marked = forced && bug != Bug.MANUAL_RUN_REPLACES_THE_NEXT_ONE;
        var term = new Term(invocations);
        runs.addFirst(run(term, id, host, marked ? exactly(Instant.EPOCH) : time, time.latest(), marked));
        return new RunDecision.Recorded(term, Optional.empty());
    }

    private RunDecision decide(JobInvocation invocation) {
        var correct = RunDecision.of(invocation, rule, runs);
        boolean isRetry =
                declared == Declared.EXACT_EXPRESSION && !runs.isEmpty() && invocation.hostHasHandled(runs.getFirst());
        return switch (bug) {
            case ONLY_THE_DEFAULT_WINDOW -> RunDecision.of(invocation, RELEASED_RULE, runs);
            case HALF_THE_DURATION_IS_A_WINDOW ->
                rule instanceof DuplicateRule.Interval(var length)
                        ? RunDecision.of(invocation, new DuplicateRule.Window(length.dividedBy(2)), runs)
                        : correct;
            case BOUNDARY_AT_THE_SCHEDULED_TIME -> assign(invocation, correct, crontab.cron()::next);
            case TIMES_A_MINUTE_APART_ARE_ASSIGNED ->
                crontab.gap() == 60 ? assign(invocation, correct, this::scheduledTime) : correct;
            case UNCERTAIN_TIME_IS_ASSIGNED ->
                crontab.gap() > 60 ? assign(invocation, correct, this::scheduledTime) : correct;
            case RETRY_OF_A_SKIPPED_INVOCATION_STARTS ->
                isRetry && correct instanceof RunDecision.Skip
                        ? RunDecision.of(invocation, RELEASED_RULE, runs)
                        : correct;
            case HOST_OF_THE_LAST_RUN_IS_SKIPPED ->
                RunDecision.of(
                        new JobInvocation(invocation.instance(), "", invocation.time(), DIGEST, Optional.empty()),
                        rule,
                        runs);
            default -> correct;
        };
    }

    /** A naive rule for an expression, which assigns the earliest possible time of every invocation. */
    private RunDecision assign(JobInvocation invocation, RunDecision correct, UnaryOperator<Instant> assignment) {
        if (declared != Declared.EXACT_EXPRESSION || correct instanceof RunDecision.Recorded) {
            return correct;
        }
        var own = assignment.apply(invocation.time().earliest());
        return runs.stream()
                .filter(run -> !run.forced())
                .findFirst()
                .filter(run -> !invocation.isOnHostOf(run))
                .filter(run -> assignment.apply(run.invoked().earliest()).equals(own))
                .<RunDecision>map(run -> new RunDecision.Skip(RunDecision.SkipReason.DUPLICATE, run))
                .orElseGet(() -> RunDecision.of(invocation, RELEASED_RULE, runs));
    }

    private Instant scheduledTime(Instant time) {
        return ScheduledTime.covering(time, crontab.cron()).at();
    }

    private void recordHost(String host, RunDecision decision) {
        if (decision instanceof RunDecision.Recorded recorded) {
            lastRunByHost.put(host, recorded.term());
        } else if (decision instanceof RunDecision.Skip skip && bug != Bug.SKIP_LEAVES_NO_RECORD) {
            lastRunByHost.put(host, skip.run().term());
        }
    }

    private static RecordedRun run(
            Term term, String id, String host, InvocationTime invoked, Instant startedAt, boolean forced) {
        return new RecordedRun(
                term, id, host, invoked, startedAt, Optional.of(DIGEST), RecordedRun.Status.FINISHED, forced);
    }

    private static InvocationTime exactly(Instant time) {
        return new InvocationTime(time, time);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void check(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }
}
