package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests handshakes and responses over HTTP, with sources that are configured through environment variables. */
@Timeout(300)
@NeedsProcesses
@Extended
class ProviderHandshakeTest {

    private static final String SECRET = "only-a-test";

    private static final Map<String, String> SOURCES = Map.ofEntries(
            Map.entry("INCUMBENT_SOURCES_ASANA_SCHEME", "asana"),
            Map.entry("INCUMBENT_SOURCES_ASANA_SECRET", SECRET),
            Map.entry("INCUMBENT_SOURCES_META_SCHEME", "meta"),
            Map.entry("INCUMBENT_SOURCES_META_SECRET", SECRET),
            Map.entry("INCUMBENT_SOURCES_META_VERIFY_TOKEN", "my token"),
            Map.entry("INCUMBENT_SOURCES_SHOP_SCHEME", "token"),
            Map.entry("INCUMBENT_SOURCES_SHOP_SECRET", SECRET),
            Map.entry("INCUMBENT_SOURCES_SHOP_SIGNATURE_HEADER", "?token"),
            Map.entry("INCUMBENT_SOURCES_SHOP_HANDSHAKE_METHOD", "POST"),
            Map.entry("INCUMBENT_SOURCES_SHOP_HANDSHAKE_CONDITIONS", "/type=verify,/challenge"),
            Map.entry("INCUMBENT_SOURCES_SHOP_HANDSHAKE_BODY", "{\"challenge\":{/challenge}}"),
            Map.entry("INCUMBENT_SOURCES_SHOP_RESPONSE_STATUS", "202"),
            Map.entry("INCUMBENT_SOURCES_SHOP_RESPONSE_HEADERS", "X-Receiver: hooks"),
            Map.entry("INCUMBENT_SOURCES_SHOP_RESPONSE_BODY", "[accepted]"));

    @Test
    void respondsAsProvidersExpect() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis), SOURCES))) {
            cluster.start();
            int port = cluster.awaitLeader().httpPort();

            given(at(port))
                    .header("X-Hook-Secret", "generated-by-asana")
                    .post("/signals/asana")
                    .then()
                    .statusCode(200)
                    .header("X-Hook-Secret", "generated-by-asana");
            given(at(port)).body("{}").post("/signals/asana").then().statusCode(401);

            given(at(port))
                    .queryParams("hub.verify_token", "my%20token", "hub.challenge", "42")
                    .get("/signals/meta")
                    .then()
                    .statusCode(200)
                    .body(is("42"));

            var challenge = "{\"type\":\"verify\",\"challenge\":\"abc\"}";
            given(at(port)).body(challenge).post("/signals/shop").then().statusCode(401);
            given(at(port))
                    .body(challenge)
                    .post("/signals/shop?token=" + SECRET)
                    .then()
                    .statusCode(200)
                    .body(is("{\"challenge\":\"abc\"}"));
            // Retry, because the first write of a new process can time out on a busy machine.
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .untilAsserted(() -> given(at(port))
                            .body("{\"type\":\"order\"}")
                            .post("/signals/shop?token=" + SECRET)
                            .then()
                            .statusCode(202)
                            .header("X-Receiver", "hooks")
                            .body(is("[accepted]")));
        }
    }
}
