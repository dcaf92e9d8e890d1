package io.incumbent.api.status;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.head;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.TestHealth;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.TestLeadership;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.DeadSignals;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class LeadershipApiTest {

    @Inject
    TestLeadership leadership;

    @Inject
    TestHealth health;

    @Inject
    DeadSignals deadSignals;

    @BeforeEach
    void resetToHealthy() {
        health.setLoopStalledFor(Duration.ZERO);
        health.setDatabaseReady(true);
    }

    @Test
    void leaderReportsTermAndRemainingValidity() {
        leadership.becomeLeader(7);

        var json = new JsonObject(get("/leadership").statusCode(200).extract().asString());

        assertThat(Instant.parse(json.getString("asOf"))).isBeforeOrEqualTo(Instant.now());
        json.remove("asOf");
        assertThat(json.remove("databaseFingerprint")).asString().matches("[-0-9a-f]+");
        json.remove("signalsGivenUp"); // This counter is shared by all tests in the process.
        assertThat(json).isEqualTo(new JsonObject("""
                        {"group": "default", "instance": "web-0-1c9e04ab", "role": "leader", "term": 7,
                         "trustedForMillis": 8412, "work": null,
                         "leader": {"instance": "web-0-1c9e04ab", "hostname": "web-0", "address": null, "term": 7,
                                    "since": "2026-01-02T03:04:05.678901Z"},
                         "revision": 4, "waitingFor": null,
                         "stores": {"redis": {"reachable": true, "since": "2026-01-02T03:04:05.678Z", "code": null,
                                              "lastError": null},
                                    "postgresql": {"reachable": true, "since": "2026-01-02T03:04:05.678Z", "code": null,
                                                   "lastError": null}},
                         "application": null, "paused": false, "pause": null, "worstCaseFailoverMillis": 10500}
                        """));
    }

    @Test
    void reportsDeadLetteredSignals() {
        var signal = UUID.randomUUID();
        for (int count = 1; count <= 2; count++) {
            deadSignals.add(signal, new Outcome.Dead("404", "404"));

            get("/leadership")
                    .body("signalsGivenUp.count", is(count), "signalsGivenUp.causes.404", is(count))
                    .body("signalsGivenUp.lastAt", containsString("20"));
        }
    }

    @Test
    void standbyReportsCurrentLeaderButNoOwnTerm() {
        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);

        get("/leadership")
                .statusCode(200)
                .body("role", is("follower"), "term", nullValue(), "trustedForMillis", is(0))
                .body("leader.instance", is("web-1-77aa01fe"), "leader.hostname", is("web-1"))
                .body("leader.term", is(8));
    }

    @Test
    void reportsWaitReasonAndUnreachableStore() {
        leadership.setRole(PublicRole.FOLLOWER);

        get("/leadership")
                .body("revision", is(5), "waitingFor.code", is("record"))
                .body("waitingFor.detail", is("a store's record lasts longer than its ttl"))
                .body("waitingFor.since", is("2026-01-02T03:04:05.678Z"))
                .body("waitingFor.until", is("2026-01-02T03:04:15.678Z"), "stores.redis.reachable", is(false))
                .body("stores.redis.code", is("timeout"), "stores.redis.lastError.code", is("timeout"))
                .body("stores.redis.lastError.at", is("2026-01-02T03:04:05.678Z"))
                .body("stores.postgresql", nullValue());
    }

    @Test
    void followerCheckFailsWhenApplicationIsUnhealthy() {
        leadership.setRole(PublicRole.FOLLOWER);
        leadership.markApplicationUnhealthy();

        get("/leadership")
                .body("application.healthy", is(false), "application.detail", is("503"))
                .body("application.since", is("2026-01-02T03:04:05.678Z"));
        get("/follower").statusCode(503);
    }

    @ParameterizedTest
    @EnumSource(
            value = PublicRole.class,
            names = {"FOLLOWER", "CANDIDATE", "UNVERIFIED", "STOPPED"})
    void reportsUnknownLeaderAsExplicitNull(PublicRole role) {
        leadership.setRole(role);

        var json = new JsonObject(get("/leadership").statusCode(200).extract().asString());

        assertThat(json.getString("role")).isEqualTo(role.name().toLowerCase(java.util.Locale.ROOT));
        assertThat(json.getMap()).containsEntry("leader", null).containsEntry("term", null);
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWER, 503, 200", "CANDIDATE, 503, 200", "UNVERIFIED, 503, 503", "STOPPED, 503, 503"})
    void roleEndpointsReflectNonLeaderRoles(PublicRole role, int leaderStatus, int followerStatus) {
        leadership.setRole(role);

        assertStatus("/leader", leaderStatus);
        assertStatus("/follower", followerStatus);
    }

    @Test
    void leaderPassesOnlyLeaderCheck() {
        leadership.becomeLeader(7);

        assertStatus("/leader", 200);
        assertStatus("/follower", 503);
    }

    @Test
    void followerCheckFailsWhenElectionLoopStalls() {
        leadership.setRole(PublicRole.FOLLOWER);
        health.setLoopStalledFor(Duration.ofMillis(9_001));

        assertStatus("/follower", 503);
    }

    @Test
    void followerCheckFailsWithoutDatabase() {
        leadership.setRole(PublicRole.FOLLOWER);
        health.setDatabaseReady(false);

        assertStatus("/follower", 503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/leader", "/follower", "/leadership"})
    void readsStateOncePerResponse(String path) {
        leadership.becomeLeader(7);

        // Retry, because a background task also reads the state periodically and can inflate the count.
        await().until(() -> {
            leadership.getAndResetReadCount();
            get(path);
            return leadership.getAndResetReadCount() == 1;
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/html", "text/plain", "banana", "application/xml;q=0.1", ";", "*/*", ""})
    void leaderCheckIgnoresAcceptHeader(String accept) {
        leadership.becomeLeader(7);

        given(service())
                .accept(accept)
                .get("/leader")
                .then()
                .statusCode(200)
                .contentType("application/json")
                .body("role", is("leader"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*/*", "application/*", "text/html, */*;q=0.8", "application/json;charset=utf-8"})
    void returnsJsonForCompatibleAcceptHeader(String accept) {
        given(service())
                .accept(accept)
                .get("/leadership")
                .then()
                .statusCode(200)
                .contentType("application/json");
    }

    /** Asserts that GET and HEAD both return the given status and the same headers. */
    private static void assertStatus(String path, int status) {
        get(path)
                .statusCode(status)
                .contentType("application/json")
                .header("Cache-Control", "no-store")
                .body("instance", is(TestLeadership.SELF));
        head(path).statusCode(status).contentType("application/json").header("Cache-Control", "no-store");
    }
}
