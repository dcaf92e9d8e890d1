package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulationParameters.Feature;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Injects random health check failures and recoveries into the monitored applications. */
final class ApplicationFaults {

    private static final Duration GRACE_PERIOD = Duration.ofSeconds(4);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final boolean enabled;

    ApplicationFaults(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.enabled = simulation.parameters().feature() == Feature.HEALTH_CHECKS
                || simulation.setup().isPresent();
    }

    /** Returns whether the instances in this run have an application with a health check. */
    boolean isEnabled() {
        return enabled;
    }

    void injectFaults() {
        if (enabled && !simulation.healed()) {
            var instances = simulation.instances();
            if (random.nextInt(3) == 0) {
                setAllHealthy(random.nextBoolean());
            } else {
                setHealthy(instances.get(random.nextInt(instances.size())), random.nextBoolean());
            }
            long ttl = simulation.parameters().timing().ttl().toNanos();
            simulation.scheduler().after(random.nextLong(ttl), this::injectFaults);
        }
    }

    void setAllHealthy(boolean healthy) {
        simulation.instances().forEach(instance -> setHealthy(instance, healthy));
    }

    private void setHealthy(SimulatedInstance instance, boolean healthy) {
        if (enabled) {
            simulation.log(instance.toString(), () -> "application is " + (healthy ? "healthy" : "unhealthy"));
            instance.setApplicationHealthy(healthy);
        }
    }

    /**
     * Checks that a leader with an unhealthy application hands over to a healthy standby, and that it remains the
     * leader if all applications are unhealthy.
     */
    void checkFailover(RecoveryCheck recovery, Duration renewInterval) {
        simulation.ensureRunning(2);
        var leader = recovery.leader();
        if (random.nextBoolean() && simulation.leaseModes().hasConfirmingStandby(leader)) {
            var before = recovery.requireLeaderRecord("after settling");
            setHealthy(leader, false);
            recovery.runFor(renewInterval.multipliedBy(5).plus(GRACE_PERIOD));
            recovery.awaitSlowHandover(before);
            if (!recovery.hasHandedOver(
                    before, recovery.requireLeaderRecord("although only one application is unhealthy"))) {
                throw new InvariantViolation(
                        Invariant.P6_LEADER_AVAILABLE, leader + " is unhealthy but did not hand over to a standby");
            }
            simulation.recordCoverage(CoverageScenario.TAKEOVER_FROM_UNHEALTHY_MEASURED);
        } else {
            checkWhileAllUnhealthy(recovery, renewInterval);
        }
    }

    private void checkWhileAllUnhealthy(RecoveryCheck recovery, Duration renewInterval) {
        setAllHealthy(false);
        recovery.runFor(renewInterval.multipliedBy(5).plus(GRACE_PERIOD));
        var initialLeader = recovery.requireLeaderRecord("while all applications are unhealthy");
        recovery.runFor(simulation.parameters().longestTtl().multipliedBy(3));
        if (!recovery.requireLeaderRecord("while all applications are unhealthy")
                .equals(initialLeader)) {
            throw new InvariantViolation(
                    Invariant.P6_LEADER_AVAILABLE, initialLeader + " handed over to an unhealthy instance");
        }
        simulation.recordCoverage(CoverageScenario.REMAINED_LEADER_WHILE_ALL_UNHEALTHY);
        recovery.leader().crash();
        recovery.runFor(simulation.parameters().longestTtl().multipliedBy(3));
        simulation.checker().currentLeaderRecord().ifPresent(elected -> {
            throw new InvariantViolation(
                    Invariant.INELIGIBLE_IS_NOT_ELECTED, elected + " was elected with an unhealthy application");
        });
        setHealthy(recovery.runningInstances().getFirst(), true);
        recovery.runFor(renewInterval.plus(Duration.ofMillis(500)));
        recovery.requireLeaderRecord("although an application has recovered");
    }
}
