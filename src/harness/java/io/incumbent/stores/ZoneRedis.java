package io.incumbent.stores;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;

/** A Redis server and a Sentinel in each zone of a {@link ZoneNetwork}. The Sentinels perform all failovers. */
public final class ZoneRedis implements AutoCloseable {

    private static final String MASTER_NAME = "primary";

    /**
     * The short timeout makes a partitioned primary drop its replicas during a fault. The user has the permissions that
     * earlier releases documented, which do not include WAIT.
     */
    private static final String SERVER_SETTINGS = """
            save ""
            repl-ping-replica-period 1
            repl-timeout 8
            repl-diskless-sync-delay 0
            user app on >secret resetkeys ~incumbent:* resetchannels &incumbent:* +eval +get +set +type +pttl +del \
            +hget +hset +hmget +publish +subscribe +hello +info +select +asking
            """;

    private final ZoneNetwork network;
    private final Map<Zone, ZoneRedisProcess> servers = new HashMap<>();
    private final Map<Zone, ZoneRedisProcess> sentinels = new HashMap<>();

    /** Starts with the primary in the first zone. The processes are killed when the process group closes. */
    public ZoneRedis(ProcessGroup processes, ZoneNetwork network) throws IOException {
        this.network = network;
        var executable = RedisServer.extractExecutable(processes.directory());
        var first = network.zones().getFirst();
        servers.put(first, new ZoneRedisProcess(processes, first, executable, SERVER_SETTINGS));
        var primary = first.address() + " " + server(first).port();
        for (var zone : network.others(first)) {
            servers.put(
                    zone, new ZoneRedisProcess(processes, zone, executable, SERVER_SETTINGS + "replicaof " + primary));
        }
        // Sentinel looks for replicas when it starts, and then only every ten seconds.
        eventually("Redis replicates").untilAsserted(() -> assertReplicating(first));
        var settings = """
                user app on >secret +hello +sentinel
                sentinel monitor %1$s %2$s 2
                sentinel down-after-milliseconds %1$s 5000
                sentinel failover-timeout %1$s 10000
                """.formatted(MASTER_NAME, primary);
        for (var zone : network.zones()) {
            sentinels.put(zone, new ZoneRedisProcess(processes, zone, executable, settings, "--sentinel"));
        }
    }

    /** Returns the settings of an instance that may not use WAIT, and has one user for Redis and the Sentinels. */
    public Map<String, String> restrictedEnvironment() {
        return environment("app:secret@");
    }

    /** Returns the settings of an instance that may use every command, and has a separate user for the Sentinels. */
    public Map<String, String> unrestrictedEnvironment() {
        var environment = new HashMap<>(environment(""));
        environment.put("INCUMBENT_REDIS_SENTINEL_USERNAME", "app");
        environment.put("INCUMBENT_REDIS_SENTINEL_PASSWORD", "secret");
        return environment;
    }

    private Map<String, String> environment(String credentials) {
        var hosts = network.zones().stream()
                .map(zone -> "redis://" + credentials + zone.address() + ":"
                        + sentinel(zone).port())
                .collect(joining(","));
        return Map.of(
                "INCUMBENT_REDIS_HOSTS", hosts,
                "QUARKUS_REDIS_CLIENT_TYPE", "sentinel",
                "QUARKUS_REDIS_MASTER_NAME", MASTER_NAME);
    }

    /** Waits until both replicas are online and every Sentinel could fail over, and returns the primary's zone. */
    public Zone awaitHealthy() {
        eventually("Redis and the Sentinels are healthy").untilAsserted(() -> {
            assertReplicating(primaryAccordingTo(network.zones()));
            for (var sentinel : sentinels.values()) {
                var replicas = sentinel.withClient(client -> client.sentinelReplicas(MASTER_NAME));
                assertThat(replicas)
                        .extracting(replica -> replica.get("flags") + " " + replica.get("master-link-status"))
                        .containsExactly("slave ok", "slave ok");
                var peers = sentinel.withClient(client -> client.sentinelSentinels(MASTER_NAME));
                assertThat(peers).extracting(peer -> peer.get("flags")).containsExactly("sentinel", "sentinel");
            }
        });
        return primaryAccordingTo(network.zones());
    }

    /** Makes the next failover promote the replica in this zone. Otherwise, random run IDs would decide. */
    public void prefer(Zone preferred) {
        servers.forEach((zone, server) -> server.withClient(
                client -> client.configSet("replica-priority", zone.equals(preferred) ? "1" : "100")));
    }

    /** Waits until the Sentinels of the zones agree on a primary among them, and that primary accepts writes. */
    public void awaitWritable(List<Zone> zones) {
        eventually("Redis is writable in " + zones).untilAsserted(() -> {
            var primary = primaryAccordingTo(zones);
            assertThat(primary).isIn(zones);
            server(primary).withClient(client -> client.set("writable", "yes"));
        });
    }

    /** Waits until the server in a partitioned zone has given up its replication links. */
    public void awaitReplicationTimeout(Zone zone) {
        eventually("replication has timed out in " + zone).untilAsserted(() -> assertThat(replication(zone))
                .doesNotContain("state=online", "master_link_status:up"));
    }

    public void kill(Zone zone) throws IOException {
        server(zone).kill();
        sentinel(zone).kill();
    }

    public void startAgain(Zone zone) throws IOException {
        server(zone).startAgain();
        sentinel(zone).startAgain();
    }

    private Zone primaryAccordingTo(List<Zone> zones) {
        var addresses = zones.stream()
                .map(zone -> sentinel(zone)
                        .withClient(client -> client.sentinelGetMasterAddrByName(MASTER_NAME))
                        .getFirst())
                .distinct()
                .toList();
        assertThat(addresses).as("the primaries that the Sentinels name").hasSize(1);
        return network.zones().stream()
                .filter(zone -> addresses.contains(zone.address()))
                .findFirst()
                .orElseThrow();
    }

    private void assertReplicating(Zone primary) {
        var replication = replication(primary);
        for (var zone : network.others(primary)) {
            assertThat(replication).contains("port=" + server(zone).port() + ",state=online");
        }
    }

    private String replication(Zone zone) {
        return server(zone).withClient(client -> client.info("replication"));
    }

    private ZoneRedisProcess server(Zone zone) {
        return requireNonNull(servers.get(zone));
    }

    private ZoneRedisProcess sentinel(Zone zone) {
        return requireNonNull(sentinels.get(zone));
    }

    private static ConditionFactory eventually(String condition) {
        return await(condition)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions();
    }

    @Override
    public void close() {
        servers.values().forEach(ZoneRedisProcess::close);
        sentinels.values().forEach(ZoneRedisProcess::close);
    }
}
