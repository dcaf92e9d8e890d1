package io.incumbent.process.upgrades;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.is;

import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates signals in every state with the previous version, and verifies that the new version can continue processing
 * them.
 */
final class SignalsInEveryState {
    private final Map<String, String> statusById = new LinkedHashMap<>();

    private final Map<String, String> bodyByKey = new HashMap<>();
    private final Map<String, String> tokenById = new HashMap<>();
    private int port;

    /**
     * Creates signals in every state.
     *
     * @param supportsNonJsonBodies whether the running version accepts bodies other than JSON
     */
    void populate(int leaderPort, boolean supportsNonJsonBodies) {
        port = leaderPort;
        send();
        reportOutcome(claim(), "complete", "", "COMPLETED");
        send();
        reportOutcome(claim(), "fail", ",\"dead\":true", "DEAD");
        send();
        reportOutcome(claim(), "fail", ",\"retryAfterSeconds\":3600", "FAILED");
        send("{\"account\":7}");
        claim();
        send("{\"account\":7}"); // Blocked by the previous signal, which has the same ordering key.
        send();
        if (supportsNonJsonBodies) {
            statusById.put(
                    given(at(port))
                            .contentType("text/plain")
                            .header("X-Event", "push")
                            .body("plain " + statusById.size())
                            .post("/signals/raw")
                            .then()
                            .statusCode(200)
                            .extract()
                            .path("id"),
                    "QUEUED");
        }
    }

    /**
     * Verifies that all signals kept their status and are still deduplicated, then completes the claimed and queued
     * ones.
     */
    void verifyAndComplete(int leaderPort) {
        port = leaderPort;
        statusById.forEach((id, status) -> assertThat(
                        new JsonObject(given(at(port)).get("/signals/" + id).asString()).getString("status"))
                .isEqualTo(status));
        bodyByKey.forEach((key, body) -> given(at(port))
                .header("Idempotency-Key", key)
                .body(body)
                .post("/signals")
                .then()
                .body("status", is("duplicate")));
        List.copyOf(tokenById.keySet()).forEach(id -> reportOutcome(id, "complete", "", "COMPLETED"));
        while (statusById.containsValue("QUEUED")) {
            reportOutcome(claim(), "complete", "", "COMPLETED");
        }
    }

    private void send() {
        send("{\"n\": 1.50, \"text\": \"\u00fc\"}");
    }

    private void send(String body) {
        var key = "key-" + bodyByKey.size();
        bodyByKey.put(key, body);
        statusById.put(
                given(at(port))
                        .header("Idempotency-Key", key)
                        .body(body)
                        .post("/signals")
                        .then()
                        .statusCode(200)
                        .extract()
                        .path("id"),
                "QUEUED");
    }

    private String claim() {
        var response = given(at(port))
                .body("{\"leaseSeconds\":3600}")
                .post("/signals/claims")
                .asString();
        var signal = new JsonObject(response).getJsonArray("signals").getJsonObject(0);
        var id = signal.getString("id");
        assertThat(statusById.put(id, "PROCESSING")).isEqualTo("QUEUED");
        tokenById.put(id, signal.getString("token"));
        return id;
    }

    private void reportOutcome(String id, String outcome, String extraFields, String status) {
        given(at(port))
                .body("{\"token\":\"" + tokenById.remove(id) + "\"" + extraFields + "}")
                .post("/signals/" + id + "/" + outcome)
                .then()
                .statusCode(200);
        statusById.put(id, status);
    }
}
