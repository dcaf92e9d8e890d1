package io.incumbent.api.queue;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.post;
import static io.incumbent.api.http.Requests.problem;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the endpoints that query and retry signals against a stub queue. */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class SignalQueryApiTest {

    private static final String KNOWN_ID = TestQueue.SIGNAL_ID.toString();
    private static final String UNKNOWN_ID = "019aa5d0-7c1e-7d3a-9f00-000000000000";

    @Inject
    TestQueue queue;

    @BeforeEach
    void resetQueue() {
        queue.reset();
    }

    @Test
    void returnsSignalWithBodyAndAllAttempts() {
        var text = get("/signals/" + KNOWN_ID)
                .statusCode(200)
                .contentType("application/json")
                .extract()
                .asString();

        assertThat(text).as("the body is returned verbatim").endsWith("\"body\":" + TestQueue.BODY + "}");
        var json = new JsonObject(text);
        json.remove("body");
        assertThat(json).isEqualTo(new JsonObject("""
                        {"id": "019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70", "source": "shop", "key": "k-1",
                         "eventType": "order.created",
                         "orderingKey": "customer-17", "status": "PROCESSING", "receivedAt": "2026-01-02T03:04:05Z",
                         "receivedBy": "web-0-1c9e04ab", "receivedTerm": 7, "dueAt": "2026-01-02T03:04:20Z",\
                         "attempt": 2,
                         "finishedAt": null, "detail": "503 after 7 ms", "contentType": "application/json",
                         "traceparent": "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
                         "tracestate": "congo=t61rcWkgMzE", "retriedAt": "2026-01-02T03:04:10Z",\
                         "retriedBy": "10.0.0.7 token=3fa1b2c4", "attempts": [
                          {"attempt": 1, "by": "web-0-1c9e04ab", "term": 7, "from": "2026-01-02T03:04:06Z",
                           "to": "2026-01-02T03:04:06.007Z", "outcome": "failed", "detail": "503 after 7 ms"},
                          {"attempt": 2, "by": "pull-x", "term": null, "from": "2026-01-02T03:04:11Z", "to": null,
                           "outcome": "processing", "detail": null}]}
                        """));
        assertThat(queue.calls()).containsExactly("read on a virtual thread");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {UNKNOWN_ID, "1", "not-an-id", "019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f7", "1-1-1-1-1", "%00", "..%2f"
            })
    void returns404ForUnknownSignal(String id) {
        get("/signals/" + id).spec(problem(404, "no-such-signal"));
        post("/signals/" + id + "/retry", "").spec(problem(404, "no-such-signal"));
    }

    @Test
    void listsFiftySignalsByDefault() {
        get("/signals").statusCode(200).body("next", nullValue());

        assertThat(queue.calls()).containsExactly("find 50 [] Optional.empty");
    }

    @Test
    void returnsQueueCounts() {
        get("/queue").statusCode(200).body("queued", is(3)).body("oldestDueSeconds", is(0.4f));
    }

    @Test
    void pageIncludesCursorForNextPage() {
        queue.setSignalCount(3);
        get("/signals?limit=2").statusCode(200).body("next", is(KNOWN_ID));
        get("/signals?cursor=" + KNOWN_ID).statusCode(200).body("next", nullValue());

        assertThat(queue.calls()).last().isEqualTo("find 50 [] Optional[%s]".formatted(KNOWN_ID));
    }

    @Test
    void returnsBodyAsItWasReceived() {
        var response = get("/signals/" + KNOWN_ID + "/body")
                .statusCode(200)
                .contentType("application/octet-stream")
                .header("X-Content-Type-Options", "nosniff");

        assertThat(response.extract().asByteArray()).asString(UTF_8).isEqualTo(TestQueue.BODY);
        get("/signals/" + UNKNOWN_ID + "/body").spec(problem(404, "no-such-signal"));
    }

    @Test
    void listCountAndRetryTakeTheSameFilter() {
        var query = "?status=FAILED&source=shop&key=k&error=503&receivedAfter=2026-01-02T03:04:05Z"
                + "&header=X-Event%3Dpush&where=/a%3D1&where=/b%3Dx%3Dy";
        get("/signals" + query).statusCode(200);
        get("/queue/count" + query).statusCode(200).body("count", is(3));
        bulkRetry("""
                {"status": "FAILED", "source": "shop", "key": "k", "error": "503", "header": ["X-Event: push"],
                 "receivedAfter": "2026-01-02T04:04:05+01:00", "where": ["/a=1", "/b=x=y"]}
                """).statusCode(200).body("retried", is(17), "left[0].reason", is("being delivered"));

        var filter = "status=FAILED source=shop key=k error=503 receivedAfter=2026-01-02T03:04:05Z"
                + " header=x-event=push where=/a=1 where=/b=x=y";
        assertThat(queue.calls()).hasSize(3).allMatch(call -> call.contains(filter));
    }

    /** A condition that was dropped would widen the selection. */
    @ParameterizedTest
    @ValueSource(strings = {"\"/a=1\"", "[\"/a=1\", \"a=1\"]", "[null]", "{\"x\": \"/a=1\"}"})
    void rejectsInvalidConditionInBody(String where) {
        bulkRetry("{\"status\": \"DEAD\", \"where\": %s}".formatted(where))
                .spec(problem(400, "bad-parameter"))
                .body("parameter", is("where"));
    }

    @ParameterizedTest
    @CsvSource({
        "status=dead, status, one of QUEUED",
        "status=, status, one of QUEUED",
        "source=, source, a source name",
        "source=%00, source, a source name",
        "source=%0A, source, a source name",
        "source=a&source=b, source, a source name",
        "where=type%3Dx, where, a JSON pointer and a value",
        "where=/type, where, a JSON pointer and a value",
        "header=push, header, a header name and a value",
        "cursor=, cursor, from the previous page",
        "cursor=AAAA, cursor, from the previous page",
        "cursor=AZql0HwefTqfADscDV5vcA%3D%3D, cursor, from the previous page",
        "cursor=AZql0HwefTqfADscDV5v!!, cursor, from the previous page",
        "limit=0, limit, an integer from 1 to 1000"
    })
    void rejectsInvalidQueryParameter(String query, String parameter, String expected) {
        get("/signals?" + query)
                .spec(problem(400, "bad-parameter"))
                .body("parameter", is(parameter), "expected", containsString(expected));
        assertThat(queue.calls()).isEmpty();
    }

    @Test
    void retriesDeadSignalButNotCompletedSignal() {
        post("/signals/" + KNOWN_ID + "/retry", "").statusCode(200).body("id", is(KNOWN_ID), "status", is("QUEUED"));
        assertThat(queue.retriedBy()).as("no token is required").isEqualTo("127.0.0.1");

        queue.setStatus("COMPLETED");
        post("/signals/" + KNOWN_ID + "/retry", "")
                .spec(problem(409, "not-waiting"))
                .body("detail", containsString("COMPLETED"));
    }

    @Test
    void passesThroughUnknownStatusFromNewerVersion() {
        queue.setStatus("PARKED");

        get("/signals/" + KNOWN_ID).statusCode(200).body("status", is("PARKED"));
        get("/signals").statusCode(200).body("signals[0].status", is("PARKED"));
        post("/signals/" + KNOWN_ID + "/retry", "")
                .spec(problem(409, "not-waiting"))
                .body("detail", containsString("PARKED"));
    }

    @Test
    void passesOnTheExpectedStateAndTheReason() {
        post("/signals/" + KNOWN_ID + "/retry", "{\"status\": \"DEAD\", \"attempt\": 2, \"reason\": \"fixed\"}")
                .statusCode(200);

        assertThat(queue.calls())
                .containsExactly("retry ExpectedState[status=Optional[DEAD], attempt=Optional[2]] Optional[fixed]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"status\": \"QUEUED\"}",
                "{\"status\": \"PROCESSING\"}",
                "{\"status\": \"COMPLETED\"}",
                "{\"status\": null}",
                "{\"status\": 1}"
            })
    void bulkRetryAcceptsOnlyDeadOrFailedStatus(String body) {
        bulkRetry(body).spec(problem(400, "bad-parameter")).body("parameter", is("status"));
        assertThat(queue.calls()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\"yesterday\"", "1", "\"2026-01-02\"", "\"+10000-01-01T00:00:00Z\"", "\"2026-01-02T03:04:05\""})
    void rejectsInvalidTimestamp(String value) {
        for (var field : List.of("receivedAfter", "receivedBefore", "attemptedBefore")) {
            bulkRetry("{\"status\": \"DEAD\", \"%s\": %s}".formatted(field, value))
                    .spec(problem(400, "bad-parameter"))
                    .body("parameter", is(field), "expected", is("a timestamp such as 2026-01-02T03:04:05Z"));
        }
        assertThat(queue.calls()).isEmpty();
    }

    @Test
    void rejectsUnknownField() {
        bulkRetry("{\"status\": \"DEAD\", \"sources\": \"shop\"}")
                .spec(problem(400, "bad-parameter"))
                .body("parameter", is("sources"))
                .body("expected", containsString("status, source, key"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "[]",
                "null",
                "1",
                "{} {}",
                "{\"status\": \"DEAD\", \"status\": \"DEAD\"}",
                "\u0000",
                "{'a': 1}"
            })
    void rejectsBodyThatIsNotJsonObject(String body) {
        bulkRetry(body).spec(problem(400, "bad-body"));
        assertThat(queue.calls()).isEmpty();
    }

    @Test
    void rejectsMaliciousBody() {
        bulkRetry("[".repeat(10_000)).spec(problem(400, "bad-body"));
        bulkRetry("{\"status\": \"" + "x".repeat(2_000_000) + "\"}").statusCode(413);
        bulkRetry("{\"status\": \"DEAD\", \"source\": \"\\u0000\"}").statusCode(400);
        bulkRetry("{\"status\": \"DEAD\", \"source\": \"\\ud800\"}").statusCode(400);
        bulkRetry("{\"status\": 1e999999999}").statusCode(400);
        given(service())
                .contentType("text/plain")
                .body("x")
                .post("/signals/retry")
                .then()
                .statusCode(415);
        assertThat(queue.calls()).isEmpty();
    }

    @Test
    void returns503WithRetryAfterWhenDatabaseIsUnavailable() {
        queue.failWith(new DatabaseUnavailableException(new SQLException("secret-host")));
        assertUnavailable(get("/signals"));
        assertUnavailable(get("/signals/" + KNOWN_ID));

        queue.failWith(new SQLException("secret-host", "08006"));
        assertUnavailable(post("/signals/" + KNOWN_ID + "/retry", ""));
        assertUnavailable(bulkRetry("{\"status\": \"DEAD\"}"));
        queue.failWith(new PoolExhaustedException(20, Duration.ofSeconds(2), 7));
        bulkRetry("{\"status\": \"DEAD\"}").spec(problem(503, "pool-exhausted"));
    }

    private static void assertUnavailable(ValidatableResponse response) {
        response.spec(problem(503, "ledger-unavailable"))
                .header("Retry-After", "5")
                .body(not(containsString("secret-host")));
    }

    private static ValidatableResponse bulkRetry(String body) {
        return post("/signals/retry", body);
    }
}
