package io.incumbent.election.simulation;

import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The ways in which a group that rides through can lose PostgreSQL. */
final class DatabaseOutages {

    private final Simulation simulation;
    private final RandomGenerator random;
    private final List<SimulatedInstance> stalledInstances = new ArrayList<>();
    private Optional<Split> split = Optional.empty();
    private int stalls;
    private boolean rowLocked;

    /** Instances that are cut off from PostgreSQL, together with a Redis primary that has been replaced. */
    private record Split(List<SimulatedInstance> instances, FakeLease oldPrimary) {}

    DatabaseOutages(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
    }

    /** Injects outages at random times until the run has healed. */
    void injectFaults() {
        long ttl = simulation.parameters().timing().ttl().toNanos();
        simulation.scheduler().after(random.nextLong(2 * ttl), () -> {
            if (!simulation.healed()) {
                var duration = Duration.ofNanos(random.nextLong(3 * ttl));
                if (simulation.parameters().hasUnreliableRedis() && split.isEmpty() && random.nextBoolean()) {
                    isolate(
                            simulation.instances().stream()
                                    .filter(it -> it.verifiedRecord().isPresent() || random.nextInt(3) == 0)
                                    .toList(),
                            duration);
                } else {
                    interrupt(duration);
                }
                injectFaults();
            }
        });
    }

    void interrupt(Duration duration) {
        if (random.nextInt(3) > 0) {
            takeDown(duration);
        } else {
            stallCommits(duration);
        }
    }

    /** Makes PostgreSQL wait for a synchronous replica, while reads and polls still succeed. */
    void stallCommits(Duration duration) {
        simulation.log("postgresql", () -> "cannot commit durably for " + duration);
        stalls++;
        simulation.scheduler().after(duration.toNanos(), () -> stalls--);
    }

    /** Holds a lock on the group's row, which blocks renewals and claims, but no other commit. */
    void lockRow(Duration duration) {
        simulation.log("postgresql", () -> "has the group's row locked for " + duration);
        rowLocked = true;
        simulation.scheduler().after(duration.toNanos(), () -> rowLocked = false);
    }

    boolean isRowLocked() {
        return rowLocked;
    }

    void takeDown(Duration duration) {
        simulation.log("postgresql", () -> "down for " + duration);
        simulation.stores().fenceLock().dropAllSessions();
        simulation.network().scheduleOutage(Store.POSTGRESQL, duration);
    }

    /**
     * Partitions the group so that it has two Redis primaries. Unlike in {@link Zones}, the new one is not among the
     * replicas that acknowledge the writes to the old one, so only consent prevents an overlap.
     */
    void isolate(List<SimulatedInstance> instances, Duration duration) {
        simulation.log("network", () -> "isolates " + instances + " with the old Redis primary for " + duration);
        simulation.recordCoverage(CoverageScenario.TWO_REDIS_PRIMARIES);
        var newPrimary = simulation.stores().lease(Store.REDIS);
        split = Optional.of(new Split(instances, newPrimary.copy()));
        newPrimary.changeServerId();
        if (random.nextBoolean()) {
            newPrimary.deleteLeaseKey();
            simulation.checker().consentAssumption().onLeaseLost();
        }
        simulation.scheduler().after(duration.toNanos(), () -> {
            split = Optional.empty();
            simulation.checker().consentAssumption().onLeaseLost();
        });
    }

    boolean isSplitOff(SimulatedInstance instance) {
        return split.isPresent() && split.get().instances().contains(instance);
    }

    /** Returns the Redis primary that the instance uses, if the rest of the group cannot reach it. */
    Optional<FakeLease> oldPrimaryOf(SimulatedInstance instance) {
        return isSplitOff(instance)
                ? split.map(Split::oldPrimary)
                : simulation.zones().isolatedRedisOf(instance);
    }

    /** Leaves an instance connected to a former primary, which waits forever for its synchronous replica. */
    void stallCommitsOf(SimulatedInstance instance) {
        stalledInstances.add(instance);
    }

    boolean commitsStall(SimulatedInstance instance) {
        return stalls > 0
                || stalledInstances.contains(instance)
                || simulation.zones().commitsStall(instance);
    }
}
