package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Assigns priorities to the instances, and checks that they decide elections without delaying them.
 *
 * <p>Enabled for one in eight seeds, half of them with failback. It uses a separate random generator, so that it does
 * not alter the random sequence of the rest of the simulation.
 */
final class Priorities {

    private final Simulation simulation;
    private final RandomGenerator random;
    private final boolean enabled;
    private final boolean failsBack;

    Priorities(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(Long.rotateLeft(~seed, 17)).split();
        this.enabled = seed % 8 == 7;
        this.failsBack = seed % 16 == 15;
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Returns the priority of an instance that starts now. */
    int draw() {
        return simulation
                .setup()
                .map(setup -> setup.priorities().get(simulation.instances().size()))
                .orElseGet(() -> enabled ? random.nextInt(-1, 4) : 0);
    }

    Optional<Duration> failbackDelay() {
        return simulation.setup().isPresent()
                ? simulation.setup().get().failbackDelay()
                : Optional.of(simulation.parameters().timing().ttl()).filter(_ -> failsBack);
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
                && simulation.leaseModes().isMixed()
                && current.advertisement().priority() > former.advertisement().priority();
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
        if (outranked && !simulation.leaseModes().isMixed() && !parameters.mixedTimings() && skewMillis < 150) {
            throw new InvariantViolation(
                    Invariant.PREFERRED_INSTANCE_LEADS, leader + " is leader with a lower priority, " + context);
        }
    }
}
