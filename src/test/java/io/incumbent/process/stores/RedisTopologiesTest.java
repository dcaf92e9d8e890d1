package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisSentinel;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Verifies that Redis Cluster and Redis Sentinel work through configuration alone, without topology-specific code. */
@NeedsProcesses
@Extended
class RedisTopologiesTest {

    private static final int SLOTS = 16_384;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final PostgresServer POSTGRES = PostgresServer.shared();

    @Test
    void leaderRenewsAndHandsOverOnRedisCluster() throws Exception {
        try (var redis = startClusterNode()) {
            redis.withClient(RedisTopologiesTest::assignAllSlots);
            redis.withClient(RedisTopologiesTest::createUser);
            Awaitility.await("the Redis cluster is ready")
                    .until(() -> redis.withClient(Jedis::clusterInfo).contains("cluster_state:ok"));
            var clientSettings = Map.of(
                    "INCUMBENT_REDIS_HOSTS", withCredentials(redis.url()), "QUARKUS_REDIS_CLIENT_TYPE", "cluster");
            try (var cluster = cluster(redis, clientSettings)) {
                assertRenewsAndHandsOver(cluster, redis);
            }
        }
    }

    @Test
    void rideThroughNeedsClusterReplicaUntilSettingOverridesIt() throws Exception {
        try (var primary = startClusterNode();
                var replica = startClusterNode();
                var cluster = cluster(
                        primary,
                        Map.of(
                                "QUARKUS_REDIS_CLIENT_TYPE",
                                "cluster",
                                "INCUMBENT_REDIS_HOSTS",
                                replica.url() + "," + primary.url(),
                                "INCUMBENT_ELECTION_DATABASE_OUTAGE",
                                "ride-through",
                                "INCUMBENT_ELECTION_TTL",
                                "1m"))) {
            primary.withClient(RedisTopologiesTest::assignAllSlots);
            replica.withClient(redis -> redis.clusterMeet("127.0.0.1", primary.port()));
            var primaryId = primary.withClient(Jedis::clusterMyId);
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> replica.withClient(redis -> redis.clusterReplicate(primaryId))
                            .equals("OK"));
            var leader = cluster.start();
            cluster.awaitLeadership(leader);
            cluster.awaitRows("SELECT redis_replicas FROM instance_metadata", "1");
            awaitStatus(cluster, leader, "/rideThrough/available", "true");
            awaitRideThroughMetric(cluster, leader, "available");

            try (var blocker = PostgresServer.connect(cluster.setting("INCUMBENT_DATABASE_URL"))) {
                blocker.setAutoCommit(false);
                blocker.createStatement().execute("SELECT FROM leadership FOR SHARE");
                awaitStatus(cluster, leader, "/title", "riding through");
            }

            replica.stop();
            leader.stop();
            leader.awaitExit();
            var restarted = cluster.start();
            var setting = "incumbent.redis.replicas";
            awaitStatus(cluster, restarted, "/rideThrough/reason", setting);
            awaitStatus(cluster, restarted, "/state", "no_standby");
            awaitRideThroughMetric(cluster, restarted, "unavailable");
            Awaitility.await()
                    .untilAsserted(() -> assertThat(cluster.log(restarted)).contains(setting));
            assertThat(cluster.execute(Map.of(), 0, "check"))
                    .containsPattern("warning +redis.replicas")
                    .contains(setting);
            assertThat(cluster.execute(Map.of(), 0, "status", "--url", "http://127.0.0.1:" + restarted.httpPort()))
                    .containsPattern("Ride-through: unavailable.*" + setting);

            var configured = cluster.start(Map.of("INCUMBENT_REDIS_REPLICAS", "0"));
            restarted.stop();
            awaitStatus(cluster, configured, "/rideThrough/available", "true");

            replica.startAgain();
            awaitStatus(cluster, configured, "/title", "ride-through unsafe");
            awaitRideThroughMetric(cluster, configured, "unsafe");
            awaitRideThroughMetric(cluster, cluster.run(Map.of(), "observe"), "unsafe");
        }
    }

    private static void awaitRideThroughMetric(InstanceCluster cluster, InstanceProcess process, String state) {
        Awaitility.await("the ride-through is " + state)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> cluster.metric(process, "incumbent_ride_through_state", "state=\"" + state) == 1);
    }

    private static void awaitStatus(InstanceCluster cluster, InstanceProcess instance, String field, String text) {
        Awaitility.await(field)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.client()
                                .getJson(instance.httpPort(), "/status")
                                .map(status -> status.at(field).asText())
                                .orElse(""))
                        .contains(text));
    }

    private static RedisServer startClusterNode() {
        return RedisServer.start(
                Ports.freeForRedisCluster(), "--cluster-enabled", "yes", "--cluster-announce-ip", "127.0.0.1");
    }

    /** Creates a user with exactly the permissions that docs/operations/redis.md lists. */
    private static String createUser(Jedis redis) {
        try {
            var permissions = Pattern.compile("ACL SETUSER <user> (resetkeys .*)")
                    .matcher(Files.readString(Path.of("docs/operations/redis.md")))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            return redis.aclSetUser("app", ("reset on >secret " + permissions).split(" "));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String withCredentials(String url) {
        return url.replace("://", "://app:secret@");
    }

    private static String assignAllSlots(Jedis redis) {
        return redis.clusterAddSlots(IntStream.range(0, SLOTS).toArray());
    }

    /**
     * A Sentinel failover may lose the lease. PostgreSQL still holds the term, so either the same leader continues or a
     * new leader takes over with a higher term.
     */
    @Test
    void recoversLeadershipAfterSentinelFailover() throws Exception {
        try (var primary = RedisServer.start();
                var replica = RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port()));
                var processes = ProcessGroup.named("incumbent-sentinel").open()) {
            var sentinel = RedisSentinel.startMonitoring(processes, primary);
            Awaitility.await("the replica is known").atMost(TIMEOUT).until(() -> sentinel.replicaCount() == 1);
            primary.withClient(RedisTopologiesTest::createUser);
            replica.withClient(RedisTopologiesTest::createUser);
            try (var jedis = new Jedis(URI.create(sentinel.url()))) {
                jedis.aclSetUser("app", "reset", "on", ">secret", "+hello", "+sentinel");
            }
            try (var cluster = cluster(primary, sentinelSettings(sentinel))) {
                cluster.start();
                cluster.start();
                var leader = cluster.awaitLeader();
                long term = cluster.leaderTerm(leader);
                awaitStoreCheck(primary);

                primary.stop();
                Awaitility.await("promoted").atMost(TIMEOUT).until(() -> sentinel.primaryPort() == replica.port());
                var replicatedLease = replica.withClient(jedis -> "" + jedis.get(leaseKey(cluster)));
                Awaitility.await("a leader holds a lease from the new primary")
                        .atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> replica.withClient(jedis -> jedis.exists(leaseKey(cluster)))
                                && !replicatedLease.equals(
                                        replica.withClient(jedis -> "" + jedis.get(leaseKey(cluster))))
                                && cluster.leaders().size() == 1
                                && cluster.awaitView(cluster.leaders().getFirst())
                                                .term()
                                                .orElse(0)
                                        >= term);
            }
        }
    }

    private static void assertRenewsAndHandsOver(InstanceCluster cluster, RedisServer redis) throws Exception {
        cluster.start();
        cluster.start();
        var leader = cluster.awaitLeader();
        long term = cluster.leaderTerm(leader);
        cluster.awaitRenewals(leader, 2);
        awaitStoreCheck(redis);
        assertThat(cluster.leaderTerm(leader)).isEqualTo(term);

        leader.stop();
        var standby = cluster.others(leader).getFirst();
        cluster.awaitLeadership(standby);
        assertThat(leader.awaitExit()).isIn(0, 143);
        assertThat(cluster.log(leader)).doesNotContain("Exception");
    }

    /** While the leader stays the same, only a store check deletes a key. Its second DEL is its last write. */
    private static void awaitStoreCheck(RedisServer redis) {
        redis.withClient(Jedis::configResetStat);
        Awaitility.await("a store check")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(redis.<String>withClient(jedis -> jedis.info("commandstats")))
                        .containsPattern("cmdstat_del:calls=(?!1,)"));
    }

    private static Map<String, String> sentinelSettings(RedisSentinel sentinel) {
        return Map.of(
                "INCUMBENT_REDIS_HOSTS",
                withCredentials(sentinel.url()),
                "QUARKUS_REDIS_CLIENT_TYPE",
                "sentinel",
                "QUARKUS_REDIS_MASTER_NAME",
                RedisSentinel.PRIMARY);
    }

    private static InstanceCluster cluster(RedisServer redis, Map<String, String> clientSettings) throws IOException {
        var stores = InstanceCluster.withOverrides(
                InstanceCluster.storeEnvironment(POSTGRES, POSTGRES.newDatabase(), redis), clientSettings);
        return InstanceCluster.of(InstanceCluster.withOverrides(InstanceCluster.FREQUENT_RENEWALS, stores));
    }

    private static String leaseKey(InstanceCluster cluster) {
        return "incumbent:{" + cluster.group() + "}:lease";
    }
}
