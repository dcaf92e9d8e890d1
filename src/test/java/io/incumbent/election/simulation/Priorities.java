package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulationParameters.Feature;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Assigns priorities to the instances, and checks that they decide elections without delaying them. */
final class Priorities {

    private final Simulation simulation;
    private final RandomGenerator random;
    private final boolean enabled;
    private final boolean failsBack;
    private final Map<String, Integer> byHost = new HashMap<>();

    Priorities(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.failsBack = simulation.parameters().feature() == Feature.FAILBACK;
        this.enabled = failsBack || simulation.parameters().feature() == Feature.PRIORITIES;
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Returns the priority of an instance that starts now. */
    int draw(String name) {
        return simulation.workload().dependsOnHost() ? byHost.computeIfAbsent(name, _ -> draw()) : draw();
    }

    void assign(String host, int priority) {
        byHost.put(host, priority);
    }

    private int draw() {
        return simulation
                .setup()
                .map(setup -> setup.priorities().get(simulation.instances().size()))
                .orElseGet(() -> enabled ? random.nextInt(-1, 4) : 0);
    }

    Optional<Duration> failbackDelay() {
        if (simulation.setup().isPresent()) {
            return simulation.setup().get().failbackDelay();
        }
        return failsBack ? Optional.of(simulation.parameters().timing().ttl()) : Optional.empty();
    }

    /** Runs until each failback that may still be due has happened. */
    void awaitFailbacks(RecoveryCheck recovery) {
        if (failsBack) {
            recovery.runFor(simulation.parameters().longestTtl().multipliedBy(10));
            requireHighestPriority(recovery, "although failback is enabled");
            simulation.recordCoverage(CoverageScenario.FAILBACK_MEASURED);
        }
    }

    /** A standby with another lease store confirms its availability only by chance, so a failback can be late. */
    boolean isLateFailback(SimulatedInstance former, SimulatedInstance current) {
        return failsBack
                && current.advertisement().priority() > former.advertisement().priority()
                && simulation.excuses(
                        Exemption.HANDOVER_MISSED, simulation.leaseModes().isMixed());
    }

    /** Checks the leader, unless different settings or clock drift can outweigh the head start of a higher priority. */
    void requireHighestPriority(RecoveryCheck recovery, String context) {
        var leader = recovery.leader();
        boolean outranked = recovery.runningInstances().stream()
                .anyMatch(other -> other.advertisement().priority()
                        > leader.advertisement().priority());
        var parameters = simulation.parameters();
        double skewMillis =
                2 * parameters.drift() * parameters.timing().renewInterval().toMillis();
        boolean outweighed = simulation.leaseModes().isMixed() || parameters.mixedTimings() || skewMillis >= 150;
        if (outranked && !simulation.excuses(Exemption.HEAD_START_OUTWEIGHED, outweighed)) {
            throw new InvariantViolation(
                    Invariant.PREFERRED_INSTANCE_LEADS, leader + " is leader with a lower priority, " + context);
        }
    }
}
