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

/** A Redis server and a Sentinel in each of three zones. The Sentinels perform all failovers. */
public final class ZoneRedis implements AutoCloseable {

    private static final String MASTER_NAME = "primary";

    /** How quickly the servers and the Sentinels detect a failure. */
    public enum Timings {
        /** Those of Redis. A failover begins after 30 seconds. */
        DEFAULT,
        /** A failover begins after five seconds, and a partitioned primary drops its replicas during a fault. */
        SHORT
    }

    private static final String SHORT_SERVER_TIMINGS = """
            repl-ping-replica-period 1
            repl-timeout 8
            repl-diskless-sync-delay 0
            """;

    private static final String SHORT_SENTINEL_TIMINGS = """
            sentinel down-after-milliseconds %1$s 5000
            sentinel failover-timeout %1$s 10000
            """.formatted(MASTER_NAME);

    /** The user has the permissions that earlier releases documented, which do not include WAIT. */
    private static final String SERVER_SETTINGS = """
            save ""
            user app on >secret resetkeys ~incumbent:* resetchannels &incumbent:* +eval +get +set +type +pttl +del \
            +hget +hset +hmget +publish +subscribe +hello +info +select +asking
            """;

    private final List<Zone> zones;
    private final Duration timeout;
    private final Map<Zone, ZoneRedisProcess> servers = new HashMap<>();
    private final Map<Zone, ZoneRedisProcess> sentinels = new HashMap<>();

    /** Starts with the primary in the first zone. The processes are killed when the process group closes. */
    public ZoneRedis(ProcessGroup processes, List<Zone> zones, Timings timings) throws IOException {
        this.zones = List.copyOf(zones);
        // By default, Sentinels whose votes were split try again only after six minutes.
        this.timeout = Duration.ofMinutes(timings == Timings.SHORT ? 3 : 8);
        var serverSettings = SERVER_SETTINGS + (timings == Timings.SHORT ? SHORT_SERVER_TIMINGS : "");
        var executable = RedisServer.extractExecutable(processes.directory());
        var first = zones.getFirst();
        servers.put(first, new ZoneRedisProcess(processes, first, executable, serverSettings));
        var primary = first.address() + " " + server(first).port();
        for (var zone : others(first)) {
            servers.put(
                    zone, new ZoneRedisProcess(processes, zone, executable, serverSettings + "replicaof " + primary));
        }
        // Sentinel looks for replicas when it starts, and then only every ten seconds.
        eventually("Redis replicates").untilAsserted(() -> assertReplicating(first));
        var settings = """
                user app on >secret +hello +sentinel
                sentinel monitor %s %s 2
                %s
                """.formatted(MASTER_NAME, primary, timings == Timings.SHORT ? SHORT_SENTINEL_TIMINGS : "");
        for (var zone : zones) {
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
        var hosts = zones.stream()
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
            assertReplicating(primaryAccordingTo(zones));
            for (var sentinel : sentinels.values()) {
                var replicas = sentinel.withClient(client -> client.sentinelReplicas(MASTER_NAME));
                assertThat(replicas)
                        .extracting(replica -> replica.get("flags") + " " + replica.get("master-link-status"))
                        .containsExactly("slave ok", "slave ok");
                var peers = sentinel.withClient(client -> client.sentinelSentinels(MASTER_NAME));
                assertThat(peers).extracting(peer -> peer.get("flags")).containsExactly("sentinel", "sentinel");
            }
        });
        return primaryAccordingTo(zones);
    }

    /** Makes the next failover promote the replica in this zone. Otherwise, random run IDs would decide. */
    public void prefer(Zone preferred) {
        servers.forEach((zone, server) -> server.withClient(
                client -> client.configSet("replica-priority", zone.equals(preferred) ? "1" : "100")));
    }

    /** Waits until the Sentinels of the zones agree on a primary among them, and that primary accepts writes. */
    public void awaitWritable(List<Zone> survivors) {
        eventually("Redis is writable in " + survivors).untilAsserted(() -> {
            var primary = primaryAccordingTo(survivors);
            assertThat(primary).isIn(survivors);
            server(primary).withClient(client -> client.set("writable", "yes"));
        });
    }

    /** Waits until the server in a partitioned zone has given up its replication links. */
    public void awaitReplicationTimeout(Zone zone) {
        eventually("replication has timed out in " + zone)
                .untilAsserted(
                        () -> assertThat(replication(zone)).doesNotContain("state=online", "master_link_status:up"));
    }

    public void kill(Zone zone) throws IOException {
        server(zone).kill();
        sentinel(zone).kill();
    }

    public void startAgain(Zone zone) throws IOException {
        server(zone).startAgain();
        sentinel(zone).startAgain();
    }

    private Zone primaryAccordingTo(List<Zone> observers) {
        var addresses = observers.stream()
                .map(zone -> sentinel(zone)
                        .withClient(client -> client.sentinelGetMasterAddrByName(MASTER_NAME))
                        .getFirst())
                .distinct()
                .toList();
        assertThat(addresses).as("the primaries that the Sentinels name").hasSize(1);
        return zones.stream()
                .filter(zone -> addresses.contains(zone.address()))
                .findFirst()
                .orElseThrow();
    }

    private void assertReplicating(Zone primary) {
        var replication = replication(primary);
        for (var zone : others(primary)) {
            assertThat(replication).contains("port=" + server(zone).port() + ",state=online");
        }
    }

    private List<Zone> others(Zone excluded) {
        return zones.stream().filter(zone -> !zone.equals(excluded)).toList();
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

    private ConditionFactory eventually(String condition) {
        return await(condition)
                .atMost(timeout)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions();
    }

    @Override
    public void close() {
        servers.values().forEach(ZoneRedisProcess::close);
        sentinels.values().forEach(ZoneRedisProcess::close);
    }
}
