package io.incumbent.api.queue;

import static io.incumbent.api.http.Requests.post;
import static io.incumbent.api.http.Requests.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP API for pull workers against a stub queue. */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class ClaimApiTest {

    private static final String KNOWN_ID = TestQueue.SIGNAL_ID.toString();
    private static final String TOKEN = "abcdefghij0123456789.3";

    @Inject
    TestQueue queue;

    @BeforeEach
    void resetQueue() {
        queue.reset();
    }

    @Test
    void claimReturnsSignalsWithTokens() {
        var text = claim("{\"max\": 100, \"leaseSeconds\": 43200}")
                .statusCode(200)
                .contentType("application/json")
                .extract()
                .asString();

        assertThat(text).as("the body is returned verbatim").endsWith("\"body\":" + TestQueue.BODY + "}]}");
        var signal = new JsonObject(text).getJsonArray("signals").getJsonObject(0);
        signal.remove("body");
        assertThat(String.valueOf(signal.remove("token"))).matches("[A-Za-z0-9_-]{20}\\.3");
        assertThat(signal).isEqualTo(new JsonObject("""
                        {"id": "019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70", "attempt": 3, "replay": 0, "term": 7,
                         "source": "shop", "key": "k-1", "orderingKey": "customer-17",
                         "contentType": "application/json",
                         "traceparent": "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
                         "tracestate": "congo=t61rcWkgMzE", "receivedAt": "2026-01-02T03:04:05Z", "ageSeconds": 12.345}
                        """));
        assertThat(queue.calls()).containsExactly("claim 100 for 43200 s on a virtual thread");
        await("the memory for the body is released").until(() -> queue.releasedCount.get() > 0);
    }

    @Test
    void claimDefaultsToOneSignalFor30Seconds() {
        claim("{}").statusCode(200);
        claim("{\"max\": null}").statusCode(200);

        assertThat(queue.calls())
                .containsOnly("claim 1 for 30 s on a virtual thread")
                .hasSize(2);
    }

    @Test
    void eachClaimHasUniqueOwner() {
        assertThat(token(claim("{}"))).isNotEqualTo(token(claim("{}")));
    }

    private static String token(ValidatableResponse claimResponse) {
        return claimResponse.extract().path("signals[0].token");
    }

    @Test
    void standbyRejectsClaim() {
        queue.becomeStandby();

        claim("{}")
                .spec(problem(503, "not-the-leader"))
                .header("Retry-After", "1")
                .body("reason", is("not_leader"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"max\": 0} | max | an integer from 1 to 100",
                "{\"max\": 101} | max | an integer from 1 to 100",
                "{\"max\": 1.5} | max | an integer from 1 to 100",
                "{\"max\": \"1\"} | max | an integer from 1 to 100",
                "{\"max\": 99999999999999999999} | max | an integer from 1 to 100",
                "{\"max\": {}} | max | an integer from 1 to 100",
                "{\"leaseSeconds\": 0} | leaseSeconds | an integer from 1 to 43200",
                "{\"leaseSeconds\": 43201} | leaseSeconds | an integer from 1 to 43200",
                "{\"lease\": 1} | lease | max, leaseSeconds, sources"
            })
    void rejectsInvalidClaimField(String body, String field, String expected) {
        claim(body).spec(problem(400, "bad-parameter")).body("parameter", is(field), "expected", is(expected));
        assertThat(queue.calls()).isEmpty();
    }

    @Test
    void rejectsTooManySources() {
        claim("{\"sources\": [" + "\"shop\", ".repeat(10_000) + "\"shop\"]}")
                .spec(problem(400, "bad-parameter"))
                .body("parameter", is("sources"), "expected", is("an array of at most 10000 source names"));
        assertThat(queue.calls()).isEmpty();
    }

    @Test
    void completesSignalByToken() {
        report("complete", "{\"token\": \"%s\"}").statusCode(200).body("id", is(KNOWN_ID), "status", is("COMPLETED"));
        report("complete", "{\"token\": \"%s\", \"detail\": \"invoice 17\"}").statusCode(200);

        assertThat(queue.calls())
                .containsExactly("settle 3 Completed[detail=completed]", "settle 3 Completed[detail=invoice 17]");
    }

    @Test
    void standbyAcceptsOnlyCompletionReports() {
        queue.becomeStandby();

        report("fail", "{\"token\": \"%s\"}")
                .spec(problem(503, "not-the-leader"))
                .header("Retry-After", "1");
        report("complete", "{\"token\": \"%s\"}").statusCode(200).body("status", is("COMPLETED"));
    }

    @Test
    void retriesOrDeadLettersFailedSignal() {
        report("fail", "{\"token\": \"%s\", \"retryAfterSeconds\": 90.0, \"detail\": \"busy\"}")
                .statusCode(200)
                .body("status", is("FAILED"));
        report("fail", "{\"token\": \"%s\", \"dead\": true, \"detail\": \"nonsense\"}")
                .statusCode(200)
                .body("status", is("DEAD"));
        report("fail", "{\"token\": \"%s\", \"dead\": false}").statusCode(200).body("status", is("FAILED"));

        assertThat(queue.calls())
                .hasSize(3)
                .startsWith(
                        "settle 3 Failed[delay=PT1M30S, detail=busy]", "settle 3 Dead[cause=worker, detail=nonsense]");
        var backoff = Pattern.compile("delay=(.*?),").matcher(queue.calls().getLast());
        assertThat(backoff.find()).isTrue();
        assertThat(Duration.parse(backoff.group(1)))
                .as("the backoff after a third failed delivery is at most 5 s * 3 * 3")
                .isBetween(Duration.ZERO, Duration.ofSeconds(45));
    }

    @Test
    void deadLettersExpiredSignalWithoutExplicitRetryDelay() {
        queue.setTimeSinceQueued(Duration.ofHours(76));

        report("fail", "{\"token\": \"%s\", \"detail\": \"busy\"}")
                .statusCode(200)
                .body("status", is("DEAD"));
        report("fail", "{\"token\": \"%s\", \"retryAfterSeconds\": 90.0}")
                .statusCode(200)
                .body("status", is("FAILED"));

        assertThat(queue.calls()).first().asString().contains("Dead[cause=max-age", "busy");
    }

    /**
     * An invalid detail field is sanitized rather than rejected, because rejecting the worker's report would cause the
     * signal to be processed again. A blank detail is replaced with the default.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "two\\n\\tlines       | two lines",
                "two\tlines          | two lines",
                "a\\u0000b\\ud800c\\\\u0000 | a b c\\u0000",
                "\\ud83d\\ude80\\udc00x | \uD83D\uDE80 x",
                "\\r\\n              | dead-lettered by the worker",
            })
    void sanitizesInvalidDetailField(String sentDetail, String recordedDetail) {
        report("fail", "{\"token\": \"%s\", \"dead\": true, \"detail\": \"" + sentDetail + "\"}")
                .statusCode(200);

        assertThat(queue.calls()).containsExactly("settle 3 Dead[cause=worker, detail=" + recordedDetail + "]");
    }

    @Test
    void truncatesMiddleOfLongStackTrace() {
        var trace =
                "OutOfStock: none\\n" + "\\tat shop.Order.take(Order.java:17)\\n".repeat(20_000) + "Caused by: Timeout";

        report("complete", "{\"token\": \"%s\", \"detail\": \"" + trace + "\"}").statusCode(200);

        assertThat(queue.calls().getFirst())
                .startsWith("settle 3 Completed[detail=OutOfStock: none at shop.Order.take(")
                .endsWith("Caused by: Timeout]")
                .hasSize("settle 3 Completed[detail=]".length() + 500);
    }

    @Test
    void extendsClaim() {
        report("extend", "{\"token\": \"%s\", \"leaseSeconds\": 60}")
                .statusCode(200)
                .body("status", is("PROCESSING"));

        assertThat(queue.calls()).containsExactly("extend 3 for 60 s");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "complete | {} | token",
                "complete | {\"token\": 1} | token",
                "complete | {\"token\": \"abc\"} | token",
                "complete | {\"token\": \"abcdefghij0123456789.0\"} | token",
                "complete | {\"token\": \"abcdefghij0123456789.99999999999\"} | token",
                "complete | {\"token\": \"%s\", \"detail\": 1} | detail",
                "complete | {\"token\": \"%s\", \"dead\": true} | dead",
                "fail | {\"token\": \"%s\", \"retryAfterSeconds\": -1} | retryAfterSeconds",
                "fail | {\"token\": \"%s\", \"retryAfterSeconds\": 604801} | retryAfterSeconds",
                "fail | {\"token\": \"%s\", \"retryAfterSeconds\": 1, \"dead\": true} | retryAfterSeconds",
                "fail | {\"token\": \"%s\", \"dead\": \"true\"} | dead",
                "extend | {\"token\": \"%s\"} | leaseSeconds",
                "extend | {\"token\": \"%s\", \"leaseSeconds\": true} | leaseSeconds"
            })
    void rejectsInvalidReportField(String action, String body, String field) {
        report(action, body).spec(problem(400, "bad-parameter")).body("parameter", is(field));
        assertThat(queue.calls()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"complete", "fail", "extend"})
    void rejectsReportForLostClaim(String action) {
        queue.invalidateAllClaims();
        report(action, body(action))
                .spec(problem(409, "claim-lost"))
                .body("detail", containsString("Nothing was changed"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"complete", "fail", "extend"})
    void returns404ForUnknownSignal(String action) {
        report("019aa5d0-7c1e-7d3a-9f00-000000000000", action, body(action)).spec(problem(404, "no-such-signal"));
        report("nothing", action, body(action)).spec(problem(404, "no-such-signal"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"complete", "fail", "extend"})
    void returnsRetryableErrorWhenReportCannotBeStored(String action) {
        queue.failWith(new SQLException("gone", "08006"));
        report(action, body(action)).spec(problem(503, "ledger-unavailable")).header("Retry-After", "5");
    }

    @Test
    void claimTokenRoundTrips() {
        var claim = new ClaimHandle(TestQueue.SIGNAL_ID, ClaimToken.newOwner(), 999_999_999);

        assertThat(ClaimToken.parse(TestQueue.SIGNAL_ID, ClaimToken.format(claim)))
                .contains(claim);
    }

    private static String body(String action) {
        return action.equals("extend") ? "{\"token\": \"%s\", \"leaseSeconds\": 60}" : "{\"token\": \"%s\"}";
    }

    private static ValidatableResponse claim(String body) {
        return post("/signals/claims", body);
    }

    private static ValidatableResponse report(String action, String body) {
        return report(KNOWN_ID, action, body);
    }

    private static ValidatableResponse report(String id, String action, String body) {
        return post("/signals/" + id + "/" + action, body.replace("%s", TOKEN));
    }
}
