package io.incumbent.election.simulation;

import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The ways in which a group that rides through can lose PostgreSQL, and the instances that predate that feature. */
final class DatabaseOutages {

    private final Simulation simulation;
    private final RandomGenerator random;
    private final List<SimulatedInstance> stalledInstances = new ArrayList<>();
    private Optional<Zone> zone = Optional.empty();
    private int stalls;
    private boolean nextIsReleasedVersion;

    /** Instances that are cut off from PostgreSQL, together with a Redis primary that has been replaced. */
    private record Zone(List<SimulatedInstance> instances, FakeLease oldPrimary) {}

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
                if (simulation.parameters().hasUnreliableRedis() && zone.isEmpty() && random.nextBoolean()) {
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

    void takeDown(Duration duration) {
        simulation.log("postgresql", () -> "down for " + duration);
        simulation.stores().fenceLock().dropAllSessions();
        simulation.network().scheduleOutage(Store.POSTGRESQL, duration);
    }

    /** Partitions the group so that it has two Redis primaries. The writes to the old one are lost afterward. */
    void isolate(List<SimulatedInstance> instances, Duration duration) {
        simulation.log("network", () -> "isolates " + instances + " with the old Redis primary for " + duration);
        simulation.recordCoverage(CoverageScenario.TWO_REDIS_PRIMARIES);
        var newPrimary = simulation.stores().lease(Store.REDIS);
        zone = Optional.of(new Zone(instances, newPrimary.copy()));
        if (random.nextBoolean()) {
            newPrimary.deleteLeaseKey();
        }
        simulation.scheduler().after(duration.toNanos(), () -> zone = Optional.empty());
    }

    Optional<FakeLease> oldPrimaryOf(SimulatedInstance instance) {
        return zone.filter(it -> it.instances().contains(instance)).map(Zone::oldPrimary);
    }

    /** Leaves an instance connected to a former primary, which waits forever for its synchronous replica. */
    void stallCommitsOf(SimulatedInstance instance) {
        stalledInstances.add(instance);
    }

    boolean commitsStall(SimulatedInstance instance) {
        return stalls > 0 || stalledInstances.contains(instance);
    }

    /** Starts an instance that never consents, and that takes the notification of a request for a release. */
    void startReleasedVersion() {
        nextIsReleasedVersion = true;
        simulation.startInstance();
        nextIsReleasedVersion = false;
    }

    boolean startsReleasedVersion() {
        return nextIsReleasedVersion;
    }
}
