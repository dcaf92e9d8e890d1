package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.lifecycle.RecordedRun.Status;
import io.incumbent.run.lifecycle.RunDecision.SkipReason;
import io.incumbent.run.lifecycle.SimulatedCronJobs.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Simulates three hosts whose cron starts a job every minute. The lifecycle and the decision are the real ones. The
 * election, the database and the job are models, which pause, crash, fail and lose responses at random.
 *
 * <p>A third of the seeds use a start deadline that spans several ticks, with longer outages and pauses, and with the
 * shortest history retention that is allowed. In two of five seeds, the leader rides through outages.
 *
 * <p>With {@link SimulatedCronJobs}, the invocations are the pods of Kubernetes Jobs instead.
 */
final class JobSimulation {

    static final String TWICE = "started twice in one window";
    static final String SILENT = "skipped quietly without a run";
    static final String LOST = "gave up its result during a ride-through";

    private static final long STEP = Duration.ofMillis(250).toNanos();
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final Duration TRUST_PERIOD = Duration.ofSeconds(8);
    private static final ProgramPolicy POLICY = new ProgramPolicy(
            RestartMode.NEVER,
            ExitZero.EXPECTED,
            Duration.ofSeconds(10),
            TRUST_PERIOD,
            Duration.ofSeconds(10),
            Duration.ofSeconds(5));
    private static final Duration START_DEADLINE = Duration.ofSeconds(150);
    private static final String DIGEST = "digest";

    private final int seed;
    private final JobBug bug;
    private final SplittableRandom random;
    private final Duration window;
    private final Optional<Duration> startDeadline;
    private final Duration outageLimit;
    private final JobLifecycle lifecycle;
    private final List<Invocation> invocations = new ArrayList<>();
    private final List<Invocation> started = new ArrayList<>();
    private final Set<String> endings = new HashSet<>();
    private final SimulatedRuns runs = new SimulatedRuns();
    private final SimulatedCronJobs cronJobs;
    private final boolean onKubernetes;

    /** The invocations that have recorded a run, even if it has been deleted since. */
    private final Set<String> recorders = new HashSet<>();

    private long now;
    private long term;
    private Optional<Invocation> holder = Optional.empty();
    private long expiresAt;
    private long outageEndsAt;

    JobSimulation(int seed, JobBug bug) {
        this(seed, bug, SimulatedCronJobs.Bug.NONE, /* onKubernetes= */ false);
    }

    static JobSimulation onKubernetes(int seed, SimulatedCronJobs.Bug bug) {
        return new JobSimulation(seed, JobBug.NONE, bug, /* onKubernetes= */ true);
    }

    private JobSimulation(int seed, JobBug bug, SimulatedCronJobs.Bug podBug, boolean onKubernetes) {
        this.cronJobs = new SimulatedCronJobs(seed, podBug);
        this.onKubernetes = onKubernetes;
        this.seed = seed;
        this.bug = bug;
        this.random = new SplittableRandom(seed);
        this.window = Duration.ofSeconds(seed % 2 == 0 ? 30 : 3);
        this.startDeadline = seed % 3 == 0 ? Optional.of(START_DEADLINE) : Optional.empty();
        this.outageLimit = Duration.ofSeconds(seed % 5 < 2 ? 30 : 0);
        var resultLimit = bug == JobBug.RESULT_IGNORES_THE_OUTAGE_LIMIT ? Duration.ZERO : outageLimit;
        this.lifecycle = new JobLifecycle(POLICY, Optional.of(Duration.ofSeconds(70)), startDeadline, resultLimit);
    }

    /** Runs the simulation, and returns the names of the ways in which its invocations ended. */
    Set<String> run() {
        if (onKubernetes) {
            cronJobs.firstPods().forEach(this::addPod);
        } else {
            addCronInvocations();
        }
        for (int steps = 0; !invocations.isEmpty(); steps++, now += STEP) {
            check(steps * STEP < 7_200 * SECOND, "an invocation never ends");
            now = Math.max(
                    now, invocations.stream().mapToLong(it -> it.beganAt).min().orElseThrow());
            if (faultOccurs(300)) {
                outageEndsAt = now + faultDuration(40);
            }
            retention().ifPresent(limit -> runs.deleteBefore(databaseTime(now).minus(limit), term));
            List.copyOf(invocations).forEach(Invocation::act);
            invocations.removeIf(invocation -> invocation.gone);
        }
        return endings;
    }

