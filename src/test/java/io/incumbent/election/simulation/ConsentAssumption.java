package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.platform.time.Deadline;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the one overlap that ride-through permits. Redis has lost the very grant on which a leader's validity
 * period rests, and an instance that this leader does not know is elected during that period. A zone partition never
 * counts as such a loss, because the promoted replica has everything that it has acknowledged.
 */
final class ConsentAssumption {
    private static final Set<Invariant> AFFECTED = EnumSet.of(
            Invariant.P1_AT_MOST_ONE_LEADER, Invariant.P9_ONE_ACTIVE_SESSION, Invariant.P9_ONE_SESSION_PER_TERM);

    private final Simulation simulation;
    private final Map<SimulatedInstance, Role.Leader> latestExtensions = new LinkedHashMap<>();

    /** When Redis last lost the lease, on the clock of each instance. */
    private final Map<SimulatedInstance, Long> lostAt = new HashMap<>();

    private boolean broken;

    ConsentAssumption(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Records that the lease was deleted, overwritten, rolled back or expired early. */
    void onLeaseLost() {
        simulation.instances().forEach(instance -> lostAt.put(instance, instance.now()));
    }

    void onExtension(SimulatedInstance leader, Role.Leader role) {
        latestExtensions.put(leader, role);
    }

    void onElected(SimulatedInstance elected) {
        broken = latestExtensions.entrySet().stream()
                .filter(it -> it.getKey() != elected
                        && restsOnLostGrant(it.getKey(), it.getValue().termTrust()))
                .map(it -> it.getValue().rideThrough().known().orElseThrow().instances())
                .anyMatch(known -> !known.contains(elected.toString()));
    }

    private boolean restsOnLostGrant(SimulatedInstance leader, Deadline trust) {
        var renewedAt = new Deadline(trust.nanos() - leader.timing().trust().toNanos());
        boolean lost = simulation.outages().isSplitOff(leader)
                || (lostAt.containsKey(leader) && renewedAt.hasPassed(lostAt.get(leader)));
        return lost && !trust.hasPassed(leader.now());
    }

    boolean excuses(InvariantViolation violation) {
        return simulation.excuses(
                Exemption.ACKNOWLEDGED_LEASE_LOST, broken && AFFECTED.contains(violation.invariant()));
    }
}
