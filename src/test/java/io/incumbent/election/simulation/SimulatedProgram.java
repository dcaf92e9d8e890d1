package io.incumbent.election.simulation;

import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.wiring.ElectionFactory.ElectionComponents;
import io.incumbent.platform.time.Deadline;
import io.incumbent.run.lifecycle.ProgramCommand;
import io.incumbent.run.lifecycle.ProgramEvent;
import io.incumbent.run.lifecycle.ProgramLifecycle;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.lifecycle.ProgramState;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Takes the place of {@code ProgramLoop} and the supervisor, and runs the real {@link ProgramLifecycle}. */
final class SimulatedProgram {

    private static final int TERMINATED = 143;
    private static final Duration STOP_TIME = Duration.ofMillis(50);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Simulation simulation;
    private final SimulatedInstance instance;
    private final ElectionComponents election;

    private final WorkMonitor monitor;
    private ProgramState state;
    private CompletableFuture<Boolean> gone = CompletableFuture.completedFuture(true);
    private Optional<Execution> execution = Optional.empty();
    private Optional<Deadline> timer = Optional.empty();

    SimulatedProgram(Simulation simulation, SimulatedInstance instance, ElectionComponents election) {
        this.simulation = simulation;
        this.instance = instance;
        this.election = election;
        this.monitor = instance.eligibility().work();

        this.state = lifecycle().initialState(instance.now());
        election.notifier().subscribe(() -> {
            if (!state.isWaiting() || instance.role() instanceof Role.Leader) {
                instance.schedule(Duration.ZERO, this::observe);
            }
        });
        election.notifier().delayReleaseUntil(() -> gone);
    }

    private ProgramLifecycle lifecycle() {
        var timing = instance.timing();
        return new ProgramLifecycle(new ProgramPolicy(
                switch (simulation.workload()) {
                    case PROGRAM -> RestartMode.NEVER;
                    case CONTAINER_PROGRAM -> RestartMode.EXIT_ON_FAILURE;
                    default -> RestartMode.IN_PLACE;
                },
                simulation.hosts().exitZero(),
                timing.ttl(),
                timing.trust(),
                timing.worstCaseFailover(),
                timing.renewInterval().plus(timing.callTimeout().multipliedBy(2))));
    }

    void drain() throws InterruptedException {
        request(Goal.DRAIN);
        var _ = instance.threads().await(gone, Deadline.MAX_DELAY);
    }

    void resume() {
        request(Goal.RUN);
    }

    void onInstanceCrash() {
        execution.ifPresent(Execution::end);
    }

    private void request(Goal goal) {
        apply(new ProgramEvent.Requested(goal));
        instance.schedule(Duration.ZERO, this::observe);
    }

    private void submit(ProgramEvent event) {
        instance.schedule(Duration.ZERO, () -> {
            apply(event);
            if (event instanceof ProgramEvent.Exited exited) {
                monitor.unhealthyTerm()
                        .ifPresent(term -> apply(new ProgramEvent.StoppedUnhealthy(term, exited.exitCode())));
            }
            observe();
        });
    }

    private void observe() {
        long now = instance.now();
        var trust = instance.verifiedRecord().map(record -> {
            var until = ((Role.Leader) instance.role()).trustedUntil();
            return new ProgramEvent.Trust(record.term(), until.remaining(now), until.nanos());
        });
        if (monitor.needsRestart()) {
            apply(new ProgramEvent.Unhealthy());
        }
        apply(new ProgramEvent.Observed(trust, false, false));
        if (state.phase() instanceof ProgramState.Failed) {
            ProgramEvent.NoSuccessor.of(monitor, instance.state(), election.programFailover())
                    .ifPresent(this::apply);
        }
        var wakeAt = state.phase() instanceof ProgramState.Failed
                ? timer.filter(it -> !it.hasPassed(now) && it.remaining(now).compareTo(POLL_INTERVAL) <= 0)
                        .or(() -> Optional.of(Deadline.after(POLL_INTERVAL, now)))
                : lifecycle().wakeAt(state, now);
        if (wakeAt.isPresent() && (!wakeAt.equals(timer) || wakeAt.get().hasPassed(now))) {
            timer = wakeAt;
            instance.schedule(wakeAt.get().remaining(now), this::observe);
        }
    }

    private void apply(ProgramEvent event) {
        var step = lifecycle().step(state, event, instance.now());
        state = step.state();
        step.commands().forEach(this::execute);
        monitor.reportState(state.work(), state.term());
    }

    private void execute(ProgramCommand command) {
        switch (command) {
            case ProgramCommand.CountFailures(var term) -> {
                var _ = monitor.failures()
                        .thenAccept(failures -> submit(new ProgramEvent.FailuresCounted(term, failures)));
            }
            case ProgramCommand.ReportFailure(var failure, boolean restarts) ->
                monitor.reportFailure(failure, restarts);
            case ProgramCommand.BlockRelease _ -> gone = new CompletableFuture<>();
            case ProgramCommand.UnblockRelease _ -> gone.complete(true);
            case ProgramCommand.Start(var trust) ->
                execution = Optional.of(simulation
                        .hosts()
                        .start(
                                instance,
                                trust.term().number(),
                                () -> submit(new ProgramEvent.Exited(
                                        simulation.hosts().exitCode(), false))));
            case ProgramCommand.Terminate _ -> stop(STOP_TIME);
            case ProgramCommand.Kill _ -> stop(Duration.ZERO);
            case ProgramCommand.StepDownAndExit(var term, var _) ->
                instance.threads().execute(() -> exit(term));
            case ProgramCommand.OfferTerm(var term) -> {
                var _ = election.programFailover()
                        .offerTerm(term)
                        .thenRun(() -> submit(new ProgramEvent.OfferEnded(term)));
            }
            case ProgramCommand.TestLogin _ -> {
                var _ = election.programFailover()
                        .testLogin()
                        .thenAccept(passed -> submit(new ProgramEvent.LoginTested(passed)));
            }
            case ProgramCommand.RequestHandover _ -> monitor.requestHandover();
            case ProgramCommand.ExitAfterFailure failure -> instance.threads().execute(() -> exit(failure.term()));
            case ProgramCommand.ExtendDeadline _ -> {}
            case ProgramCommand other -> simulation.log(instance.toString(), other::toString);
        }
    }

    private void stop(Duration delay) {
        var stopping = execution.orElseThrow();
        stopping.stop();
        simulation.scheduler().after(delay.toNanos(), () -> {
            if (stopping.isRunning()) {
                stopping.end();
                submit(new ProgramEvent.Exited(TERMINATED, false));
            }
        });
    }

    private void exit(Term term) {
        try {
            election.handover().onProgramExit(term);
            instance.work().onShutdownRequested(Duration.ZERO);
            election.handover().shutDown(Duration.ZERO, Optional.empty());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        instance.directory().clear();
        instance.crash();
        simulation.scheduler().after(simulation.hosts().drawRestartDelay(), () -> simulation.restartOnHost(instance));
    }
}
