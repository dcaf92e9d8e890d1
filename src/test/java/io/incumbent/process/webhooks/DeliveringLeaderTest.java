package io.incumbent.process.webhooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the work that only the leader performs: delivering signals under its own term and deleting old rows. */
@NeedsProcesses
class DeliveringLeaderTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static HttpReceiver target;
    private static String database;
    private static InstanceCluster cluster;

    private InstanceProcess leader;
    private long term;

    @BeforeAll
    static void startServers() throws IOException {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
        target = HttpReceiver.start();
        database = InstanceCluster.migratedDatabase(postgres);
        var settings = Map.of(
                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                "INCUMBENT_SIGNALS_RETENTION", "30s",
                "INCUMBENT_HISTORY_RETENTION", "30s",
                "INCUMBENT_HISTORY_INSTANCE_RETENTION", "30s",
                "INCUMBENT_DISPATCH_URL", target.url().toString(),
                "INCUMBENT_DELIVERY_TIMEOUT", "1m",
                "INCUMBENT_DISPATCH_DRAIN_TIMEOUT", "30s",
                "INCUMBENT_DELIVERY_INITIAL_BACKOFF", "200ms",
                "INCUMBENT_DELIVERY_MAX_BACKOFF", "200ms",
                "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s");
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, database, redis),
                InstanceCluster.withOverrides(settings, Map.of("INCUMBENT_SCHEDULES_REPORT_CRON", "0 0 1 1 *"))));
    }

    @BeforeEach
    void awaitLeader() throws IOException {
        leader = cluster.scaleAndAwaitLeader(1);
        term = cluster.leaderTerm(leader);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        target.close();
        redis.close();
    }

    @Test
    void inFlightDeliveryCompletesUnderItsOriginalTerm() throws Exception {
        var response = new CompletableFuture<Reply>();
        target.respondWith(_ -> new Reply.Deferred(response));
        var signal = send();
        await("the delivery has started")
                .atMost(TIMEOUT)
                .until(() -> !target.pending().isEmpty());

        leader.stop();
        cluster.awaitRows("SELECT candidacy FROM instances WHERE held_term = " + term, "draining");
        await("the lease is held until the delivery has finished")
                .during(Duration.ofSeconds(1))
                .until(DeliveringLeaderTest::leaseExists);
        response.complete(Reply.status(200));

        assertThat(leader.awaitExit()).isIn(0, 143);
        assertThat(deliveryState(signal)).startsWith("COMPLETED");
        assertThat(rows("SELECT lost_reason FROM leadership_history WHERE term = " + term))
                .containsExactly("shutdown");
        assertThat(leaseExists()).isFalse();
    }

    @Test
    @Extended
    void nextLeaderRunsMissedSchedule() throws Exception {
        target.respondWith(_ -> Reply.status(200));
        await("the schedule is registered")
                .atMost(TIMEOUT)
                .until(() -> !rows("SELECT name FROM schedules").isEmpty());
        leader.stop();
        leader.awaitExit();
        PostgresServer.execute(database, "UPDATE schedules SET fired_until = fired_until - interval '1 year'");

        cluster.scaleAndAwaitLeader(1);

        await("delivered")
                .atMost(TIMEOUT)
                .until(() -> target.requests().stream()
                        .flatMap(request -> request.header("incumbent-key").stream())
                        .anyMatch(key -> key.matches("report@\\d+-01-01T00:00:00Z")));
    }

    private static boolean leaseExists() {
        return redis.withClient(client -> client.exists("incumbent:{" + cluster.group() + "}:lease"));
    }

    /** The target responds with 412 because it has seen a newer term. */
    @Test
    @Extended
    void redeliversInNewTermAfterLeaderIsSuperseded() {
        target.respondWith(request -> {
            if (termOf(request) > term) {
                return Reply.status(200);
            }
            PostgresServer.execute(database, """
                    UPDATE leadership SET term = %d, bid = 'other/1', instance = 'other',
                      renewed_at = clock_timestamp(), ttl = '2 s',
                      expires_at = clock_timestamp() + interval '2 s'
                    """.formatted(term + 5));
            return Reply.status(412);
        });

        var signal = send();

        await("delivered").atMost(TIMEOUT).until(() -> deliveryState(signal).startsWith("COMPLETED"));
        assertThat(target.requests())
                .filteredOn(request ->
                        request.header("idempotency-key").orElseThrow().equals(signal))
                .extracting(DeliveringLeaderTest::termOf)
                .containsExactly(term, cluster.leaderTerm(leader));
        assertThat(cluster.leaderTerm(leader)).isGreaterThan(term + 5);
    }

    /**
     * A target may have seen a higher term than the current one after the database is restored from a backup. Stepping
     * down would not help, so the rejection counts as a failed delivery attempt.
     */
    @Test
    @Extended
    void keepsLeadershipWhenTargetRejectsCurrentTerm() {
        target.respondWith(_ -> Reply.status(412));

        var signal = send();

        await("failed attempts are counted")
                .atMost(TIMEOUT)
                .until(() -> deliveryState(signal).matches("FAILED ([3-9]|\\d\\d+)"));
        assertThat(cluster.leaderTerm(leader)).isEqualTo(term);
        target.respondWith(_ -> Reply.status(200));
        await("delivered").atMost(TIMEOUT).until(() -> deliveryState(signal).startsWith("COMPLETED"));
    }

    @Test
    @Extended
    void deletesOldSignalsHistoryAndInstances() {
        PostgresServer.execute(database, """
                INSERT INTO leadership_history
                VALUES ('%1$s', 0, 'x/1', 'x', 'h', now() - interval '2 h', 'elected', \
                now() - interval '1 h', 'expired');
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, last_heartbeat_at)
                VALUES (false, 'x', '%1$s', 'h', '1', now() - interval '1 h');
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
                VALUES ('01900000-0000-7000-8000-000000000000', '%1$s', 'default', 'old', '', '', 'x');
                INSERT INTO deliveries (signal, group_name, source, status, finished_at)
                VALUES ('01900000-0000-7000-8000-000000000000', '%1$s', 'default', 'COMPLETED', now() - interval '1 h')
                """.formatted(cluster.group()));

        await("all three are removed").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(rows("SELECT instance FROM leadership_history WHERE term = 0"))
                    .isEmpty();
            assertThat(rows("SELECT instance FROM instance_metadata WHERE instance = 'x'"))
                    .isEmpty();
            assertThat(rows("SELECT key FROM signals WHERE key = 'old'")).isEmpty();
        });
        assertThat(rows("SELECT count(*) FROM leadership_history WHERE lost_at IS NULL"))
                .as("the current term is retained")
                .containsExactly("1");
    }

    /** Sends a new signal and returns its ID. */
    private String send() {
        return Webhooks.send(leader, UUID.randomUUID().toString(), "{}")
                .extract()
                .path("id");
    }

    private static long termOf(HttpReceiver.Request request) {
        return Long.parseLong(request.header("incumbent-term").orElseThrow());
    }

    /** Returns the delivery status and the attempt number, separated by a space. */
    private static String deliveryState(String signal) {
        return rows("SELECT status || ' ' || attempt FROM deliveries WHERE signal = '" + signal + "'")
                .getFirst();
    }

    private static List<String> rows(String query) {
        return LeadershipStoreFixture.rows(database, query);
    }
}
