package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the one overlap that ride-through permits: Redis is unreliable, and an instance that the leader did not
 * know is elected during a validity period that rests on consent.
 */
final class ConsentAssumption {

    private static final Set<Invariant> AFFECTED = EnumSet.of(
            Invariant.P1_AT_MOST_ONE_LEADER, Invariant.P9_ONE_ACTIVE_SESSION, Invariant.P9_ONE_SESSION_PER_TERM);

    private final Map<SimulatedInstance, Role.Leader> latestExtensions = new LinkedHashMap<>();
    private boolean unknownInstanceElected;

    void onExtension(SimulatedInstance leader, Role.Leader role) {
        latestExtensions.put(leader, role);
    }

    void onElected(SimulatedInstance elected) {
        unknownInstanceElected = latestExtensions.entrySet().stream()
                .filter(it -> it.getKey() != elected
                        && !it.getValue().termTrust().hasPassed(it.getKey().now()))
                .map(it -> it.getValue().rideThrough().known().orElseThrow().instances())
                .anyMatch(known -> !known.contains(elected.toString()));
    }

    boolean excuses(InvariantViolation violation, SimulationParameters parameters) {
        return parameters.hasUnreliableRedis() && unknownInstanceElected && AFFECTED.contains(violation.invariant());
    }
}
