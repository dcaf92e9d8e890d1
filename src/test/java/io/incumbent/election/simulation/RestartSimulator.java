package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.random.RandomGenerator;

/**
 * Simulates process restarts that reuse a runtime directory. Also simulates a program that checks leadership just
 * before the leader crashes and keeps acting on the result.
 */
final class RestartSimulator {

    private final Simulation simulation;
    private final PlantedBug bug;
    private final RandomGenerator random;
    private final boolean enabled;
    private long reportedValidityEnd = -1;
    private String crashedLeaderId = "";

    RestartSimulator(Simulation simulation) {
        this.simulation = simulation;
        this.bug = simulation.parameters().bug();
        this.random = simulation.random();
        this.enabled = simulation.parameters().restarts();
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Decides whether the replacement starts before the stopping process has exited. */
    boolean shouldOverlap(SimulatedInstance predecessor) {
        return enabled && !predecessor.crashed() && random.nextInt(3) == 0;
    }

    /**
     * Picks the runtime directory for the replacement of {@code predecessor}: a new one, the same one, or a copy of
     * one that is in use.
     */
    SimulatedDirectory pickDirectory(SimulatedInstance predecessor) {
        return switch (enabled ? random.nextInt(5) : 0) {
            case 0 -> new SimulatedDirectory();
            case 1 -> {
                var all = simulation.instances();
                yield copyDirectory(all.get(random.nextInt(all.size())));
            }
            default -> predecessor.directory();
        };
    }

    SimulatedDirectory copyDirectory(SimulatedInstance owner) {
        return owner.directory().copy(bug);
    }

    /** Randomly simulates a program that checked leadership just before the crash and still relies on the result. */
    void onCrash(SimulatedInstance leader) {
        if (enabled && leader.verifiedRecord().isPresent() && !leader.paused() && random.nextBoolean()) {
            simulation.recordCoverage(CoverageScenario.RELIED_ON_DEAD_LEADER);
            reportedValidityEnd = leader.reportValidity(bug != PlantedBug.REPORTED_VALIDITY_NOT_RECORDED);
            crashedLeaderId = leader.toString();
        }
    }

    /** Returns the real time at which the validity period reported by the crashed leader expires. */
    long reportedValidityEnd() {
        return reportedValidityEnd;
    }

    void checkNewLeader(SimulatedInstance activeLeader) {
        if (simulation.scheduler().now() < reportedValidityEnd) {
            throw new InvariantViolation(
                    Invariant.P1_AT_MOST_ONE_LEADER,
                    activeLeader + " is leader while a program relies on " + crashedLeaderId);
        }
    }
}
