package io.incumbent.election.simulation;

import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The three zones that hold the instances and the servers of both stores. One zone at a time can be cut off. An
 * isolated primary keeps responding within its zone, and the other zones lack that store until a replica is promoted.
 */
final class Zones {
    static final int COUNT = 3;

    private static final int NONE = -1;

    private final Simulation simulation;

    /** The processes of one machine share a runtime directory. */
    private final Map<SimulatedDirectory, Integer> machines = new HashMap<>();

    private final List<Integer> redisReplicas = new ArrayList<>();
    private int redisPrimary;
    private int postgresPrimary;
    private boolean synchronous;

    private int isolated = NONE;
    private long isolatedAt;
    private Optional<FakeLease> isolatedRedis = Optional.empty();
    private boolean isolatedPostgresResponds;
    private int replicasWithIsolatedRedis;

    Zones(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Assigns the machines to the zones in turn. */
    void place(SimulatedInstance instance) {
        machines.putIfAbsent(instance.directory(), machines.size() % COUNT);
    }

    int of(SimulatedInstance instance) {
        return Objects.requireNonNull(machines.get(instance.directory()));
    }

    void placeRedis(int primary, List<Integer> replicas) {
        simulation.log("redis", () -> "has its primary in zone " + primary + " and replicas in " + replicas);
        redisPrimary = primary;
        redisReplicas.clear();
        redisReplicas.addAll(replicas);
    }

    /** Each of the other zones has a replica. */
    void placePostgres(int primary, boolean replicatesSynchronously) {
        simulation.log("postgresql", () -> "is in zone " + primary + ", synchronous=" + replicatesSynchronously);
        postgresPrimary = primary;
        synchronous = replicatesSynchronously;
    }

    /** From now on, the shared Redis of the run stands for the replica that will be promoted. */
    void cutOff(int zone) {
        isolated = zone;
        isolatedAt = simulation.scheduler().now();
        isolatedPostgresResponds = postgresPrimary == zone;
        if (redisPrimary == zone) {
            isolatedRedis = Optional.of(simulation.stores().lease(Store.REDIS).copy());
            replicasWithIsolatedRedis = Collections.frequency(redisReplicas, zone);
        }
        simulation.log("network", () -> "cuts off zone " + zone + " with " + isolatedInstances());
    }

    void lose(int zone) {
        cutOff(zone);
        simulation.log("network", () -> "zone " + zone + " is lost");
        isolatedInstances().forEach(SimulatedInstance::crash);
        isolatedRedis = Optional.empty();
        stopIsolatedPostgres();
    }

    void stopIsolatedPostgres() {
        if (isolatedPostgresResponds) {
            simulation.log("postgresql", "stops its isolated primary");
            isolatedPostgresResponds = false;
        }
    }

    /** Promotes a replica if the primary is isolated. The old primary will return as a replica. */
    void failOverRedis() {
        if (redisPrimary == isolated) {
            redisPrimary = redisReplicas.stream()
                    .filter(zone -> zone != isolated)
                    .findFirst()
                    .orElseThrow();
            redisReplicas.set(redisReplicas.indexOf(redisPrimary), isolated);
            simulation.stores().lease(Store.REDIS).changeServerId();
            simulation.log("redis", () -> "promotes the replica in zone " + redisPrimary);
            simulation.recordCoverage(CoverageScenario.REDIS_PROMOTED_IN_OTHER_ZONE);
        }
    }

    /** Promotes a replica if the primary is isolated. An asynchronous replica lacks all commits since the cut. */
    void failOverPostgres() {
        if (postgresPrimary == isolated) {
            postgresPrimary = (isolated + 1) % COUNT;
            simulation.recordCoverage(CoverageScenario.POSTGRESQL_PROMOTED_IN_OTHER_ZONE);
            simulation
                    .stores()
                    .promotePostgresReplica(synchronous ? simulation.scheduler().now() : isolatedAt);
            if (simulation.stores().leadershipStore().timeline().isHidden()) {
                simulation.checker().forgetLostTerms();
            }
        }
    }

    /** Ends the partition, after both stores have failed over. */
    void reconnect() {
        simulation.log("network", () -> "reconnects zone " + isolated);
        isolated = NONE;
        isolatedRedis = Optional.empty();
    }

    boolean canReach(SimulatedInstance instance, Store store) {
        return switch (store) {
            case REDIS -> isIsolated(instance) ? isolatedRedis.isPresent() : redisPrimary != isolated;
            case POSTGRESQL -> isIsolated(instance) ? isolatedPostgresResponds : postgresPrimary != isolated;
        };
    }

    boolean commitsStall(SimulatedInstance instance) {
        return synchronous && isIsolated(instance);
    }

    Optional<FakeLease> isolatedRedisOf(SimulatedInstance instance) {
        return isIsolated(instance) ? isolatedRedis : Optional.empty();
    }

    /** Returns how many replicas receive the writes of the Redis primary that the instance uses. */
    int reachableReplicas(SimulatedInstance instance) {
        return isIsolated(instance)
                ? replicasWithIsolatedRedis
                : redisReplicas.size() - Collections.frequency(redisReplicas, isolated);
    }

    /** Returns how many replicas that primary lists. It drops a silent one only after a timeout. */
    int listedReplicas(SimulatedInstance instance) {
        long timeout = simulation.parameters().timing().ttl().multipliedBy(2).toNanos();
        return simulation.scheduler().now() - isolatedAt < timeout ? redisReplicas.size() : reachableReplicas(instance);
    }

    boolean isIsolated(SimulatedInstance instance) {
        return isolated != NONE && of(instance) == isolated;
    }

    private List<SimulatedInstance> isolatedInstances() {
        return simulation.instances().stream().filter(this::isIsolated).toList();
    }
}
