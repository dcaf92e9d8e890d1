package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.StopLimit;
import io.incumbent.election.TermWork;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.session.Sessions;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * The work that a handover drains and resumes. It checks the handover from the outside: the work must be drained when
 * the handover ends a term, and must be running while the leader searches for a standby and when a new term begins.
 */
final class SimulatedTermWork implements TermWork {

    private enum Status {
        RUNNING,
        DRAINING,
        DRAINED
    }

    private final Simulation simulation;
    private final SimulatedInstance instance;
    private final RandomGenerator random;
    private Status status = Status.RUNNING;
    private boolean shutdownRequested;
    private boolean resumedInThisTerm;
    private boolean failNextQuery;
    private boolean failRejections;
    private long drainedAt;
    private long firstQueryAt = Long.MAX_VALUE;
    private int drains;

    SimulatedTermWork(Simulation simulation, SimulatedInstance instance) {
        this.simulation = simulation;
        this.instance = instance;
        this.random = simulation.random();
    }

    /** Returns a readiness timeout for this instance. No probe is simulated, so the wait always times out. */
    Duration readinessTimeout() {
        return simulation.setup().isPresent() || random.nextBoolean() ? Duration.ZERO : Duration.ofMillis(50);
    }

    @Override
    public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
        drainDeliveriesAndProgram();
        Optional<CompletionStage<?>> overdue = instance.sessions().isPresent()
                ? instance.sessions().orElseThrow().drain(limit)
                : Optional.empty();
        overdue.ifPresentOrElse(_ -> status = Status.RUNNING, this::onDrained);
        return overdue;
    }

    /** Deliveries take up to one TTL while faults are being injected, and no time afterward. */
    private void drainDeliveriesAndProgram() throws InterruptedException {
        if (status != Status.RUNNING) {
            throw new InvariantViolation(Invariant.WORK_RESUMED, instance + " drained its work twice in a row");
        }
        status = Status.DRAINING;
        drains++;
        if (simulation.setup().isPresent() && simulation.workload() == Workload.NONE) {
            var _ = instance.threads().await(new CompletableFuture<>(), Setup.DRAIN_TIME);
        } else if (!simulation.healed() && random.nextInt(3) == 0) {
            simulation.recordCoverage(CoverageScenario.SLOW_DRAIN);
            var duration =
                    Duration.ofNanos(random.nextLong(instance.timing().ttl().toNanos()));
            var _ = instance.threads().await(new CompletableFuture<>(), duration);
        }
        if (instance.program().isPresent()) {
            instance.program().orElseThrow().drain();
        }
    }

    private void onDrained() {
        status = Status.DRAINED;
        drainedAt = simulation.scheduler().now();
    }

    boolean isShutdownRequested() {
        return shutdownRequested;
    }

    long firstQueryAt() {
        return firstQueryAt;
    }

    boolean isRunning() {
        return status == Status.RUNNING;
    }

    /** Returns how often the work has been interrupted. */
    int drains() {
        return drains;
    }

    /** Makes each attempt to record the rejection of a command fail. */
    void failRejections(boolean fail) {
        failRejections = fail;
    }

    void onRejection() {
        if (failRejections) {
            throw new SimulatedStoreCalls.CallFailed();
        }
    }

    /** Checks that a leader that could have continued steps down only for a standby that has proved itself since. */
    private void checkSuccessor(Event event) {
        if (event instanceof Event.StepDownRequested(var reason, var _, var successor)
                && reason != EndReason.EXITED
                && reason != EndReason.DETACHED
                && !(reason == EndReason.FAILED && instance.sessions().isPresent())) {
            boolean accepted = successor
                    .map(instance.database().statusEvidence()::instance)
                    .filter(nominee -> nominee.login().preparedAt() >= drainedAt)
                    .isPresent();
            if (!accepted
                    && !simulation.excuses(
                            Exemption.REUSED_IDS, simulation.parameters().reusedIds())) {
                throw new InvariantViolation(
                        Invariant.P7_SUCCESSOR_ACCEPTED, instance + " sent " + event + " without an acceptance");
            }
        }
    }

    @Override
    public void resume() {
        if (status == Status.DRAINING) {
            throw new InvariantViolation(Invariant.WORK_RESUMED, instance + " resumed its work during a drain");
        }
        instance.sessions().ifPresent(Sessions::resume);
        instance.program().ifPresent(SimulatedProgram::resume);
        status = Status.RUNNING;
        resumedInThisTerm = true;
    }

    /** Records a shutdown request, and occasionally follows it with a second SIGTERM. */
    void onShutdownRequested(Duration successorTimeout) {
        shutdownRequested = true;
        if (!simulation.healed() && random.nextInt(4) == 0) {
            simulation.recordCoverage(CoverageScenario.SECOND_SIGTERM);
            instance.schedule(successorTimeout.dividedBy(1 + random.nextInt(100)), instance::cancelWaits);
        }
    }

    /** Checks an event that a component sends to the election. Only the handover sends those that end the term. */
    void checkDrained(Event event) {
        checkSuccessor(event);
        if ((event instanceof Event.StepDownRequested || event instanceof Event.StopRequested)
                && status != Status.DRAINED) {
            throw new InvariantViolation(
                    Invariant.DRAINED_BEFORE_STEP_DOWN, instance + " sent " + event + " while its work was " + status);
        }
    }

    void checkResumedForNewTerm() {
        resumedInThisTerm = false;
        if (status == Status.DRAINED && !shutdownRequested) {
            throw new InvariantViolation(Invariant.WORK_RESUMED, instance + " was elected with its work drained");
        }
    }

    void failNextStandbyQuery() {
        failNextQuery = true;
    }

    /** Called when a query for standbys reaches the store. */
    void onStandbyQuery() {
        firstQueryAt = Math.min(firstQueryAt, simulation.scheduler().now());
        if (failNextQuery) {
            failNextQuery = false;
            throw new SimulatedStoreCalls.CallFailed();
        }
        simulation.recordCoverage(CoverageScenario.SEARCH_AFTER_FAILED_NOMINATION, resumedInThisTerm);
    }
}
