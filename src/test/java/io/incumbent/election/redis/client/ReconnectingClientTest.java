package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.RedisLease;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.RedisServer;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.ClientKillParams;

/**
 * Tests that the Redis client recovers after Redis reaches its connection limit, the password changes, or a cluster
 * node fails.
 */
@NeedsServers
class ReconnectingClientTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final RedisKeys KEYS = RedisKeys.of("orders");
    private static final Bid BID = new Bid("a", 1);
    private static final int CLUSTER_SLOT_COUNT = 16_384;

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await().atMost(Duration.ofSeconds(60));
    }

    /** The Vert.x client leaks a pool slot for each connection that Redis rejects because of {@code maxclients}. */
    @Test
    void recoversAfterMaxClientsWasReached() {
        try (var server = RedisServer.start()) {
            var options = options(server.url()).setMaxPoolSize(1).setMaxPoolWaiting(1);
            options.getNetClientOptions().setConnectTimeout(250); // A rejected attempt hangs until it times out.
            var redis = client(options, "");
            server.withClient(admin -> {
                admin.configSet("maxclients", "1");
                for (int i = 0; i < 4; i++) {
                    assertThat(pingFails(redis)).isTrue();
                }
                return admin.configSet("maxclients", "100");
            });

            await().until(() -> !pingFails(redis));
        }
    }

    @Test
    void usesChangedPasswordForNextConnection() {
        try (var server = RedisServer.start()) {
            server.withClient(admin -> admin.configSet("requirepass", "first"));
            var password = new String[] {"first"};
            var redis = Redis.newInstance(ClientOptions.createClient(
                    vertx.getDelegate(), options(server.url()), () -> new RedisCredentials("", password[0])));
            assertThat(pingFails(redis)).isFalse();

            password[0] = "next";
            assertThat(pingFails(redis))
                    .as("ping after the password changed on the client only")
                    .isFalse();
            server.withClient(admin -> {
                admin.auth("first");
                admin.configSet("requirepass", "next");
                return admin.clientKill(ClientKillParams.clientKillParams().skipMe(ClientKillParams.SkipMe.YES));
            });

            await().until(() -> !pingFails(redis));
        }
    }

    /** The test cluster has three primaries, plus one replica of the primary that owns the lease key. */
    @Test
    void leaseDependsOnlyOnOwningClusterNode() {
        var nodes = IntStream.range(0, 4)
                .mapToObj(_ -> RedisServer.start(
                        Ports.freeForRedisCluster(), "--cluster-enabled", "yes", "--cluster-node-timeout", "2000"))
                .toList();
        try {
            var owner = nodes.get(formCluster(nodes));
            var others =
                    nodes.subList(0, 3).stream().filter(node -> node != owner).toList();
            var options = options(others.getFirst().url()).setType(RedisClientType.CLUSTER);
            others.forEach(node -> options.addConnectionString(node.url()));
            options.addConnectionString(nodes.getLast().url());
            var lease = RedisClients.lease(RedisAPI.api(client(options, "")), KEYS, Duration.ofMinutes(1));
            assertThat(tryRenew(lease)).isTrue();

            others.getFirst().stop();
            assertThat(tryRenew(lease))
                    .as("renewal while an unrelated node is down")
                    .isTrue();
            others.getFirst().startAgain();

            owner.stop();
            nodes.getLast()
                    .withClient(replica ->
                            replica.clusterFailover(redis.clients.jedis.args.ClusterFailoverOption.TAKEOVER));
            await().ignoreExceptions().until(() -> tryRenew(lease));
        } finally {
            nodes.forEach(RedisServer::close);
        }
    }

    private static boolean tryRenew(RedisLease lease) {
        return lease.acquire(BID, Optional.empty(), TIMEOUT) instanceof LeaseResponse.Granted;
    }

    /**
     * Divides the slots among the first three nodes, and makes the last node a replica of the node that owns the lease
     * key. Returns the index of that owner.
     */
    private static int formCluster(List<RedisServer> nodes) {
        int owner = Math.toIntExact(
                nodes.getFirst().withClient(jedis -> jedis.clusterKeySlot(KEYS.lease())) * 3 / CLUSTER_SLOT_COUNT);
        for (int i = 0; i < 3; i++) {
            var slots = IntStream.range((i * CLUSTER_SLOT_COUNT + 2) / 3, ((i + 1) * CLUSTER_SLOT_COUNT + 2) / 3)
                    .toArray();
            nodes.get(i).withClient(jedis -> jedis.clusterAddSlots(slots));
        }
        nodes.forEach(node -> nodes.getFirst().withClient(jedis -> jedis.clusterMeet("127.0.0.1", node.port())));
        await().until(() -> nodes.stream()
                .allMatch(node -> node.withClient(Jedis::clusterInfo).contains("cluster_state:ok")
                        && node.withClient(Jedis::clusterInfo).contains("cluster_known_nodes:4")));
        var id = nodes.get(owner).withClient(Jedis::clusterMyId);
        nodes.getLast().withClient(jedis -> jedis.clusterReplicate(id));
        await().until(() ->
                nodes.getLast().withClient(jedis -> jedis.info("replication")).contains("master_link_status:up"));
        return owner;
    }

    private Redis client(RedisOptions options, String password) {
        return Redis.newInstance(
                ClientOptions.createClient(vertx.getDelegate(), options, () -> new RedisCredentials("", password)));
    }

    private static RedisOptions options(String url) {
        var options = new RedisOptions().setConnectionString(url);
        options.getNetClientOptions().setConnectTimeout(5_000).setHostnameVerificationAlgorithm("");
        return options;
    }

    private static boolean pingFails(Redis redis) {
        try {
            RedisAPI.api(redis).ping(List.of()).await().atMost(TIMEOUT);
            return false;
        } catch (RuntimeException e) {
            return true;
        }
    }
}
