package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.specification.RequestSpecification;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that the text of a response is stored with its attempt and never logged. The instance logs all categories at
 * DEBUG level, and its database has the encoding LATIN1.
 */
@NeedsProcesses
@Extended
class ResponseTextTest {
    private static final String PRIVATE = "ann-private";

    /** Follows the private text with a check mark in UTF-8, a NUL and an invalid byte. */
    private static final String BODY = PRIVATE + " \u00E2\u009C\u0093 \u0000\u00FF";

    private static volatile String response = "";
    private static Vertx vertx;
    private static RedisServer redis;
    private static String database;
    private static InstanceCluster cluster;
    private static InstanceProcess leader;

    @BeforeAll
    static void start() throws IOException {
        vertx = Vertx.vertx();
        var target = vertx.createNetServer()
                .connectHandler(ResponseTextTest::respond)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        redis = RedisServer.start();
        var postgres = PostgresServer.shared();
        database = postgres.newDatabaseWithEncoding("LATIN1");
        var settings = new HashMap<>(InstanceCluster.stableEnvironment(postgres, database, redis));
        settings.putAll(Map.of(
                "QUARKUS_LOG_LEVEL", "DEBUG",
                "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                "INCUMBENT_DELIVERY_BREAKER_FAILURES", "1",
                "INCUMBENT_DELIVERY_BREAKER_INITIAL_DELAY", "10ms",
                "INCUMBENT_DELIVERY_BREAKER_MAX_DELAY", "10ms",
                "INCUMBENT_DELIVERY_MAX_AGE", "1s",
                "INCUMBENT_SIGNALS_ORDERING_POINTER", "/account",
                "INCUMBENT_SOURCES_PULL_SCHEME", "none",
                "INCUMBENT_SOURCES_PUSH_SCHEME", "none",
                "INCUMBENT_SOURCES_PUSH_URL", "http://127.0.0.1:" + target.actualPort()));
        cluster = InstanceCluster.of(settings);
        leader = cluster.scaleAndAwaitLeader(1);
    }

    /** Responds once the request's body, which ends with the private text, has arrived. */
    private static void respond(NetSocket socket) {
        var request = new StringBuilder();
        socket.handler(bytes -> {
            if (request.append(bytes).indexOf(PRIVATE + "\"}") >= 0) {
                var _ = socket.end(Buffer.buffer(response.getBytes(ISO_8859_1)));
            }
        });
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        redis.close();
        var _ = vertx.close();
    }

    @BeforeEach
    void emptyQueue() {
        PostgresServer.execute(database, "DELETE FROM deliveries");
    }

    @AfterEach
    void logContainsNoPrivateText() {
        assertThat(cluster.log(leader).lines()).noneMatch(line -> line.matches("(?i).*" + PRIVATE + ".*"));
    }

    /** A vertical bar stands for a line break. */
    @ParameterizedTest
    @CsvSource({
        "COMPLETED, HTTP/1.1 200 OK||BODY",
        "DEAD, HTTP/1.1 410 Gone||BODY",
        "DEAD, HTTP/1.1 422 PRIVATE||BODY",
        "DEAD, HTTP/1.1 500 Error||BODY",
        "DEAD, HTTP/1.1 429 Wait|Retry-After: 1||BODY",
        "DEAD, HTTP/1.1 302 Found|Location: /PRIVATE||",
        "DEAD, PRIVATE 200 OK||",
        "DEAD, HTTP/1.1 PRIVATE OK||",
        "DEAD, HTTP/1.1 200 OK|Content-Length: PRIVATE||"
    })
    void storesResponseOfTarget(String status, String template) {
        response = template.replace("|", "\r\n").replace("PRIVATE", PRIVATE).replace("BODY", BODY);

        var id = send("push");

        awaitStored(status);
        leader.awaitLog("signal=" + id + ".* result=");
    }

    @ParameterizedTest
    @CsvSource({"complete, false, COMPLETED", "fail, false, FAILED|DEAD", "fail, true, DEAD"})
    void storesDetailOfPullWorker(String action, boolean dead, String status) {
        var id = send("pull");
        String token = request("{}").post("/signals/claims").path("signals[0].token");

        request("{\"token\": \"%s\", %s \"detail\": \"%s ✓ \\u0000 \\ud83d\"}"
                        .formatted(token, dead ? "\"dead\": true," : "", PRIVATE))
                .post("/signals/" + id + "/" + action)
                .then()
                .statusCode(200);

        awaitStored(status);
        if (dead) {
            leader.awaitLog("signal dead-lettered cause=worker");
        }
    }

    /** PostgreSQL describes a constraint violation with the values of the row. */
    @Test
    void omitsValuesFromDatabaseErrors() {
        response = "HTTP/1.1 200 OK\r\n\r\n" + BODY;
        PostgresServer.execute(database, "ALTER TABLE deliveries ADD CONSTRAINT no_detail CHECK (detail IS NULL)");
        try {
            send("push");

            leader.awaitLog("(?s)delivery outcome discarded.*no_detail");
        } finally {
            PostgresServer.execute(database, "ALTER TABLE deliveries DROP CONSTRAINT no_detail");
        }
    }

    private static String send(String source) {
        var body = JsonObject.of("time", System.nanoTime(), "account", PRIVATE);
        return request(body.encode()).post("/signals/" + source).path("id");
    }

    private static void awaitStored(String status) {
        await().untilAsserted(() -> assertThat(cluster.rows("SELECT status, detail FROM deliveries"))
                .singleElement()
                .asString()
                .matches("(?i)(" + status + ") .*" + PRIVATE + ".*"));
    }

    private static RequestSpecification request(String json) {
        return given(at(leader.httpPort())).contentType("application/json").body(json);
    }
}
