package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.lifecycle.RecordedRun.Status;
import io.incumbent.run.lifecycle.RunDecision.SkipReason;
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
import java.util.TreeMap;

/**
 * Simulates three hosts whose cron starts a job every minute. The lifecycle and the decision are the real ones. The
 * election, the database and the job are models, which pause, crash, fail and lose responses at random.
 *
 * <p>A third of the seeds use a start deadline that spans several ticks, with longer outages and pauses, and with the
 * shortest history retention that is allowed. In two of five seeds, the leader rides through outages.
 */
final class JobSimulation {

    private static final String TWICE = "started twice in one window";
    private static final String SILENT = "skipped quietly without a run";
    private static final String LOST = "gave up its result during a ride-through";

    /** The known ways to get it wrong, each with the violation that must expose it. */
    enum Bug {
        NONE(""),
        ONE_SAMPLE_OF_THE_AGE(TWICE),
        WINDOW_COUNTS_FROM_THE_ELECTION(TWICE),
        WALL_CLOCK_OF_THE_HOST(TWICE),
        FAILED_CHECK_COUNTS_AS_NO_RUN(TWICE),
        RECORD_IS_WRITTEN_AFTER_THE_START(TWICE),
        CHECK_IGNORES_THE_START_DEADLINE(TWICE),
        RETENTION_COVERS_ONLY_THE_WINDOW(TWICE),
        RESULT_IGNORES_THE_OUTAGE_LIMIT(LOST),
        SKIPS_BECAUSE_SOMEBODY_LEADS(SILENT);

        final String violation;

        Bug(String violation) {
            this.violation = violation;
        }
    }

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
    private final Bug bug;
    private final SplittableRandom random;
    private final Duration window;
    private final Optional<Duration> startDeadline;
    private final Duration outageLimit;
    private final JobLifecycle lifecycle;
    private final List<Invocation> invocations = new ArrayList<>();
    private final List<Invocation> started = new ArrayList<>();
    private final Set<String> endings = new HashSet<>();

    /** The stored runs by term. A run without a result has the status {@code RUNNING}. */
    private final TreeMap<Long, RecordedRun> runs = new TreeMap<>();

    /** The invocations that have recorded a run, even if it has been deleted since. */
    private final Set<String> recorders = new HashSet<>();

    private long now;
    private long term;
    private Optional<Invocation> holder = Optional.empty();
    private long expiresAt;
    private long outageEndsAt;

    JobSimulation(int seed, Bug bug) {
        this.seed = seed;
        this.bug = bug;
        this.random = new SplittableRandom(seed);
        this.window = Duration.ofSeconds(seed % 2 == 0 ? 30 : 3);
        this.startDeadline = seed % 3 == 0 ? Optional.of(START_DEADLINE) : Optional.empty();
        this.outageLimit = Duration.ofSeconds(seed % 5 < 2 ? 30 : 0);
        var resultLimit = bug == Bug.RESULT_IGNORES_THE_OUTAGE_LIMIT ? Duration.ZERO : outageLimit;
        this.lifecycle = new JobLifecycle(POLICY, Optional.of(Duration.ofSeconds(70)), startDeadline, resultLimit);
    }

    /** Runs the simulation, and returns the names of the ways in which its invocations ended. */
    Set<String> run() {
        for (int tick = 0; tick < 3; tick++) {
            for (int host = 0; host < 3; host++) {
                long late = random.nextLong(random.nextInt(5) == 0 ? window.toNanos() : SECOND);
                invocations.add(new Invocation("host" + host + "-" + tick, tick * 60L * SECOND + late));
            }
        }
        for (; invocations.stream().anyMatch(invocation -> !invocation.gone); now += STEP) {
            check(now < 3_600 * SECOND, "an invocation never ends");
            if (random.nextInt(300) == 0) {
                outageEndsAt = now + faultDuration(40);
            }
            startDeadline.ifPresent(this::deleteOldRuns);
            invocations.forEach(Invocation::act);
        }
        return endings;
    }

    private long faultDuration(int usualMaxSeconds) {
        boolean isLong = startDeadline.isPresent() && random.nextInt(4) == 0;
        return random.nextLong(isLong ? 2 * START_DEADLINE.toNanos() : usualMaxSeconds * SECOND);
    }

    private void deleteOldRuns(Duration deadline) {
        var retention = bug == Bug.RETENTION_COVERS_ONLY_THE_WINDOW ? window : window.plus(deadline);
        var cutoff = databaseTime(now).minus(retention);
        runs.headMap(term).values().removeIf(run -> run.startedAt().isBefore(cutoff));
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

    private List<RecordedRun> readRuns() {
        return runs.descendingMap().values().stream()
                .map(run -> run.status() == Status.RUNNING && !isHeld(run.term().number())
                        ? with(run, Status.UNKNOWN)
                        : run)
                .toList();
    }

    private static RecordedRun with(RecordedRun run, Status status) {
        return new RecordedRun(
                run.term(),
                run.instance(),
                run.hostname(),
                run.invoked(),
                run.startedAt(),
                run.commandDigest(),
                status,
                run.forced());
    }

    private void check(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError("seed %d: %s".formatted(seed, violation));
        }
    }

    private final class Invocation {
        private final String id;
        private final long beganAt;
        private final long clockError = random.nextLong(-40 * SECOND, 40 * SECOND);

        /** The remaining steps of the database call in progress. The process may pause between any two. */
        private final Queue<Runnable> call = new ArrayDeque<>();

