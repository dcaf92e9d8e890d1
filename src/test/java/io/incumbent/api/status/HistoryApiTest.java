package io.incumbent.api.status;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.head;
import static io.incumbent.api.http.Requests.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.jobs.JobHealth;
import io.incumbent.api.queue.TestQueue;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class HistoryApiTest {

    @Inject
    TestLeadershipQueries history;

    @Inject
    TestLeadership leadership;

    @Inject
    ObjectMapper mapper;

    @BeforeEach
    void resetHistory() {
        history.reset();
        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
    }

    @Test
    void returnsTermsAndLeaderlessGaps() {
        var json = new JsonObject(
                get("/leadership/history").statusCode(200).extract().asString());

        assertThat(json).isEqualTo(new JsonObject("""
                        {"history": [
                         {"kind": "leadership", "term": 8, "instance": "web-1-77aa01fe", "hostname": "web-1",
                          "from": "2026-01-02T03:05:00Z", "to": null, "seconds": 12.5, "whyGained": "elected",
                          "whyLost": null, "cause": null, "causeDetail": null, "seenBy": null, "lastRenewed": null},
                         {"kind": "gap", "term": 7, "instance": "web-0-1c9e04ab", "hostname": "web-0",
                          "from": "2026-01-02T03:04:55Z", "to": "2026-01-02T03:05:00Z", "seconds": 5.0,
                          "whyGained": null, "whyLost": null, "cause": "redis_unreachable", "causeDetail": "timeout",
                          "seenBy": "web-1-77aa01fe", "lastRenewed": "2026-01-02T03:04:45Z",
                          "outage": {"from": "2026-01-02T03:04:45Z", "to": "2026-01-02T03:05:00Z", "millis": 15000,
                           "ongoing": false, "planned": false,
                           "description": "web-0 could not renew its lease, and Redis was unavailable"}},
                         {"kind": "leadership", "term": 7, "instance": "web-0-1c9e04ab", "hostname": "web-0",
                          "from": "2026-01-02T03:04:05.678901Z", "to": "2026-01-02T03:04:55Z", "seconds": 49.321,
                          "whyGained": "elected", "whyLost": "expired", "cause": null, "causeDetail": null,
                          "seenBy": null, "lastRenewed": null}],
                         "next": null}
                        """));
    }

    @Test
    void nextPageStartsAfterLastEntry() {
        var gap = new LeadershipQueries.Position(7, Optional.of(Instant.parse("2026-01-02T03:04:55Z")));

        get("/leadership/history?cursor=" + nextCursor(1)).statusCode(200);
        assertThat(history.lastFilter().after()).contains(new LeadershipQueries.Position(8, Optional.empty()));

        get("/leadership/history?cursor=" + nextCursor(2)).statusCode(200);
        assertThat(history.lastFilter().after()).contains(gap);
    }

    private static String nextCursor(int limit) {
        return get("/leadership/history?limit=" + limit)
                .statusCode(200)
                .extract()
                .path("next");
    }

    @Test
    void passesFiltersToQuery() {
        get("/leadership/history?instance=web-0-1c9e04ab&reason=expired"
                        + "&from=2026-01-02T03:04:05Z&to=2026-01-02T05:04:05%2B01:00")
                .statusCode(200);

        assertThat(history.lastFilter())
                .isEqualTo(new LeadershipQueries.Filter(
                        Optional.of("web-0-1c9e04ab"),
                        Optional.of("expired"),
                        Optional.of(Instant.parse("2026-01-02T03:04:05Z")),
                        Optional.of(Instant.parse("2026-01-02T04:04:05Z")),
                        Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "-1", "07", "1234567890123456789", "7-", "7-today", "7-123456789012345678"})
    void rejectsInvalidCursor(String value) {
        assertBadParameter(
                "/leadership/history?cursor=" + value, "cursor", "the value of 'next' from the previous page");
    }

    @ParameterizedTest
    @CsvSource({
        "from, yesterday, 'a timestamp with a UTC offset and a year from 1 to 9999'",
        "from, 2026-01-02, 'a timestamp with a UTC offset and a year from 1 to 9999'",
        "to, +10000-01-01T00:00:00Z, 'a timestamp with a UTC offset and a year from 1 to 9999'",
        "to, '', 'a timestamp with a UTC offset and a year from 1 to 9999'",
        "reason, Expired!, 'a value of the whyLost or cause field'",
        "instance, '', 'an instance ID'"
    })
    void rejectsInvalidFilter(String parameter, String value, String expected) {
        assertBadParameter("/leadership/history?" + parameter + "=" + value, parameter, expected);
    }

    @Test
    void rejectsEmptyTimeRange() {
        assertBadParameter(
                "/leadership/history?from=2026-01-02T03:04:05Z&to=2026-01-02T03:04:05Z",
                "to",
                "later than the 'from' parameter");
    }

    @Test
    void statusContainsSameInstancesAndOutageAsOtherEndpoints() {
        var status = new JsonObject(get("/status").statusCode(200).extract().asString());
        var entries = new JsonObject(get("/leadership/history").extract().asString()).getJsonArray("history");

        assertThat(status.getString("state")).isEqualTo("no_standby");
        assertThat(status.getString("reportedBy")).isEqualTo(TestLeadership.SELF);
        assertThat(status.getJsonObject("leader").getString("name")).isEqualTo("web-1");
        assertThat(status.getJsonObject("outage"))
                .isEqualTo(entries.getJsonObject(1).getJsonObject("outage"));
        assertThat(status.getJsonArray("instances"))
                .isEqualTo(new JsonArray(get("/instances").extract().asString()));
    }

    @Test
    void statusSucceedsWhileDatabaseIsUnavailable() {
        history.failWith(new DatabaseUnavailableException(new ConnectException("secret-host:5432")));

        get("/status")
                .statusCode(200)
                .body("state", is("unknown"), "leader", nullValue(), "instances", nullValue())
                .body(not(containsString("secret-host")));

        leadership.becomeLeader(9);
        get("/status").statusCode(200).body("state", is("degraded"), "leader.term", is(9));
    }

    @Test
    void statusSaysThatJobsCouldNotBeRead() {
        Function<String, JobHealth> failing = _ -> {
            throw new DatabaseUnavailableException(new ConnectException());
        };

        var status = new DatabaseOnlyStatus(history, new TestQueue(), failing, "orders", mapper).status();

        assertThat(status.path("reason").asText()).endsWith("this status does not cover them.");
        assertThat(status.path("jobs").isNull()).isTrue();
    }

    @Test
    void databaseOnlyStatusMatchesHttpResponses() {
        var databaseOnly = new DatabaseOnlyStatus(history, new TestQueue(), _ -> JobHealth.NONE, "orders", mapper);
        var status = new JsonObject(get("/status").extract().asString()).putNull("reportedBy");
        var offline = new JsonObject(databaseOnly.status().toString());

        assertThat(offline.put("asOf", status.getValue("asOf")).put("group", status.getValue("group")))
                .isEqualTo(status);
        assertThat(new JsonArray(databaseOnly.instances(Optional.empty()).toString()))
                .isEqualTo(status.getJsonArray("instances"));
        assertThat(new JsonObject(
                        databaseOnly.history(LeadershipQueries.Filter.NONE, 2).toString()))
                .isEqualTo(new JsonObject(
                        get("/leadership/history?limit=2").extract().asString()));
    }

    @Test
    void listsInstancesWithHeartbeatStatus() {
        var json = new JsonArray(get("/instances").statusCode(200).extract().asString());

        assertThat(json).isEqualTo(new JsonArray("""
                        [{"instance": "web-1-77aa01fe", "hostname": "web-1", "version": "0.1.0",
                          "startedAt": "2026-01-02T03:00:00Z", "lastHeartbeat": "2026-01-02T03:05:10Z",
                          "leader": true, "stale": false, "secondsSinceHeartbeat": 1.25,
                          "name": "web-1", "candidacy": "standing", "priority": 0, "mayTakeOver": false,
                          "ttlMillis": 9000,
                          "marginMillis": 1000, "heartbeatMillis": 3000, "address": null,
                          "role": "leader", "roleLabel": "Leader", "storeError": null, "actions": ["cordon"]}]
                        """));
    }

    @ParameterizedTest
    @CsvSource({"'', 51", "?limit=1, 2", "?limit=1000, 1001", "?limit=007, 8"})
    void queriesOneExtraRowToDetectNextPage(String query, int limit) {
        get("/leadership/history" + query).statusCode(200);

        assertThat(history.lastLimit()).isEqualTo(limit);
    }

    @Test
    void usesDefaultStaleThresholdUnlessOverridden() {
        get("/instances").statusCode(200).body("[0].stale", is(false));
        get("/instances?stale-after=1500ms").statusCode(200).body("[0].stale", is(false));
        get("/instances?stale-after=1200ms").statusCode(200).body("[0].stale", is(true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "abc", "1001", "99999999999", "", "1.5", " 5", "0x10", "%D9%A3", "%2B5"})
    void rejectsInvalidLimit(String value) {
        assertBadParameter("/leadership/history?limit=" + value, "limit", "an integer from 1 to 1000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-1s", "banana", "", "30", "0s", "0030s", "9999999999999d", "1s1", "s", "PT30S", "30 s", "1e3s"})
    void rejectsInvalidStaleAfter(String value) {
        assertBadParameter("/instances?stale-after=" + value, "stale-after", "a positive integer with a unit");
    }

    @Test
    void rejectsRepeatedParameter() {
        assertBadParameter("/leadership/history?limit=5&limit=6", "limit", "an integer from 1 to 1000");
    }

    @ParameterizedTest
    @CsvSource({
        "/leadership/history?limitt=3, limitt, 'instance, reason, from, to, cursor, limit'",
        "/leadership/history?Limit=3, Limit, 'instance, reason, from, to, cursor, limit'",
        "/leadership/history?offset, offset, 'instance, reason, from, to, cursor, limit'",
        "/instances?staleAfter=30s, staleAfter, stale-after",
        "/instances?limit=3, limit, stale-after"
    })
    void rejectsUnknownParameterAndListsSupportedOnes(String path, String parameter, String supported) {
        get(path)
                .spec(problem(400, "bad-parameter"))
                .body("parameter", is(parameter), "expected", is(supported))
                .body(
                        "detail",
                        is("Unknown query parameter '" + parameter + "'. Supported parameters: " + supported + "."));
    }

    @Test
    void echoesInvalidValueUnchanged() {
        get("/leadership/history?limit=%22%3E%3Cscript%3E%0A")
                .spec(problem(400, "bad-parameter"))
                .body("value", is("\"><script>\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/leadership/history", "/instances"})
    void returns503WithRetryAfterWhenDatabaseIsUnavailable(String path) {
        history.failWith(new DatabaseUnavailableException(new ConnectException("secret-host:5432")));

        get(path)
                .spec(problem(503, "ledger-unavailable"))
                .header("Retry-After", "5")
                .body(not(containsString("secret-host")));
        head(path).statusCode(503).header("Retry-After", "5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/leadership/history", "/instances"})
    void returns503WithPoolDetailsWhenPoolIsExhausted(String path) {
        history.failWith(new PoolExhaustedException(20, Duration.ofMillis(1500), 180));

        get(path)
                .spec(problem(503, "pool-exhausted"))
                .header("Retry-After", "2")
                .body("detail", containsString("all 20 connections"))
                .body("detail", containsString("in use for 1.5 s (other callers waiting: 180)"))
                .body("detail", containsString("incumbent.pool.max-size"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/leadership/history", "/instances"})
    void supportsHeadRequests(String path) {
        head(path).statusCode(200).contentType("application/json").header("Cache-Control", "no-store");
    }

    @Test
    void queriesDatabaseOnVirtualThread() {
        get("/leadership/history");

        assertThat(history.ranOnVirtualThread()).isTrue();
    }

    private static void assertBadParameter(String path, String parameter, String expected) {
        get(path.replace(" ", "%20"))
                .spec(problem(400, "bad-parameter"))
                .body("title", is("Bad Request"), "parameter", is(parameter), "expected", containsString(expected))
                .body("detail", containsString(parameter + "' must be " + expected));
    }
}
