package io.incumbent.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.Lifecycle.Step;
import io.incumbent.run.lifecycle.ProgramEvent.Observed;
import io.incumbent.run.lifecycle.ProgramEvent.Requested;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Drives the lifecycle with seeded random sequences of events, and checks its invariants after every step. */
@Tag("simulation")
class ProgramSimulationTest {

    private static final int SEEDS = 2_000;
    private static final int ACTIONS = 150;
    private static final Duration TRUST_PERIOD = Duration.ofSeconds(8);

    @FunctionalInterface
    interface StepFunction {
        Step step(Lifecycle lifecycle, ProgramState state, ProgramEvent event, long now);
    }

    @Test
    void invariantsHoldForAllSeeds() {
        search(Lifecycle::step);
    }

    /** Each mutant is a known bug, paired with the invariant that must detect it. */
    record Mutant(String violation, StepFunction function) {

        @Override
        public String toString() {
            return violation;
        }
    }

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant("started while draining", (lifecycle, state, event, now) -> {
                    boolean ignoreGoal = state.phase() instanceof ProgramState.Starting;
                    return lifecycle.step(ignoreGoal ? new ProgramState(state.phase(), Goal.RUN) : state, event, now);
                }),
                new Mutant("started without trust", (lifecycle, state, event, now) -> {
                    if (state.phase() instanceof ProgramState.Starting(var term, var _) && event instanceof Observed) {
                        var assumed = new Observed(Optional.of(new Trust(term, TRUST_PERIOD, now)), false, false);
                        return lifecycle.step(state, assumed, now);
                    }
                    return lifecycle.step(state, event, now);
                }),
                new Mutant("release unblocked while the program exists", (lifecycle, state, event, now) -> {
                    var step = lifecycle.step(state, event, now);
                    return step.state().phase() instanceof ProgramState.Abandoned
                            ? new Step(step.state(), List.of(new ProgramCommand.UnblockRelease()))
                            : step;
                }),
                new Mutant("not killed after its term ended", (lifecycle, state, event, now) -> {
                    if (state.phase() instanceof ProgramState.Terminating(var _, var killAt)
                            && !killAt.hasPassed(now)
                            && event instanceof Observed) {
                        return new Step(state, List.of());
                    }
                    return lifecycle.step(state, event, now);
                }),
                new Mutant("drain did not end in time", (lifecycle, state, event, now) -> {
                    var forgetful = state.phase() instanceof ProgramState.Killing(var _, var retryAt)
                            ? new ProgramState(new ProgramState.Killing(1, retryAt), state.goal())
                            : state;
                    return lifecycle.step(forgetful, event, now);
                }));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void detectsMutant(Mutant mutant) {
        assertThatThrownBy(() -> search(mutant.function())).hasMessageContaining(mutant.violation());
    }

    private static void search(StepFunction function) {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Simulation(seed, function).run();
        }
    }

    /** Models the election, the database and the program's processes around one lifecycle. */
    private static final class Simulation {

        private final int seed;
        private final SplittableRandom random;
        private final StepFunction function;
        private final ProgramPolicy policy;
        private final Lifecycle lifecycle;
        private final List<ProgramEvent> pendingResponses = new ArrayList<>();
        private ProgramState state;
        private long now;
        private Term term = new Term(1);
        private long trustedUntil;
        private boolean otherLeader;
        private boolean draining;
        private boolean stopping;
        private boolean releaseBlocked;
        private boolean observedWhileBlocked;
        private boolean killed;
        private boolean exiting;

        /** The term in which the program was started, or empty if none of its processes exist. */
        private Optional<Term> program = Optional.empty();

        Simulation(int seed, StepFunction function) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.function = function;
            this.policy = new ProgramPolicy(
                    restartMode(seed),
                    ExitZero.FAILURE,
                    Duration.ofSeconds(10),
                    TRUST_PERIOD,
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(5));
            this.lifecycle = seed % 3 == 0
                    ? new JobLifecycle(
                            policy, Optional.of(Duration.ofSeconds(20)), Optional.empty(), Duration.ofMinutes(1))
                    : new ProgramLifecycle(policy);
            this.state = lifecycle.initialState(now);
        }

        /** Every third seed runs a job, which cannot use {@code --exit-on-failure}. */
        private static RestartMode restartMode(int seed) {
            if (seed % 2 == 1) {
                return RestartMode.NEVER;
            }
            return seed % 3 == 1 ? RestartMode.EXIT_ON_FAILURE : RestartMode.IN_PLACE;
        }

        void run() {
            for (int i = 0; i < ACTIONS; i++) {
                performRandomAction();
            }
            drainUnresponsiveProgram();
        }

        private void performRandomAction() {
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> renew();
                case 3 -> {
                    term = new Term(term.number() + 1);
                    trustedUntil = now;
                    otherLeader = random.nextInt(4) == 0;
                }
                case 4, 5 -> now += random.nextLong(Duration.ofSeconds(3).toNanos());
                case 6 -> now += random.nextInt(10) == 0 ? Duration.ofMinutes(1).toNanos() : 0;
                case 7 -> request(random.nextInt(30) > 0 ? Goal.DRAIN : random.nextBoolean() ? Goal.STOP : Goal.KILL);
                case 8, 9 -> request(Goal.RUN);
                case 10, 11, 12 -> {
                    if (!pendingResponses.isEmpty()) {
                        apply(pendingResponses.remove(random.nextInt(pendingResponses.size())));
                    }
                }
                case 13 -> {
                    if (program.isPresent()) {
                        var startedIn = program.get();
                        program = Optional.empty();
                        apply(new ProgramEvent.Exited(random.nextInt(2), random.nextInt(4) == 0));
                        if (random.nextInt(4) == 0) {
                            apply(new ProgramEvent.StoppedUnhealthy(startedIn, 0));
                        }
                    }
                }
                case 14 -> apply(new ProgramEvent.NoSuccessor(random.nextInt(4) == 0));
                default -> observe();
            }
        }

        /** A drain must end even if the program never exits and the lease is renewed forever. */
        private void drainUnresponsiveProgram() {
            long limit =
                    now + policy.maxStopTime().plus(JobLifecycle.RESULT_TIMEOUT).toNanos();
            request(Goal.DRAIN);
            observe();
            for (int steps = 0; releaseBlocked && !exiting; steps++) {
                now += lifecycle.wakeAt(state, now).orElseThrow().remaining(now).toNanos();
                check(now <= limit && steps < 1_000, "drain did not end in time");
                renew();
                observe();
            }
        }

        private void renew() {
            trustedUntil = now + TRUST_PERIOD.toNanos();
            otherLeader = false;
        }

        private void request(Goal goal) {
            draining = goal != Goal.RUN;
            stopping |= goal == Goal.STOP || goal == Goal.KILL;
            apply(new Requested(goal));
        }

        private Optional<Trust> trust() {
            return Optional.of(new Trust(term, Duration.ofNanos(trustedUntil - now), trustedUntil))
                    .filter(trust -> trust.remaining().isPositive());
        }

        private void observe() {
            observedWhileBlocked = releaseBlocked;
            apply(new Observed(trust(), otherLeader, false));
            check(
                    program.isEmpty() || killed || program.equals(trust().map(Trust::term)),
                    "not killed after its term ended");
        }

        private void apply(ProgramEvent event) {
            var step = function.step(lifecycle, state, event, now);
            state = step.state();
            step.commands().forEach(this::execute);
            check(
                    !state.isFinal() || !releaseBlocked || program.isPresent(),
                    "release stays blocked without a program");
        }

        private void execute(ProgramCommand command) {
            check(!exiting, "acted after deciding to exit");
            switch (command) {
                case ProgramCommand.CountFailures(var queried) -> {
                    check(lifecycle instanceof ProgramLifecycle, "backoff with --once");
                    pendingResponses.add(new ProgramEvent.FailuresCounted(
                            queried, new RecentFailures(1, random.nextInt(2), Duration.ZERO)));
                }
                case ProgramCommand.ReportFailure _, ProgramCommand.RequestHandover _ ->
                    check(lifecycle instanceof ProgramLifecycle, "a job may hand over");
                case ProgramCommand.OfferTerm(var offered) ->
                    pendingResponses.add(new ProgramEvent.OfferEnded(offered));
                case ProgramCommand.TestLogin _ ->
                    pendingResponses.add(new ProgramEvent.LoginTested(random.nextBoolean()));
                case ProgramCommand.ReportOverrun _ -> check(releaseBlocked, "reported an overrun after the release");
                case ProgramCommand.RecordRun _ ->
                    pendingResponses.add(
                            new ProgramEvent.RunsChecked(new RunDecision.Recorded(term, Optional.empty())));
                case ProgramCommand.ReadRuns _ -> pendingResponses.add(new ProgramEvent.CheckFailed("timeout"));
                case ProgramCommand.RecordResult _ -> pendingResponses.add(new ProgramEvent.ResultRecorded());
                case ProgramCommand.BlockRelease _ -> {
                    check(!releaseBlocked, "replaced a block that a drain may be waiting for");
                    releaseBlocked = true;
                    observedWhileBlocked = false;
                }
                case ProgramCommand.UnblockRelease _ -> {
                    check(program.isEmpty(), "release unblocked while the program exists");
                    releaseBlocked = false;
                }
                case ProgramCommand.Start(var trust) -> {
                    check(trust().equals(Optional.of(trust)), "started without trust");
                    check(!draining && !stopping, "started while draining");
                    check(releaseBlocked && observedWhileBlocked, "started before the release was blocked");
                    check(program.isEmpty(), "started twice");
                    program = Optional.of(term);
                    killed = false;
                }
                case ProgramCommand.ExtendDeadline(long until) ->
                    check(program.equals(Optional.of(term)) && until <= trustedUntil, "extended beyond its trust");
                case ProgramCommand.Terminate _ -> check(program.isPresent(), "no program to terminate");
                case ProgramCommand.Kill _ -> killed = true;
                case ProgramCommand.StepDownAndExit _, ProgramCommand.ExitAfterFailure _, ProgramCommand.EndJob _ -> {
                    check(program.isEmpty(), "shut down while the program exists");
                    exiting = true;
                }
                case ProgramCommand.Abandon _ -> exiting = true;
                case ProgramCommand.ReportDelayedStart _,
                        ProgramCommand.ReportRestart _,
                        ProgramCommand.ReportRestartInPlace _,
                        ProgramCommand.ReportUnknownOutcome _,
                        ProgramCommand.ReportHistoryTimeout _ -> {}
            }
        }

        private void check(boolean condition, String violation) {
            if (!condition) {
                throw new AssertionError("seed %d: %s in %s".formatted(seed, violation, state));
            }
        }
    }
}
