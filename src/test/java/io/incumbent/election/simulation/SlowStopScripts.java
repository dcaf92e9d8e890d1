package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.status.GroupStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The scripts in which a session responds, but is slow to stop. {@link WorkChecker} reports any overlap, unless a
 * script has allowed it. There are two hosts, of which the first is the initial leader.
 */
final class SlowStopScripts {

    /** Longer than the stop timeout and the validity period together. */
    private static final Duration LONG_STEP = Duration.ofSeconds(40);

    private static final Duration HANDOVER_TIME = Duration.ofSeconds(2);

    enum Change {
        /** Requires a group with a failback delay, in which the second host is preferred. */
        FAILBACK,
        SWITCHOVER,
        TRANSFER,
        INSTANCE_SHUTDOWN,
        APPLICATION_SHUTDOWN
    }

    private static final List<Change> REQUESTED =
            List.of(Change.SWITCHOVER, Change.TRANSFER, Change.INSTANCE_SHUTDOWN, Change.APPLICATION_SHUTDOWN);

    private final Simulation simulation;
    private final WorkScripts scripts;
    private final WorkChecker checker;
    private final SimulatedApplication application;
    private final SimulatedInstance leader;
    private final SimulatedInstance standby;
    private final Execution work;

    SlowStopScripts(Simulation simulation) {
        this.simulation = simulation;
        this.scripts = new WorkScripts(simulation);
        this.checker = simulation.workChecker();
        this.application = simulation.sessions().orElseThrow().active().getFirst();
        this.leader = application.instance();
        this.standby = simulation.instances().getLast();
        this.work = simulation.hosts().current().orElseThrow();
    }

    /** Returns any change other than a failback. */
    Change drawChange() {
        return REQUESTED.get(simulation.random().nextInt(REQUESTED.size()));
    }

    void waitForLongStep(Change change) {
        beginAndExceedTimeout(change);
        application.finishStep();
        requireTakeover(HANDOVER_TIME, Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED);
    }

    /** Further planned changes, maintenance mode and brief outages arrive at random times during one step. */
    void combineChanges() {
        var random = simulation.random();
        application.hang();
        begin(drawChange());
        scripts.await(work::isStopping, Duration.ofSeconds(10), Invariant.SCRIPT_COMPLETES, "a stop");
        for (int i = random.nextInt(5); i >= 0; i--) {
            simulation.runFor(Duration.ofMillis(random.nextLong(20_000)));
            switch (random.nextInt(4)) {
                case 0 -> simulation.operators().setPaused(random.nextBoolean());
                case 1 -> simulation.network().scheduleOutage(SimulatedNetwork.Store.POSTGRESQL, Duration.ofSeconds(1));
                default -> begin(drawChange());
            }
        }
        simulation.runFor(LONG_STEP);
        application.finishStep();
        requireTakeover(Setup.TIMING.ttl(), Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED);
    }

    /** The successor is gone, so the change is abandoned, and the work resumes in its term. */
    void loseSuccessor(Change change) {
        beginAndExceedTimeout(change);
        standby.crash();
        if (simulation.random().nextBoolean()) {
            stepDown(Optional.empty(), /* forced= */ simulation.random().nextBoolean());
        }
        simulation.runFor(Duration.ofSeconds(30));
        application.finishStep();
        requireResumed();
    }

    /** The new standby takes over without a restart of the work, which could begin another long step. */
    void replaceSuccessor() {
        beginAndExceedTimeout(Change.SWITCHOVER);
        simulation.restartOnHost(standby);
        simulation.runFor(Setup.TIMING.ttl().multipliedBy(2));
        application.finishStep();
        requireTakeover(Setup.TIMING.ttl(), Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED);
        if (simulation.hosts().executions().stream().anyMatch(it -> it != work && it.term() == work.term())) {
            throw new InvariantViolation(Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED, work + " was restarted");
        }
    }

    void pause(Change change) {
        beginAndExceedTimeout(change);
        simulation.operators().setPaused(true);
        simulation.runFor(Setup.TIMING.ttl());
        application.finishStep();
        if (change == Change.FAILBACK) {
            requireResumed();
        } else {
            requireTakeover(HANDOVER_TIME, Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED);
        }
    }

