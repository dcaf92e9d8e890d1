package io.incumbent.api.status;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.problem;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.not;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.TestHealth;
import io.incumbent.election.TestLeadership;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.specification.RequestSpecification;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the responses that load balancers and the chart's hooks rely on. They are remote and have no token. */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class RemoteCallerApiTest {

    @Inject
    TestLeadership leadership;

    @Inject
    TestLeadershipQueries history;

    @Inject
    TestHealth health;

    @BeforeEach
    @AfterEach
    void reset() {
        history.reset();
        health.setDatabaseReady(true);
        health.setDatabaseUnresponsiveFor(Optional.empty());
        health.setLoopStalledFor(Duration.ZERO);
        health.setRegistered(true);
    }

    @ParameterizedTest
    @CsvSource({"/, 200, 503", "/leader, 200, 503", "/follower, 503, 200", "/leadership, 200, 200"})
    void returnsOnlyPublicFields(String path, int leaderStatus, int standbyStatus) {
        leadership.becomeLeader(7);
        assertResponse(path, leaderStatus, """
                {"group": "default", "role": "leader", "term": 7, "trustedForMillis": 8412,
                 "leader": {"term": 7}, "work": null}""");

        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
        assertResponse(path, standbyStatus, """
                {"group": "default", "role": "follower", "term": null, "trustedForMillis": 0,
                 "leader": {"term": 8}, "work": null}""");
    }

    @Test
    void databaseCheckReturnsOnlyItsStatus() {
        health.setDatabaseReady(false);

        remote().get("/health/db").then().statusCode(503).body(is("{\"status\":\"DOWN\"}"));
    }

    @Test
    void termCheckDoesNotRevealLoadOfPool() {
        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
        history.failWith(new PoolExhaustedException(20, Duration.ofSeconds(1), 180));

        get("/leadership/terms/8").body("detail", containsString("180"));
        remote().get("/leadership/terms/8")
                .then()
                .spec(problem(503, "pool-exhausted"))
                .body("detail", not(containsString("180")));
    }

    private static void assertResponse(String path, int status, String expected) {
        for (var request : List.of(remote(), remote().auth().oauth2("token-that-has-expired"))) {
            var json = new JsonObject(
                    request.get(path).then().statusCode(status).extract().asString());

            assertThat(json.remove("asOf")).isNotNull();
            assertThat(json.getMap()).isEqualTo(new JsonObject(expected).getMap());
        }
    }

    private static RequestSpecification remote() {
        return given(service()).header("X-Forwarded-For", "192.0.2.7");
    }
}