    private void addCronInvocations() {
        for (int tick = 0; tick < 3; tick++) {
            for (int host = 0; host < 3; host++) {
                long late = random.nextLong(random.nextInt(5) == 0 ? window.toNanos() : SECOND);
                invocations.add(
                        new Invocation("host" + host + "-" + tick, tick * 60L * SECOND + late, Optional.empty()));
            }
        }
    }

    private void addPod(Pod pod) {
        invocations.add(new Invocation("pod" + random.nextLong(), pod.beganAt(), Optional.of(pod)));
    }

    private boolean faultOccurs(int oneIn) {
        return (!onKubernetes || cronJobs.hasFaults()) && random.nextInt(oneIn) == 0;
    }

    private long faultDuration(int usualMaxSeconds) {
        boolean isLong = startDeadline.isPresent() && random.nextInt(4) == 0;
        return random.nextLong(isLong ? 2 * START_DEADLINE.toNanos() : usualMaxSeconds * SECOND);
    }

    private Optional<Duration> retention() {
        return onKubernetes
                ? Optional.of(SimulatedCronJobs.RETENTION)
                : startDeadline.map(
                        limit -> bug == JobBug.RETENTION_COVERS_ONLY_THE_WINDOW ? window : window.plus(limit));
    }

    private boolean isDatabaseUp() {
        return now >= outageEndsAt;
    }

    private boolean isHeld(long someTerm) {
        return someTerm == term && holder.isPresent() && now < expiresAt;
    }

    private static Instant databaseTime(long nanos) {
        return Instant.EPOCH.plusNanos(nanos);
    }

