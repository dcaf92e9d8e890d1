package io.incumbent.process.election;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Verifies the handover on SIGTERM. The leader hands over to a standby, or keeps leadership until a standby is
 * available.
 */
@NeedsProcesses
@Extended
class SuccessorTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Map<String, String> LONG_SUCCESSOR_WAIT = Map.of("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "10m");

    /**
     * Intervals that are long enough to rule out a periodic election attempt during the test. A handover can therefore
     * succeed only through a pub/sub notification.
     */
    private static final Map<String, String> SLOW_ELECTION = Map.of(
            "INCUMBENT_ELECTION_TTL", "400s",
            "INCUMBENT_ELECTION_RENEW_INTERVAL", "150s",
            "INCUMBENT_ELECTION_MARGIN", "5s",
            "INCUMBENT_ELECTION_CALL_TIMEOUT", "10s");

    /** The field that a leader logs when it begins to wait for a standby. */
    private static final String AWAITING_STANDBY = " atMostMs=";

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static String database;

    private InstanceCluster cluster;

    @BeforeAll
    static void startStores() {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
        database = InstanceCluster.migratedDatabase(postgres);
    }

    @BeforeEach
    void createCluster() throws IOException {
        cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis));
    }

    @AfterEach
    void closeCluster() throws IOException {
        cluster.close();
    }

    @AfterAll
    static void stopStores() {
        redis.close();
    }

    /**
     * Simulates the rollout of a single replica, in which the new pod starts after the old one has received SIGTERM.
     */
    @Test
    void shutdownWaitsForStandbyUntilSecondSigterm() throws Exception {
        var settings = InstanceCluster.withOverrides(SLOW_ELECTION, LONG_SUCCESSOR_WAIT);
        cluster.start(settings);
        var first = cluster.awaitLeader();

        first.stop();
        first.awaitLog(AWAITING_STANDBY);
        assertThat(cluster.isLeader(first)).isTrue();
        given(at(first.managementPort())).get("/q/health/ready").then().statusCode(200);

        var second = cluster.start(settings);
        cluster.awaitLeadership(second);
        assertThat(first.awaitExit()).isIn(0, 143);
        first.awaitLog(" successor=" + cluster.id(second));
        assertThat(cluster.awaitHistory(second, 2).getLast().whyLost()).contains("shutdown");

        second.stop();
        second.awaitLog(AWAITING_STANDBY);
        second.stop();
        assertThat(second.awaitExit()).isIn(0, 143);
        assertThat(cluster.log(second)).contains(" successor=none", "reason=shutdown");
    }

    /** A load balancer keeps routing to the former leader for a while. The long drain delay keeps it running. */
    @Test
    void formerLeaderStoresWebhooksForItsSuccessor() throws Exception {
        try (var target = HttpReceiver.start()) {
            var settings = InstanceCluster.withOverrides(
                    SLOW_ELECTION,
                    Map.of(
                            "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                            "INCUMBENT_DISPATCH_URL", target.url().toString(),
                            "INCUMBENT_SHUTDOWN_DRAIN_DELAY", "10m"));
            cluster.start(settings);
            cluster.start(settings);
            var formerLeader = cluster.awaitLeader();
            var successor = cluster.others(formerLeader).getFirst();
            given(at(successor.httpPort())).body("1").post("/signals").then().statusCode(503);

            formerLeader.stop();
            Awaitility.await("the successor passes its readiness probe and becomes the leader")
                    .atMost(TIMEOUT)
                    .until(() -> cluster.client().status(successor.managementPort(), "/q/health/group/serving") == 200
                            && cluster.isLeader(successor));

            Webhooks.send(formerLeader, "k", "2").header("Connection", "close").body("term", nullValue());
            // The response to a retry never has a term, so only the stored row is conclusive.
            assertThat(LeadershipStoreFixture.rows(
                            database,
                            "SELECT received_term IS NULL FROM signals WHERE group_name = '" + cluster.group() + "'"))
                    .as("the signal is stored without a term")
                    .containsExactly("t");
            assertThat(cluster.client().status(formerLeader.managementPort(), "/q/health/ready"))
                    .isEqualTo(503);
            assertThat(cluster.client().status(formerLeader.httpPort(), "/leader"))
                    .isEqualTo(503);
            Awaitility.await("the successor delivers the signal")
                    .atMost(TIMEOUT)
                    .until(() -> target.requests().size() == 1);
        }
    }

    /** During a rollout, the standby may also be stopped while the leader is draining its deliveries. */
    @Test
    void resumesDeliveryWhenSuccessorDisappears() throws Exception {
        try (var target = HttpReceiver.start()) {
            var settings = InstanceCluster.withOverrides(
                    LONG_SUCCESSOR_WAIT,
                    Map.of(
                            "INCUMBENT_SIGNALS_AUTHENTICATION",
                            "none",
                            "INCUMBENT_DISPATCH_URL",
                            target.url().toString(),
                            "INCUMBENT_DELIVERY_TIMEOUT",
                            "2m",
                            "INCUMBENT_DISPATCH_DRAIN_TIMEOUT",
                            "2m"));
            cluster.start(settings);
            cluster.start(settings);
            var leader = cluster.awaitLeader();
            var other = cluster.others(leader).getFirst();

            var otherId = cluster.id(other);
            var response = new CompletableFuture<Reply>();
            target.respondWith(_ -> new Reply.Deferred(response));
            Webhooks.send(leader, "1", "{}");
            Awaitility.await("the delivery has started")
                    .atMost(TIMEOUT)
                    .until(() -> !target.pending().isEmpty());

            leader.stop();
            cluster.awaitRows(
                    "SELECT stands_by_for > 0 FROM instance_metadata WHERE instance = '" + otherId + "'", "t");
            other.stop();
            assertThat(other.awaitExit()).isIn(0, 143);
            response.complete(Reply.status(200));
            Webhooks.send(leader, "2", "{}");

            Awaitility.await("delivered")
                    .atMost(TIMEOUT)
                    .until(() -> target.requests().size() == 2);
            assertThat(cluster.isLeader(leader)).isTrue();
            cluster.awaitLeadership(cluster.start(settings));
            assertThat(leader.awaitExit()).isIn(0, 143);
        }
    }

    /** The standby is stopping too, so the leader finds no successor and steps down after the wait times out. */
    @Test
    void allInstancesExitWhenStoppedSimultaneously() throws Exception {
        cluster.start(InstanceCluster.FREQUENT_RENEWALS);
        cluster.start(InstanceCluster.FREQUENT_RENEWALS);
        var leader = cluster.awaitLeader();
        var other = cluster.others(leader).getFirst();

        other.stop();
        leader.stop();

        assertThat(other.awaitExit()).isIn(0, 143);
        assertThat(leader.awaitExit()).isIn(0, 143);
        assertThat(cluster.logs()).contains(" successor=none");
    }

    @Test
    void handsOverDespiteUnresponsiveStandby() throws Exception {
        var settings = InstanceCluster.withOverrides(InstanceCluster.FREQUENT_RENEWALS, LONG_SUCCESSOR_WAIT);
        for (int i = 0; i < 3; i++) {
            cluster.start(settings);
        }
        var first = cluster.awaitLeader();
        var paused = cluster.others(first).getFirst();
        var second = cluster.others(first).getLast();
        var id = cluster.id(paused);
        paused.pause();
        long term = cluster.view(first).orElseThrow().term().orElseThrow();
        PostgresServer.execute(
                database,
                "UPDATE instance_metadata SET stands_by_for = " + term
                        + ", last_heartbeat_at = clock_timestamp() + 1.5 * heartbeat WHERE instance = '" + id
                        + "'");

        first.stop();

        cluster.awaitLeadership(second);
        first.awaitLog(" successor=" + cluster.id(second));
        assertThat(first.awaitExit()).isIn(0, 143);

        paused.resume();
        cluster.scaleAndAwaitLeader(2);
        redis.withClient(client -> client.aclSetUser("default", "resetchannels"));
        try {
            second.stop();

            cluster.awaitLeadership(paused);
            second.awaitLog(" successor=" + cluster.id(paused));
        } finally {
            redis.withClient(client -> client.aclSetUser("default", "allchannels"));
        }
    }
}