    /** Only a failback leaves the work alone, until another change replaces it. */
    void waitForInterrupt(Change change) {
        application.awaitInterrupt();
        begin(change);
        scripts.await(work::isStopping, Duration.ofMinutes(1), Invariant.SCRIPT_COMPLETES, "a stop");
        var patience = stopTimeout().plus(Setup.TIMING.trust()).minusMillis(100);
        simulation.runFor(change == Change.FAILBACK ? LONG_STEP : patience);
        if (!work.isRunning()) {
            throw new InvariantViolation(Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED, work + " was interrupted too early");
        }
        if (change == Change.FAILBACK) {
            begin(drawChange());
        }
        requireTakeover(Setup.TIMING.ttl(), Invariant.STUCK_WORK_IS_REPLACED);
    }

    void force(Change change) {
        beginStuck(change);
        stepDown(Optional.empty(), /* forced= */ true);
        requireTakeoverAtLimit(Duration.ZERO);
    }

    /** An application that shuts down is expected to fail its health checks. */
    void failHealthCheck(Change change) {
        if (change == Change.APPLICATION_SHUTDOWN) {
            leader.setApplicationHealthy(false);
            if (simulation.random().nextBoolean()) {
                application.hang();
                application.announceShutdown();
                simulation.runFor(LONG_STEP);
            }
            waitForLongStep(change);
            return;
        }
        beginStuck(change);
        leader.setApplicationHealthy(false);
        requireTakeoverAtLimit(Setup.TIMING.renewInterval().multipliedBy(4));
    }

    void hangInCleanup() {
        checker.allowOverlap();
        application.failAndHang();
        requireTakeoverAtLimit(Duration.ZERO);
    }

    /** The instance exits without waiting, but its successor must still wait for the session's last deadline. */
    void repeatSigterm(Change change) {
        beginStuck(change);
        begin(Change.INSTANCE_SHUTDOWN);
        leader.cancelWaits();
        scripts.await(leader::hasShutDown, Setup.TIMING.ttl(), Invariant.STUCK_WORK_IS_REPLACED, "the exit");
        requireTakeoverAtLimit(Duration.ZERO);
    }

    private void begin(Change change) {
        switch (change) {
            case FAILBACK -> {} // It begins when its delay has passed.
            case SWITCHOVER -> stepDown(Optional.empty(), /* forced= */ false);
            case TRANSFER -> stepDown(Optional.of(standby), /* forced= */ false);
            case APPLICATION_SHUTDOWN -> application.shutDown();
            case INSTANCE_SHUTDOWN -> {
                if (!leader.work().isShutdownRequested()) {
                    leader.handOver(Duration.ofSeconds(15));
                }
            }
        }
    }

    private void beginAndExceedTimeout(Change change) {
        beginHung(change);
        simulation.runFor(LONG_STEP);
        checker.requireStatus(GroupStatus.State.DEGRADED, Invariant.P10_STATUS_SHOWS_FAILURES);
    }

    /** Returns before or after the stop timeout, and expects that the limit will be enforced. */
    private void beginStuck(Change change) {
        if (simulation.random().nextBoolean()) {
            beginAndExceedTimeout(change);
        } else {
            beginHung(change);
        }
        checker.allowOverlap();
    }

    private void beginHung(Change change) {
        application.hang();
        begin(change);
        scripts.await(work::isStopping, Duration.ofMinutes(1), Invariant.SCRIPT_COMPLETES, "a stop");
    }

    private void stepDown(Optional<SimulatedInstance> successor, boolean forced) {
        simulation
                .operators()
                .issueStepDown(simulation.stores().leadershipStore().latestTerm(), successor, Duration.ZERO, forced);
    }

    private void requireResumed() {
        scripts.await(
                () -> simulation
                        .hosts()
                        .current()
                        .filter(it -> it.term() == work.term())
                        .isPresent(),
                Setup.TIMING.ttl(),
                Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED,
                "work in term " + work.term());
    }

    private void requireTakeoverAtLimit(Duration detectionTime) {
        requireTakeover(detectionTime.plus(stopTimeout()).plus(Setup.TIMING.ttl()), Invariant.STUCK_WORK_IS_REPLACED);
    }

    private void requireTakeover(Duration limit, Invariant invariant) {
        scripts.requireWorkOn(standby.identity().name(), limit, invariant);
    }

    private Duration stopTimeout() {
        return simulation.sessions().orElseThrow().stopTimeout();
    }
}
