package io.incumbent.process.stores;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verifies that a slow transfer is not mistaken for a lost host. */
@NeedsProcesses
@Extended
class SlowDatabaseLinkTest {

    private static final int BODY_BYTES = 6_000_000;

    /** The upload takes twice the fence limit, and the download, in hexadecimal, outlasts the claim lease. */
    private static final int BYTES_PER_SECOND = 1_000_000;

    private static final String WRITE_HAS_BEGUN = """
            SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND query LIKE 'WITH input AS%'
             UNION SELECT 1 FROM signals
            """;

    @Test
    void storesAndDeliversLargestWebhookOnFirstAttempt() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var link = new TcpProxy(postgres.port());
                var cluster = InstanceCluster.stable(
                        redis,
                        Map.of(
                                "INCUMBENT_FENCE_LIMIT", "3s",
                                "INCUMBENT_POOL_STATEMENT_TIMEOUT", "1m",
                                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                                "INCUMBENT_SIGNALS_MAX_BODY", Integer.toString(BODY_BYTES),
                                "INCUMBENT_DISPATCH_CLAIM_LEASE", "10s",
                                "INCUMBENT_DISPATCH_URL", target.url().toString()))) {
            link.limitRate(BYTES_PER_SECOND);
            var url = cluster.setting("INCUMBENT_DATABASE_URL").replace(":" + postgres.port(), ":" + link.port());
            var leader = cluster.start(Map.of("INCUMBENT_DATABASE_URL", url));
            cluster.awaitLeadership(leader);

            // The request times out, but a write that has begun by then continues.
            await().atMost(InstanceCluster.START_TIMEOUT).pollInSameThread().until(() -> {
                given().baseUri("http://127.0.0.1")
                        .port(leader.httpPort())
                        .header("Idempotency-Key", "largest")
                        .body("{\"a\":\"" + "x".repeat(BODY_BYTES - 8) + "\"}")
                        .post("/signals")
                        .then()
                        .statusCode(503);
                return !cluster.rows(WRITE_HAS_BEGUN).isEmpty();
            });

            cluster.awaitRows("SELECT status, attempt FROM deliveries", "COMPLETED 1");
            assertThat(target.requests().getFirst().body().bytes()).hasSize(BODY_BYTES);
        }
    }
}
