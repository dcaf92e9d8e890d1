package io.incumbent.election.redis.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.RedisServer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Verifies that the client does not depend on a Redis Cluster node that does not hold the lease. */
@NeedsServers
@Extended
class ClusterClientTest {

    private final Vertx vertx = Vertx.vertx();
    private final RedisServer owner = startNode();
    private final RedisServer other = startNode();
    private final RedisOptions options = new RedisOptions().setType(RedisClientType.CLUSTER);

    @BeforeEach
    void formCluster() {
        owner.withClient(
                jedis -> jedis.clusterAddSlots(IntStream.range(0, 16_384).toArray()));
        other.withClient(jedis -> jedis.clusterMeet("127.0.0.1", owner.port()));
        for (var node : List.of(owner, other)) {
            await().atMost(60, SECONDS)
                    .until(() -> node.withClient(Jedis::clusterInfo).contains("cluster_state:ok"));
        }
    }

    @AfterEach
    void stop() {
        vertx.close();
        owner.close();
        other.close();
    }

    /** The default connect timeout of one minute exceeds the wait for the response. */
    @Test
    void skipsSilentSeed() throws Exception {
        other.pause();

        assertThat(write(connect(other.url(), owner.url()))).isEqualTo("OK");
    }

    @Test
    void movesSubscriptionToNodeThatHoldsLease() throws Exception {
        options.getNetClientOptions().setConnectTimeout(1_000);
        var client = connect(other.url());
        var ended = new CompletableFuture<Boolean>();
        var subscribe = Request.cmd(Command.SUBSCRIBE).arg("channel");
        result(result(client.connect())
                .handler(_ -> {})
                .endHandler(_ -> ended.complete(true))
                .send(subscribe));
        assertThat(write(client)).isEqualTo("OK");
        other.pause();

        assertThat(ended.get(30, SECONDS)).isTrue();
        result(result(client.connect()).handler(_ -> {}).send(subscribe));
        await().until(() -> owner.withClient(jedis -> jedis.publish("channel", "")) == 1);
    }

    /** A store check closes its client, and the cleanup timer later closes some of the connections again. */
    @Test
    void closedClientCanBeClosedAgainAndOpensNoConnection() throws Exception {
        var client = connect(other.url());
        assertThat(write(client)).isEqualTo("OK");

        client.close();
        client.close();

        assertThatThrownBy(() -> write(client)).hasMessageContaining("closed");
    }

    @Test
    void reportsThatNodeWithLeaseIsUnreachable() {
        owner.stop();

        assertThatThrownBy(() -> write(connect(other.url())))
                .hasMessageContaining("127.0.0.1:" + owner.port())
                .extracting(RedisFailure::of)
                .isEqualTo(RedisFailure.UNREACHABLE);
    }

    private static RedisServer startNode() {
        return RedisServer.start(
                Ports.freeForRedisCluster(), "--cluster-enabled", "yes", "--cluster-announce-ip", "127.0.0.1");
    }

    private Redis connect(String... seeds) {
        return ClientOptions.createClient(
                vertx, options.setEndpoints(List.of(seeds)), () -> new RedisCredentials("", ""));
    }

    private static String write(Redis client) throws Exception {
        return result(
                client.send(Request.cmd(Command.SET).arg("lease").arg("value")).map(String::valueOf));
    }

    private static <T extends @Nullable Object> T result(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(30, SECONDS);
    }
}
