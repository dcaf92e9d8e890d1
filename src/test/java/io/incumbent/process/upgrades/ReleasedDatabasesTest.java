package io.incumbent.process.upgrades;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.ReleasedDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the current build can take over a database written by an earlier version without losing data. */
@NeedsProcesses
@Extended
class ReleasedDatabasesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A lease value in the format used by the first version. */
    private static final String LEASE_VALUE = "web-2-4090834f/2";

    private static final String SIGNALS_QUERY =
            "SELECT id, group_name, source, key, body_digest, body, content_type, received_at,"
                    + " received_by, received_term FROM signals ORDER BY id";
    private static final String TERMS_QUERY = "SELECT term, bid, instance, hostname, gained_at FROM leadership_history"
            + " WHERE term <= " + ReleasedDatabase.TERM + " ORDER BY term";
    private static final String SETTLED_DELIVERIES_QUERY =
            "SELECT signal, status, attempt, due_at, claimed_by, claimed_at, finished_at, past"
                    + " FROM deliveries WHERE status IN ('COMPLETED', 'DEAD', 'FAILED') AND arrival <= 3"
                    + " ORDER BY arrival";
    private static final String DELIVERY_STATES_QUERY =
            "SELECT key, status, attempt FROM deliveries d JOIN signals s ON s.id = d.signal"
                    + " WHERE key LIKE 'order%' ORDER BY arrival";

    @ParameterizedTest
    @ValueSource(strings = {"a50987a", "f42a9e5", "c889c71d"})
    void preservesDataAndDeliversPendingSignals(String release) throws Exception {
        // Only the latest release may still be running during the migration.
        var url = release.equals("c889c71d")
                ? ReleasedDatabase.restoreRunning(PostgresServer.shared(), release)
                : ReleasedDatabase.restore(PostgresServer.shared(), release);
        var before = snapshotData(url);
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(PostgresServer.shared(), url, redis),
                        Map.of(
                                "INCUMBENT_ELECTION_GROUP", "orders",
                                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                                "INCUMBENT_SIGNALS_BODY_WINDOW", "5m",
                                "INCUMBENT_DISPATCH_URL", target.url().toString())))) {
            redis.withClient(client -> client.psetex("incumbent:{orders}:lease", 3000, LEASE_VALUE));
            redis.withClient(client -> client.hset(
                    "incumbent:{orders}:term",
                    Map.of("term", "3", "bid", LEASE_VALUE, "hostname", "web-2", "since", "2026-12-22T03:08:04Z")));
            cluster.start();
            var leader = cluster.awaitLeader();

            assertThat(cluster.view(leader).orElseThrow().term().orElseThrow()).isGreaterThan(ReleasedDatabase.TERM);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(LeadershipStoreFixture.rows(url, DELIVERY_STATES_QUERY))
                            .containsExactly(
                                    "order-1 COMPLETED 1",
                                    "order-2 DEAD 1",
                                    "order-3 FAILED 2",
                                    "order-4 COMPLETED 2",
                                    "order-5 COMPLETED 1",
                                    "order-7 COMPLETED 1"));
            assertThat(snapshotData(url)).isEqualTo(before);
            assertThat(target.requests().stream().map(request -> request.text()).filter(body -> body.contains("A-17")))
                    .as("in order")
                    .hasSize(2)
                    .first()
                    .asString()
                    .contains("\"order\":4");
            // The earlier version stored this body without an idempotency key, and its body window still applies.
            Webhooks.post(given(at(leader.httpPort())).body("{\"order\":6,\"side\":\"buy\"}"), "/signals")
                    .then()
                    .body("status", is("duplicate"));
        }
    }

    private static List<List<String>> snapshotData(String url) {
        return List.of(
                LeadershipStoreFixture.rows(url, SIGNALS_QUERY),
                LeadershipStoreFixture.rows(url, TERMS_QUERY),
                LeadershipStoreFixture.rows(url, SETTLED_DELIVERIES_QUERY));
    }
}
