package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;

/**
 * Verifies the order of a leader's graceful shutdown: it becomes not ready, releases the lease, and then exits. Senders
 * with persistent connections must move to the next leader.
 */
@NeedsProcesses
@Extended
@SuppressWarnings("NullAway.Init") // Each test calls startInstances().
class GracefulShutdownTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SENDERS = 8;

    /** The delay between probes. A busy loop would starve the instances of CPU time during the handover. */
    private static final long PROBE_INTERVAL_NANOS = Duration.ofMillis(2).toNanos();

    private static PostgresServer postgres;
    private static RedisServer redis;
    private String database;
    private InstanceCluster cluster;

    private InstanceProcess leader;
    private InstanceProcess standby;
    private List<KeepAliveSender> senders = List.of();

    @BeforeAll
    static void startStores() {
        postgres = PostgresServer.start();
        redis = RedisServer.start();
    }

    @BeforeEach
    void createCluster() throws IOException {
        database = postgres.newDatabase();
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, database, redis),
                Map.of("INCUMBENT_SIGNALS_AUTHENTICATION", "none", "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s")));
    }

    private void startInstances(Map<String, String> leaderTimings) throws IOException {
        leader = cluster.start(leaderTimings);
        cluster.awaitLeader();
        standby = cluster.start();
        cluster.awaitLeader();
    }

    @AfterEach
    void closeCluster() throws IOException {
        senders.forEach(KeepAliveSender::close);
        cluster.close();
    }

    @AfterAll
    static void stop() {
        redis.close();
        postgres.close();
    }

    private record Probe(long at, int status) {}

    @Test
    void shutsDownWithoutDroppingRequests() throws Exception {
        startInstances(Map.of());
        startSenders();
        var release = watchForLeaseRelease();
        var probes = new ArrayList<>(List.of(probeReadiness()));
        leader.stop();
        while (leader.isAlive()) {
            probes.add(probeReadiness());
            LockSupport.parkNanos(PROBE_INTERVAL_NANOS);
        }
        long releasedAt = release.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(probes).noneMatch(probe -> probe.status() == 200 && probe.at() - releasedAt > 0);
        assertThat(probes.getFirst().status()).isEqualTo(200);
        awaitSenderFailover();
        assertThat(leader.awaitExit()).isIn(0, 143);
        assertThat(cluster.awaitHistory(standby, 2).getLast().whyLost()).contains("shutdown");
        // Netty may log an error about a request that arrived while it was closing, but Incumbent itself must not.
        assertThat(cluster.log(leader)).doesNotContain(" loop=election", " unreachable");
    }

    /**
     * Freezing the database delays the lease release, so the test can observe a leader that is no longer ready but
     * still holds the lease.
     */
    @Test
    void becomesNotReadyBeforeReleasingLease() throws Exception {
        startInstances(Map.of("INCUMBENT_ELECTION_TTL", "12s"));
        postgres.pause();
        try {
            leader.stop();
            Awaitility.await("not ready")
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(probeReadiness().status()).isEqualTo(503));
            assertThat(leaseExists()).isTrue();
            assertThat(cluster.client().status(leader.httpPort(), "/leader")).isEqualTo(503);
            assertThat(leaseExists()).isTrue();
            Awaitility.await("released").atMost(TIMEOUT).until(() -> !leaseExists());
        } finally {
            postgres.resume();
        }
        assertThat(leader.awaitExit()).isIn(0, 143);
        cluster.awaitLeadership(standby);
    }

    /** The TTL is longer than the test, so only a release lets the standby take over. */
    @Test
    void retriesFailedReleaseBeforeExiting() throws Exception {
        startInstances(Map.of("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "5m"));
        PostgresServer.execute(
                database,
                "CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'unavailable'; END $$",
                "CREATE TRIGGER fail BEFORE UPDATE ON leadership FOR EACH ROW WHEN (NEW.released_at IS NOT NULL)"
                        + " EXECUTE FUNCTION fail()");

        leader.stop();
        Awaitility.await("the shutdown waits")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.log(leader)).contains("has not confirmed the release"));
        PostgresServer.execute(
                database,
                "CREATE OR REPLACE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'");

        cluster.awaitLeadership(standby);
        assertThat(leader.awaitExit()).isIn(0, 143);
        assertThat(cluster.awaitHistory(standby, 2).getLast().whyLost()).contains("shutdown");
    }

    @Test
    void deposedLeaderClosesSenderConnections() throws Exception {
        startInstances(Map.of("INCUMBENT_ELECTION_TTL", "12s"));
        startSenders();
        leader.pause();
        cluster.awaitLeadership(standby);
        leader.resume();

        awaitSenderFailover();
        assertThat(leader.isAlive()).isTrue();
    }

    private void startSenders() {
        senders = IntStream.range(0, SENDERS)
                .mapToObj(_ -> KeepAliveSender.start(leader.httpPort(), standby.httpPort()))
                .toList();
        awaitAccepted(leader);
    }

    /**
     * Waits until all senders have switched to the standby. Asserts that each switch was triggered by a
     * {@code Connection: close} response and that no request failed.
     */
    private void awaitSenderFailover() {
        awaitAccepted(standby);
        assertThat(senders).allSatisfy(sender -> assertThat(sender.failures()).isEmpty());
        assertThat(senders).allMatch(KeepAliveSender::wasCloseRequested);
    }

    private void awaitAccepted(InstanceProcess instance) {
        Awaitility.await("signals from all senders are accepted")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(senders)
                        .allSatisfy(sender -> assertThat(sender.countAcceptedBy(instance.httpPort()))
                                .isGreaterThan(10)));
    }

    private Probe probeReadiness() {
        long at = System.nanoTime();
        return new Probe(at, cluster.client().status(leader.managementPort(), "/q/health/ready"));
    }

    private boolean leaseExists() {
        return redis.withClient(client -> client.exists(redisKey("lease")));
    }

    private String redisKey(String name) {
        return "incumbent:{" + cluster.group() + "}:" + name;
    }

    /**
     * Subscribes to notifications and returns a future for the time of the next lease release. Blocks until the
     * subscription is active.
     */
    private CompletableFuture<Long> watchForLeaseRelease() {
        var subscribed = new CompletableFuture<Void>();
        var released = new CompletableFuture<Long>();
        Thread.startVirtualThread(() -> {
            try (var client = new Jedis("127.0.0.1", redis.port())) {
                client.subscribe(
                        new JedisPubSub() {
                            @Override
                            public void onSubscribe(String channel, int count) {
                                subscribed.complete(null);
                            }

                            @Override
                            public void onMessage(String channel, String message) {
                                // Ignore other notifications. Renewal messages are empty, and standby queries contain a
                                // space.
                                if (!message.isEmpty() && !message.contains(" ")) {
                                    released.complete(System.nanoTime());
                                    unsubscribe();
                                }
                            }
                        },
                        redisKey("notices"));
            } catch (RuntimeException e) {
                subscribed.completeExceptionally(e);
                released.completeExceptionally(e);
            }
        });
        subscribed.join();
        return released;
    }
}
