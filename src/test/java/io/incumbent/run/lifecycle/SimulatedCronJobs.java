package io.incumbent.run.lifecycle;

import io.incumbent.run.lifecycle.DuplicateRule.Kubernetes;
import io.incumbent.run.lifecycle.RecordedRun.Status;
import io.incumbent.run.lifecycle.RunDecision.SkipReason;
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

/**
 * The Kubernetes side of a {@link JobSimulation}: two clusters whose CronJobs fire every minute, and one Job that is
 * created by hand. Pods start up to two days late, can have the same name in both clusters, and are retried twice.
 */
final class SimulatedCronJobs {

    private static final String TWICE = "started twice for one Job";
    private static final String FALSE_SUCCESS = "completed a Job whose run has not succeeded";
    private static final String WRONG_RUN = "took another run for its own";
    private static final String GAVE_UP = "gave up without a fault";

    /** The known ways to get it wrong, each with the violation that must expose it. */
    enum Bug {
        NONE(""),
        START_OF_THE_POD_IDENTIFIES_THE_RUN(TWICE),
        RUN_IS_DATED_BY_ITS_POD(TWICE),
        WINDOW_COVERS_THE_NEXT_MINUTE(WRONG_RUN),
        SAME_HOST_MAY_RETRY(TWICE),
        FAILED_RUN_IS_RETRIED(TWICE),
        MANUAL_JOB_IS_ONLY_FORCED(TWICE),
        DELAY_IS_UNLIMITED(TWICE),
        RUN_IN_PROGRESS_COUNTS_AS_SUCCESS(FALSE_SUCCESS),
        UNKNOWN_OUTCOME_COUNTS_AS_SUCCESS(FALSE_SUCCESS),
        START_DEADLINE_ENDS_THE_WAIT_FOR_THE_RESULT(GAVE_UP),
        BLOCKED_POD_IS_SKIPPED(GAVE_UP);

        final String violation;

        Bug(String violation) {
            this.violation = violation;
        }
    }

    /** @param run identifies the run that the pod belongs to */
    record Pod(String run, String hostname, Kubernetes rule, long beganAt, int retries) {

        boolean isManual() {
            return rule instanceof DuplicateRule.ManualJob;
        }

        String digest() {
            return isManual() ? run : "digest";
        }
    }

    /** The shortest retention that is safe. */
    static final Duration RETENTION =
            DuplicateRule.DEFAULT_WINDOW.plus(Kubernetes.MAX_LEAD).plus(Kubernetes.MAX_DELAY);

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int BACKOFF_LIMIT = 2;
    private static final List<Integer> MAX_DELAYS_IN_SECONDS = List.of(1, 1, 1, 45, 200, 2 * 86_400);

    private final int seed;
    private final Bug bug;
    private final SplittableRandom random;
    private final Map<String, Long> startedAt = new HashMap<>();
    private final Map<String, String> runByInstance = new HashMap<>();
    private final Set<String> succeeded = new HashSet<>();

    SimulatedCronJobs(int seed, Bug bug) {
        this.seed = seed;
        this.bug = bug;
        this.random = new SplittableRandom(~seed);
    }

    /** Without faults, no pod may give up before it knows the result of its run, unless other runs block it. */
    boolean hasFaults() {
        return seed % 4 != 0;
    }

    List<Pod> firstPods() {
        var pods = new ArrayList<Pod>();
        var window = bug == Bug.WINDOW_COVERS_THE_NEXT_MINUTE ? Duration.ofMinutes(1) : DuplicateRule.DEFAULT_WINDOW;
        for (long minute = 0; minute < 3; minute++) {
            var rule = new DuplicateRule.ScheduledJob(Instant.EPOCH.plusSeconds(60 * minute), window);
            for (int cluster = 0; cluster < 2; cluster++) {
                pods.add(pod("report-" + minute, rule, 60 * minute * SECOND + delay(), 0));
            }
        }
        pods.add(pod("manual", new DuplicateRule.ManualJob(), random.nextLong(180 * SECOND), 0));
        return pods;
    }

    private Pod pod(String run, Kubernetes rule, long beganAt, int retries) {
        // With so few names, pods often share one across clusters, or with their predecessor as a restarted container.
        return new Pod(run, run + "-" + random.nextInt(3), rule, beganAt, retries);
    }

    private long delay() {
        return random.nextLong(MAX_DELAYS_IN_SECONDS.get(random.nextInt(MAX_DELAYS_IN_SECONDS.size())) * SECOND);
    }

