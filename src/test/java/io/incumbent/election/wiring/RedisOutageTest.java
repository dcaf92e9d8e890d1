package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.LeaseResponse.Granted;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.RedisLease;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that calls to an unresponsive Redis time out, and that the client works again after Redis recovers. */
@NeedsServers
@Timeout(120) // Each outage lasts until the calls have failed, so a call without a timeout would hang.
class RedisOutageTest {

    private static final Duration TIMEOUT = Duration.ofMillis(300);
    private static final Duration READ_IDLE_TIMEOUT = Duration.ofSeconds(1);
    private static final Bid OUR_BID = new Bid("ours", 1);

    private RedisServer server;
    private TcpProxy proxy;
    private Vertx vertx;
    private Redis client;
    private RedisLease lease;

    @BeforeEach
    void connect() {
        server = RedisServer.start();
        proxy = new TcpProxy(server.port());
        vertx = Vertx.vertx();
        client = RedisClients.create(vertx, "redis://127.0.0.1:" + proxy.port(), READ_IDLE_TIMEOUT);
        lease = RedisClients.lease(RedisAPI.api(client), RedisKeys.of("orders"), Duration.ofSeconds(10));
        await().ignoreExceptions().until(() -> lease.acquire(OUR_BID, Optional.empty(), TIMEOUT) instanceof Granted);
    }

    @AfterEach
    void close() {
        server.resume();
        client.close();
        vertx.close().await().atMost(Duration.ofSeconds(60));
        proxy.close();
        server.close();
    }

    @Test
    void callsTimeOutWhileProcessIsSuspendedAndThenRecover() {
        server.pause();

        assertEveryCallFails();
        server.resume();
        assertRecovers();
    }

    @Test
    void clientReconnectsAfterRedisRestart() {
        server.stop();

        assertEveryCallFails();
        server.startAgain();
        assertRecovers();
    }

    /** Simulates a network that silently drops packets, so that existing connections never respond again. */
    @Test
    void deadConnectionsDoNotExhaustPoolPermanently() {
        server.withClient(jedis -> jedis.flushAll());
        proxy.setBlackhole(true);
        int calls = RedisClients.poolSize() + RedisClients.maxPoolWaiting() + 10;

        var results = new ArrayList<Future<?>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < calls; i++) {
                results.add(threads.submit(() -> assertFails(() -> lease.holder(TIMEOUT))));
            }
        }
        assertThat(results).extracting(Future::state).containsOnly(Future.State.SUCCESS);
        await().until(() -> proxy.blackholedConnections() >= RedisClients.poolSize());
        proxy.setBlackhole(false);

        assertRecovers();
    }

    private void assertEveryCallFails() {
        assertFails(() -> lease.acquire(OUR_BID, Optional.empty(), TIMEOUT));
        assertFails(() -> lease.release(OUR_BID, Optional.empty(), TIMEOUT));
        assertFails(() -> lease.holder(TIMEOUT));
    }

    private static void assertFails(Runnable call) {

        assertThatThrownBy(call::run).isInstanceOf(RuntimeException.class);
    }

    private void assertRecovers() {
        var newBid = new Bid("fresh", 1);
        await().ignoreExceptions().untilAsserted(() -> {
            lease.release(OUR_BID, Optional.empty(), TIMEOUT);
            assertThat(lease.acquire(newBid, Optional.empty(), TIMEOUT)).isInstanceOf(Granted.class);
        });
    }
}