        private ProgramState state;
        private boolean gone;
        private long pausedUntil;
        private long ownTerm;
        private long trustedUntil;
        private long mayRideUntil;
        private Optional<Long> resultPendingSince = Optional.empty();
        private Optional<Long> jobEndsAt = Optional.empty();
        private Optional<RecordedRun> unwritten = Optional.empty();

        Invocation(String id, long beganAt) {
            this.id = id;
            this.beganAt = beganAt;
            // The lifecycle's timer starts late if the process is paused during startup.
            this.pausedUntil = beganAt + (random.nextInt(10) == 0 ? faultDuration(5) : 0);
            this.state = lifecycle.initialState(pausedUntil);
        }

        void act() {
            if (gone || now < beganAt || now < pausedUntil) {
                return;
            }
            int fault = random.nextInt(call.isEmpty() && jobEndsAt.isPresent() ? 600 : 60);
            if (fault < 3) {
                gone = fault == 0;
                pausedUntil = now + faultDuration(25);
                return;
            }
            // The supervisor ends the job at its deadline, also while this process is paused.
            if (jobEndsAt
                    .filter(endsAt -> now >= Math.min(endsAt, trustedUntil))
                    .isPresent()) {
                boolean expired = trustedUntil < jobEndsAt.orElseThrow();
                jobEndsAt = Optional.empty();
                apply(new ProgramEvent.Exited(0, expired));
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
                case ProgramCommand.ReadRuns _ when bug == Bug.SKIPS_BECAUSE_SOMEBODY_LEADS -> skipQuietly();
                case ProgramCommand.ReadRuns _ -> checkRuns(Optional.empty());
                case ProgramCommand.Start _ -> startJob();
                case ProgramCommand.Terminate _, ProgramCommand.Kill _ -> jobEndsAt = Optional.of(now);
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
                    var invoked = invocationTime(ageBefore, clock);
                    boolean enforced = fencedBy.isPresent() && bug != Bug.CHECK_IGNORES_THE_START_DEADLINE;
                    var invocation = new JobInvocation(id, id, invoked, DIGEST, Optional.empty());
                    var decision = RunDecision.of(invocation, new DuplicateRule.Window(window), readRuns())
                            .unlessTooLate(age(), enforced ? startDeadline : Optional.empty());
                    boolean readFailed = !isDatabaseUp() || random.nextInt(8) == 0;
                    call.add(() -> {
                        var response = readFailed ? failure(fencedBy) : commit(fencedBy, invoked, decision);
                        call.add(() -> apply(response));
                    });
                });
            });
        }

        private InvocationTime invocationTime(Duration ageBefore, Instant clock) {
            return switch (bug) {
                case ONE_SAMPLE_OF_THE_AGE -> InvocationTime.of(ageBefore, clock, ageBefore);
                case WINDOW_COUNTS_FROM_THE_ELECTION -> new InvocationTime(clock, clock);
                case WALL_CLOCK_OF_THE_HOST -> InvocationTime.of(ageBefore, clock.plusNanos(clockError), age());
                default -> InvocationTime.of(ageBefore, clock, age());
            };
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
                    runTerm, id, id, invoked, databaseTime(now), Optional.of(DIGEST), Status.RUNNING, false);
            if (bug == Bug.RECORD_IS_WRITTEN_AFTER_THE_START) {
                unwritten = Optional.of(run);
            } else {
                runs.put(runTerm.number(), run);
            }
            recorders.add(id);
            boolean responseLost = random.nextInt(6) == 0;
            return responseLost
                    ? failure(fencedBy)
                    : new ProgramEvent.RunsChecked(new RunDecision.Recorded(runTerm, unknown));
        }

        private ProgramEvent failure(Optional<Long> fencedBy) {
            return bug == Bug.FAILED_CHECK_COUNTS_AS_NO_RUN && fencedBy.isPresent()
                    ? new ProgramEvent.RunsChecked(new RunDecision.Recorded(new Term(fencedBy.get()), Optional.empty()))
                    : new ProgramEvent.CheckFailed("injected");
        }

        private void startJob() {
            check(started.stream().noneMatch(other -> Math.abs(other.beganAt - beganAt) <= window.toNanos()), TWICE);
            started.add(this);
            if (age().toSeconds() > 120) {
                endings.add("started two ticks late");
            }
            unwritten.ifPresent(run -> call.add(() -> runs.put(run.term().number(), run)));
            jobEndsAt = Optional.of(now + random.nextLong(random.nextInt(4) == 0 ? 100 * SECOND : 5 * SECOND));
        }

        private void store(Term runTerm, RunResult result) {
            if (isDatabaseUp()) {
                boolean finished = result instanceof RunResult.Exited || result instanceof RunResult.TimedOut;
                runs.computeIfPresent(
                        runTerm.number(), (_, run) -> with(run, finished ? Status.FINISHED : Status.INTERRUPTED));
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
                        default -> ending.getClass().getSimpleName();
                    });
            check(started.contains(this) ? ending instanceof JobEnding.Ran : !isExit(ending), "misreported its run");
            if (ending instanceof JobEnding.Ran ran && ran.term().number() == ownTerm && now < trustedUntil) {
                resultPendingSince.ifPresent(since -> check(now - since >= outageLimit.toNanos(), LOST));
            }
            if (ending instanceof JobEnding.Skipped skipped && skipped.reason() == SkipReason.DUPLICATE) {
                skipQuietly();
            }
            gone = true;
            if (holder.equals(Optional.of(this)) && isDatabaseUp()) {
                holder = Optional.empty();
            }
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
