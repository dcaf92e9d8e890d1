package io.incumbent.process.api;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.metrics;
import static io.incumbent.api.http.Requests.problem;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.allOf;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.hasKey;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.is;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the HTTP API of a leader and a standby from the perspective of applications, workers and Prometheus. */
@NeedsProcesses
@Extended
class HttpInterfaceIT {

    private static final String PROBLEM_CONTENT_TYPE = "application/problem+json";
    private static final String TOKEN = "0123456789abcdef";

    private static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
            "INCUMBENT_SIGNALS_MAX_BODY", "1K",
            "INCUMBENT_DISPATCH_AUTHENTICATION", "bearer",
            "INCUMBENT_DISPATCH_BEARER_TOKENS", TOKEN,
            "QUARKUS_HTTP_READ_TIMEOUT", "500ms");

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static InstanceCluster cluster;
    private static InstanceProcess leader;
    private static InstanceProcess standby;

    @BeforeAll
    static void startTwoInstances() throws IOException {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
        var stores = InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis);
        cluster = InstanceCluster.of(stores);
        cluster.start(SETTINGS);
        cluster.awaitLeader();
        // Leave authentication unset, as it is by default, so that the standby rejects all senders.
        standby =
                cluster.start(InstanceCluster.withOverrides(SETTINGS, Map.of("INCUMBENT_SIGNALS_AUTHENTICATION", "")));
        leader = cluster.awaitLeader();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        redis.close();
    }

    private static RequestSpecification request(InstanceProcess instance) {
        return given(at(instance.httpPort()));
    }

    private static RequestSpecification workerRequest(InstanceProcess instance) {
        return request(instance).header("Authorization", "Bearer " + TOKEN);
    }

    private static Response postSignal(String key, String body) {
        return Webhooks.post(request(leader).header("Idempotency-Key", key).body(body), "/signals");
    }

    @Test
    void signalIsStoredOnceThenClaimedAndCompleted() {
        String id = postSignal("order-1", "{\"side\": \"buy\"}")
                .then()
                .statusCode(200)
                .body("status", is("accepted"))
                .extract()
                .path("id");
        postSignal("order-1", "{\"side\": \"buy\"}").then().statusCode(200).body("status", is("duplicate"));

        String token = workerRequest(leader)
                .body("{\"max\": 10}")
                .post("/signals/claims")
                .then()
                .statusCode(200)
                .body("signals.id", contains(id), "signals[0].body.side", is("buy"))
                .extract()
                .path("signals[0].token");
        workerRequest(leader)
                .body(Map.of("token", token))
                .post("/signals/" + id + "/complete")
                .then()
                .statusCode(200);

        workerRequest(leader).get("/signals/" + id).then().statusCode(200).body("status", is("COMPLETED"));
    }

    /**
     * Covers every error status in the OpenAPI document except 410, which requires a second term, and 500, which
     * requires a bug.
     */
    @Test
    void everyErrorResponseHasProblemDetails() throws IOException {
        postSignal("order-2", "1").then().statusCode(200);
        var claimsPath = "/signals/claims";
        var responses = Map.ofEntries(
                Map.entry(400, postSignal("order-3", "{")),
                Map.entry(401, request(leader).get("/signals")),
                Map.entry(403, request(standby).body("1").post("/signals")),
                Map.entry(404, request(leader).get("/nothing")),
                Map.entry(405, request(leader).delete("/leadership")),
                Map.entry(406, request(leader).accept("text/html").get("/leadership")),
                Map.entry(409, postSignal("order-2", "2")),
                Map.entry(413, postSignal("order-4", "1".repeat(2000))),
                Map.entry(
                        415,
                        workerRequest(leader)
                                .contentType("text/plain")
                                .body("{}")
                                .post(claimsPath)),
                Map.entry(431, request(leader).header("X", "a".repeat(40_000)).get("/leadership")),
                Map.entry(503, workerRequest(standby).body("{}").post(claimsPath)));

        responses.forEach((status, response) -> response.then()
                .spec(problem(status))
                .body("$", allOf(hasKey("type"), hasKey("title"), hasKey("detail"))));
        for (var path : List.of("/signals", claimsPath)) {
            assertThat(sendIncompleteBody(path))
                    .startsWith("HTTP/1.1 408 ")
                    .contains(PROBLEM_CONTENT_TYPE, "\"status\":408");
        }

        var covered = new TreeSet<>(responses.keySet());
        covered.addAll(List.of(408, 410, 500));
        assertThat(covered).containsAll(documentedErrors());
    }

    /** Sends a request whose body never completes, and returns the raw response. */
    private static String sendIncompleteBody(String path) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), leader.httpPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("POST " + path + " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + TOKEN
                                    + "\r\nContent-Length: 10\r\n\r\n1")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Set<Integer> documentedErrors() {
        var paths = new JsonObject(request(leader).get("/q/openapi?format=json").asString()).getJsonObject("paths");
        var errors = paths.stream()
                .flatMap(path -> ((JsonObject) path.getValue()).stream())
                .filter(operation -> operation.getValue() instanceof JsonObject)
                .flatMap(operation -> ((JsonObject) operation.getValue())
                        .getJsonObject("responses", new JsonObject()).fieldNames().stream())
                .filter(status -> status.matches("[45]\\d\\d"))
                .map(Integer::valueOf)
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(errors).contains(400, 503);
        return errors;
    }

    @Test
    void statusEndpointsReturnExpectedFields() {
        request(leader).get("/leadership").then().statusCode(200).body("role", is("leader"));
        request(standby).get("/leadership").then().statusCode(200).body("role", is("follower"));
        workerRequest(standby).get("/instances").then().statusCode(200).body("$", hasSize(2));
        request(standby).get("/leadership/history").then().statusCode(200).body("history[0].whyGained", is("elected"));
        request(leader).get("/health/db").then().statusCode(200).body("status", is("UP"));
        request(leader).get("/coordinator/metrics").then().statusCode(200);
    }

    @Test
    void exposesElectionAndPoolMetrics() {
        assertThat(metrics(at(leader.managementPort())).lines())
                .anyMatch(line -> line.matches("incumbent_leader\\{.*} 1(\\.0)?"))
                .anyMatch(line -> line.startsWith("incumbent_beats_total{"))
                .anyMatch(line -> line.startsWith("agroal_active_count{"));
    }
}