    RunDecision decide(Pod pod, String instance, InvocationTime time, Duration age, List<RecordedRun> runs) {
        runByInstance.put(instance, pod.run());
        var invocation = new JobInvocation(instance, pod.hostname(), time, pod.digest(), Optional.empty());
        DuplicateRule rule = switch (bug) {
            case START_OF_THE_POD_IDENTIFIES_THE_RUN ->
                pod.isManual() ? pod.rule() : new DuplicateRule.Window(DuplicateRule.DEFAULT_WINDOW);
            case MANUAL_JOB_IS_ONLY_FORCED -> pod.isManual() ? new DuplicateRule.Forced() : pod.rule();
            default -> pod.rule();
        };
        var decision = RunDecision.of(invocation, rule, runs);
        return mutate(pod, bug == Bug.DELAY_IS_UNLIMITED ? decision : decision.unlessOutOfRange(rule, time, age));
    }

    private RunDecision mutate(Pod pod, RunDecision decision) {
        if (decision instanceof RunDecision.Blocked(var run) && bug == Bug.BLOCKED_POD_IS_SKIPPED) {
            return new RunDecision.Skip(SkipReason.STILL_RUNNING, run);
        }
        if (!(decision instanceof RunDecision.Shared(var run))) {
            return decision;
        }
        var vacant = new RunDecision.Vacant(Optional.empty());
        var success = new RunDecision.Shared(SimulatedRuns.with(run, Status.FINISHED));
        return switch (bug) {
            case SAME_HOST_MAY_RETRY -> run.hostname().equals(pod.hostname()) ? vacant : decision;
            case FAILED_RUN_IS_RETRIED -> run.status() == Status.FAILED ? vacant : decision;
            case RUN_IN_PROGRESS_COUNTS_AS_SUCCESS -> run.status() == Status.RUNNING ? success : decision;
            case UNKNOWN_OUTCOME_COUNTS_AS_SUCCESS -> run.status() == Status.UNKNOWN ? success : decision;
            case START_DEADLINE_ENDS_THE_WAIT_FOR_THE_RESULT ->
                run.status() == Status.RUNNING ? new RunDecision.Blocked(run) : decision;
            default -> decision;
        };
    }

    InvocationTime recordedTime(Pod pod, InvocationTime actual) {
        return bug == Bug.RUN_IS_DATED_BY_ITS_POD || bug == Bug.START_OF_THE_POD_IDENTIFIES_THE_RUN
                ? actual
                : pod.rule().effectiveTime(actual);
    }

    void commandStarted(Pod pod, long now) {
        check(startedAt.putIfAbsent(pod.run(), now) == null, TWICE);
    }

    void commandSucceeded(Pod pod) {
        succeeded.add(pod.run());
    }

    /**
     * Checks how a pod has ended, and returns its replacement if it failed.
     *
     * @param ending empty if the pod has crashed
     */
    Optional<Pod> podEnded(Pod pod, Optional<JobEnding> ending, long now) {
        boolean complete = ending.map(it -> checkEnding(pod, it, now)).orElse(false);
        check(!complete || succeeded.contains(pod.run()), FALSE_SUCCESS);
        if (complete || pod.retries() == BACKOFF_LIMIT) {
            return Optional.empty();
        }
        // A manual run is found only for a day.
        long delay = pod.isManual() ? 0 : delay();
        return Optional.of(
                pod(pod.run(), pod.rule(), now + ((10 * SECOND) << pod.retries()) + delay, pod.retries() + 1));
    }

    /** Returns whether the pod exits with code 0. */
    private boolean checkEnding(Pod pod, JobEnding ending, long now) {
        return switch (ending) {
            case JobEnding.Ran ran -> ran.result() instanceof RunResult.Exited exited && exited.exitCode() == 0;
            case JobEnding.Shared shared -> {
                check(pod.run().equals(runByInstance.get(shared.run().instance())), WRONG_RUN);
                check(hasFaults() || shared.succeeded() || !succeeded.contains(pod.run()), GAVE_UP);
                yield shared.succeeded();
            }
            case JobEnding.OutOfRange _ -> {
                check(now > Kubernetes.MAX_DELAY.toNanos() - 600 * SECOND, GAVE_UP);
                yield false;
            }
            default -> {
                boolean waited = now - pod.beganAt() >= 30 * SECOND;
                boolean ignoredItsRun =
                        now - startedAt.getOrDefault(pod.run(), now) > 5 * SECOND && now < RETENTION.toNanos();
                // These mutants would also skip or give up, which must not hide their own violation.
                check(hasFaults() || bug.violation.equals(TWICE) || (waited && !ignoredItsRun), GAVE_UP);
                yield false;
            }
        };
    }

    private void check(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError("seed %d: %s".formatted(seed, violation));
        }
    }
}