    private void check(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError("seed %d: %s".formatted(seed, violation));
        }
    }

    private final class Invocation {
        private final String id;
        private final long beganAt;
        private final Optional<Pod> pod;
        private final long clockError = random.nextLong(-40 * SECOND, 40 * SECOND);

        /** The remaining steps of the database call in progress. The process may pause between any two. */
        private final Queue<Runnable> call = new ArrayDeque<>();

        private ProgramState state;
        private boolean gone;
        private boolean stopped;
        private long pausedUntil;
        private long ownTerm;
        private long trustedUntil;
        private long mayRideUntil;
        private Optional<Long> resultPendingSince = Optional.empty();
        private Optional<Long> jobEndsAt = Optional.empty();
        private Optional<RecordedRun> unwritten = Optional.empty();

        Invocation(String id, long beganAt, Optional<Pod> pod) {
            this.pod = pod;
            this.id = id;
            this.beganAt = beganAt;
            // The lifecycle's timer starts late if the process is paused during startup.
            this.pausedUntil = beganAt + (faultOccurs(10) ? faultDuration(5) : 0);
            this.state = lifecycle.initialState(pausedUntil);
        }

        void act() {
            if (gone || now < beganAt || now < pausedUntil) {
                return;
            }
            if (faultOccurs((call.isEmpty() && jobEndsAt.isPresent()) || onKubernetes ? 200 : 20)) {
                pausedUntil = now + faultDuration(25);
                if (random.nextInt(3) == 0) {
                    exit(Optional.empty());
                }
                return;
            }
            // The supervisor ends the job at its deadline, also while this process is paused.
            if (jobEndsAt
                    .filter(endsAt -> now >= Math.min(endsAt, trustedUntil))
                    .isPresent()) {
                boolean expired = trustedUntil < jobEndsAt.orElseThrow();
                jobEndsAt = Optional.empty();
                int exitCode = stopped || expired || random.nextInt(4) == 0 ? 1 : 0;
                if (exitCode == 0) {
                    pod.ifPresent(cronJobs::commandSucceeded);
                }
                apply(new ProgramEvent.Exited(exitCode, expired));
            }
            Optional.ofNullable(call.poll()).ifPresent(Runnable::run);
            bidOrRenew();
            Optional<Trust> trust = now < trustedUntil
                    ? Optional.of(new Trust(new Term(ownTerm), Duration.ofNanos(trustedUntil - now), trustedUntil))
                    : Optional.empty();
            boolean otherLeader = isHeld(term) && !holder.equals(Optional.of(this));
            apply(new ProgramEvent.Observed(trust, otherLeader, false));
        }

        private void bidOrRenew() {
            if (!isDatabaseUp() && now < trustedUntil && now + TRUST_PERIOD.toNanos() < mayRideUntil && !gone) {
                extendTrust();
            }
            if (gone || !isDatabaseUp()) {
                return;
            }
            if (!isHeld(term)) {
                holder = Optional.of(this);
                ownTerm = ++term;
            }
            if (holder.equals(Optional.of(this))) {
                mayRideUntil = now + outageLimit.toNanos();
                extendTrust();
            }
        }

        private void extendTrust() {
            trustedUntil = now + TRUST_PERIOD.toNanos();
            expiresAt = trustedUntil + SECOND;
        }

        private void apply(ProgramEvent event) {
            var step = lifecycle.step(state, event, now);
            state = step.state();
            step.commands().forEach(this::execute);
        }

        private void execute(ProgramCommand command) {
            switch (command) {
                case ProgramCommand.RecordRun _ -> checkRuns(Optional.of(ownTerm));
                case ProgramCommand.ReadRuns _ when bug == JobBug.SKIPS_BECAUSE_SOMEBODY_LEADS -> skipQuietly();
                case ProgramCommand.ReadRuns _ -> checkRuns(Optional.empty());
                case ProgramCommand.Start _ -> startJob();
                case ProgramCommand.Terminate _, ProgramCommand.Kill _ -> {
                    stopped = true;
                    jobEndsAt = Optional.of(now);
                }
                case ProgramCommand.RecordResult(var runTerm, var result) -> {
                    resultPendingSince = Optional.of(now);
                    call.add(() -> store(runTerm, result));
                }
                case ProgramCommand.EndJob(var ending) -> end(ending);
                default -> {}
            }
        }

        private Duration age() {
            return Duration.ofNanos(now - beganAt);
        }

        /** Reads the clock, reads the runs and commits, in separate steps. */
        private void checkRuns(Optional<Long> fencedBy) {
            var ageBefore = age();
            call.add(() -> {
                var clock = databaseTime(now);
                call.add(() -> {
                    var invoked = bug.invocationTime(ageBefore, clock, age(), clockError);
                    boolean enforced = fencedBy.isPresent() && bug != JobBug.CHECK_IGNORES_THE_START_DEADLINE;
                    var invocation = new JobInvocation(id, id, invoked, DIGEST, Optional.empty());
                    var stored = runs.read(JobSimulation.this::isHeld);
                    var decision = pod.map(it -> cronJobs.decide(it, id, invoked, age(), stored))
                            .orElseGet(() -> RunDecision.of(invocation, new DuplicateRule.Window(window), stored))
                            .unlessTooLate(age(), enforced ? startDeadline : Optional.empty());
                    boolean readFailed = !isDatabaseUp() || faultOccurs(8);
                    call.add(() -> {
                        var response = readFailed ? failure(fencedBy) : commit(fencedBy, invoked, decision);
                        call.add(() -> apply(response));
                    });
                });
            });
        }

        private ProgramEvent commit(Optional<Long> fencedBy, InvocationTime invoked, RunDecision decision) {
            if (fencedBy.isEmpty() || !(decision instanceof RunDecision.Vacant(var unknown))) {
                return new ProgramEvent.RunsChecked(decision);
            }
            var runTerm = new Term(fencedBy.get());
            if (!isHeld(runTerm.number())) {
                return failure(fencedBy);
            }
            var run = new RecordedRun(
                    runTerm,
                    id,
                    pod.map(Pod::hostname).orElse(id),
                    pod.map(it -> cronJobs.recordedTime(it, invoked)).orElse(invoked),
                    databaseTime(now),
                    Optional.of(pod.map(Pod::digest).orElse(DIGEST)),
                    Status.RUNNING,
                    pod.filter(Pod::isManual).isPresent());
            if (bug == JobBug.RECORD_IS_WRITTEN_AFTER_THE_START) {
                unwritten = Optional.of(run);
            } else {
                runs.add(run);
            }
            recorders.add(id);
            boolean responseLost = faultOccurs(6);
            return responseLost
                    ? failure(fencedBy)
                    : new ProgramEvent.RunsChecked(new RunDecision.Recorded(runTerm, unknown));
        }

        private ProgramEvent failure(Optional<Long> fencedBy) {
            return bug == JobBug.FAILED_CHECK_COUNTS_AS_NO_RUN && fencedBy.isPresent()
                    ? new ProgramEvent.RunsChecked(new RunDecision.Recorded(new Term(fencedBy.get()), Optional.empty()))
                    : new ProgramEvent.CheckFailed("injected");
        }

        private void startJob() {
            pod.ifPresentOrElse(
                    it -> cronJobs.commandStarted(it, now),
                    () -> check(started.stream().noneMatch(this::sharesWindow), TWICE));
            started.add(this);
            if (age().toSeconds() > 120) {
                endings.add("started two ticks late");
            }
            unwritten.ifPresent(run -> call.add(() -> runs.add(run)));
            jobEndsAt = Optional.of(now + random.nextLong(random.nextInt(4) == 0 ? 100 * SECOND : 5 * SECOND));
        }

        private boolean sharesWindow(Invocation other) {
            return Math.abs(other.beganAt - beganAt) <= window.toNanos();
        }

        private void store(Term runTerm, RunResult result) {
            if (isDatabaseUp()) {
                runs.recordResult(runTerm, result);
                if (now - resultPendingSince.orElseThrow() > 15 * SECOND && isHeld(runTerm.number())) {
                    endings.add("recorded after a ride-through");
                }
                resultPendingSince = Optional.empty();
                apply(new ProgramEvent.ResultRecorded());
            } else {
                call.add(() -> store(runTerm, result));
            }
        }

        private void end(JobEnding ending) {
            endings.add(
                    switch (ending) {
                        case JobEnding.Ran ran -> ran.result().getClass().getSimpleName();
                        case JobEnding.Skipped skipped -> skipped.reason().name();
                        case JobEnding.Shared shared -> "shared " + shared.run().status();
                        default -> ending.getClass().getSimpleName();
                    });
            check(started.contains(this) ? ending instanceof JobEnding.Ran : !isExit(ending), "misreported its run");
            if (ending instanceof JobEnding.Ran ran && ran.term().number() == ownTerm && now < trustedUntil) {
                resultPendingSince.ifPresent(since -> check(now - since >= outageLimit.toNanos(), LOST));
            }
            if (ending instanceof JobEnding.Skipped skipped && skipped.reason() == SkipReason.DUPLICATE) {
                skipQuietly();
            }
            exit(Optional.of(ending));
            if (holder.equals(Optional.of(this)) && isDatabaseUp()) {
                holder = Optional.empty();
            }
        }

        private void exit(Optional<JobEnding> ending) {
            gone = true;
            pod.flatMap(it -> cronJobs.podEnded(it, ending, now)).ifPresent(JobSimulation.this::addPod);
        }

        private static boolean isExit(JobEnding ending) {
            return ending instanceof JobEnding.Ran(var _, RunResult.Exited _);
        }

        /** Pauses widen the recorded intervals, so the run may also belong to a neighboring tick. */
        private void skipQuietly() {
            check(recorders.stream().anyMatch(other -> !other.equals(id)), SILENT);
            gone = true;
        }
    }
}
