package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.path.json.JsonPath;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the delivery settings of sources with pull workers, and with settings from the environment. */
@NeedsProcesses
@Extended
class SourceDeliverySettingsTest {
    private static final String SECRET = "a secret of the sender";

    @Test
    void pullWorkersGetSettingsOfEachSource() throws IOException {
        var postgres = PostgresServer.shared();
        var database = postgres.newDatabase();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, database, redis),
                        Map.of(
                                "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                                // This former name of initial-backoff exceeds the scheme's max-backoff.
                                "INCUMBENT_DELIVERY_INITIAL_BACKOFF", "10s",
                                "INCUMBENT_SOURCES_TV_SCHEME", "tradingview",
                                "INCUMBENT_SOURCES_TV_SECRET", SECRET,
                                "INCUMBENT_SOURCES_SHOP_SCHEME", "none",
                                "INCUMBENT_SOURCES_FEED_SCHEME", "none",
                                "INCUMBENT_SOURCES_FEED_MAX_AGE", "1m")))) {
            int port = cluster.scaleAndAwaitLeader(1).httpPort();
            send(port, "tv", "entry");
            var entry = claim(port, "tv");
            report(port, entry, JsonObject.of("retryAfterSeconds", 86_400));
            send(port, "shop", "order");
            send(port, "feed", "price");
            PostgresServer.execute(database, "UPDATE signals SET received_at = received_at - interval '3 min'");
            send(port, "tv", "exit");

            var exit = claim(port, "tv");
            report(port, claim(port, "shop"), new JsonObject());
            report(port, claim(port, "feed"), new JsonObject());

            assertThat(exit.getString("signals[0].body.name")).isEqualTo("exit");
            assertThat(cluster.rows("SELECT source, status, substring(detail, 'incumbent[a-z.-]+')"
                            + " FROM deliveries WHERE status = 'DEAD' ORDER BY arrival"))
                    .containsExactly(
                            "tv DEAD incumbent.sources.tv.max-age", "feed DEAD incumbent.sources.feed.max-age");
            assertThat(cluster.rows("SELECT status FROM deliveries WHERE source = 'shop'"))
                    .containsExactly("FAILED");
        }
    }

    private static void send(int port, String source, String name) {
        post(port, "/signals/" + source, JsonObject.of("secret", SECRET, "ticker", "AAPL", "name", name));
    }

    private static JsonPath claim(int port, String source) {
        var request = JsonObject.of("sources", List.of(source), "leaseSeconds", 600);
        return await().until(
                        () -> post(port, "/signals/claims", request),
                        response -> !response.getList("signals").isEmpty());
    }

    private static void report(int port, JsonPath claim, JsonObject failure) {
        var path = "/signals/" + claim.getString("signals[0].id") + "/fail";
        post(port, path, failure.put("token", claim.getString("signals[0].token")));
    }

    private static JsonPath post(int port, String path, JsonObject body) {
        return given(at(port))
                .contentType("application/json")
                .body(body.encode())
                .post(path)
                .then()
                .statusCode(200)
                .extract()
                .jsonPath();
    }
}
