package io.incumbent.election.routing;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.get;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsInAnyOrder;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.TestHealth;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.smallrye.health.api.AsyncHealthCheck;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Duration;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class ProbesTest {

    @Inject
    TestLeadership leadership;

    @Inject
    TestHealth health;

    @Inject
    InstanceHealth instance;

    @Inject
    Loops loops;

    @TestHTTPResource(management = true)
    URI managementUri;

    @BeforeEach
    void resetHealth() {
        health.setLoopStalledFor(Duration.ZERO);
        health.setDatabaseReady(true);
        health.setRegistered(true);
    }

    @Test
    void verifiedLeaderIsReadyAndReportsTerm() {
        leadership.becomeLeader(7);

        for (var path : new String[] {"ready", "group/leader"}) {
            assertProbe(path, true)
                    .body("checks.name", contains("leader"), "checks[0].data.term", is(7))
                    .body("checks[0].data.role", is("leader"), "checks[0].data.trustedForMillis", is(8412));
        }
        assertProbe("group/instance", true).body("checks[0].data.term", is(7), "checks[0].data.group", notNullValue());
        assertProbe("group/serving", true).body("checks[0].data.term", is(7));
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWER, true", "CANDIDATE, true", "UNVERIFIED, false", "STOPPED, false"})
    void onlyVerifiedLeaderIsReady(PublicRole role, boolean healthy) {
        leadership.setRole(role);

        assertProbe("ready", false);
        assertProbe("group/leader", false);
        assertProbe("group/instance", healthy);
    }

    /** An unhealthy leader remains the leader if there is no standby, so it must stay ready to receive requests. */
    @Test
    void unhealthyApplicationFailsProbeOnlyOnStandby() {
        leadership.becomeLeader(7);
        leadership.markApplicationUnhealthy();
        assertProbe("group/leader", true);
        assertProbe("group/instance", true);

        leadership.setRole(PublicRole.FOLLOWER);
        leadership.markApplicationUnhealthy();
        assertProbe("group/instance", false);
    }

    /** In the default routing mode (readiness), this check determines whether the Service sends traffic to the pod. */
    @ParameterizedTest
    @EnumSource(Mode.class)
    void servingCheckDependsOnRoleAndRoutingMode(Mode mode) {
        var check = new Probes(leadership, instance, () -> mode).serving();
        leadership.setRole(PublicRole.FOLLOWER);
        assertThat(isUp(check)).isEqualTo(mode != Mode.READINESS);
        leadership.setRole(PublicRole.STOPPED);
        assertThat(isUp(check)).isEqualTo(mode != Mode.READINESS);

        leadership.becomeLeader(7);
        assertThat(isUp(check)).isTrue();
        leadership.setRole(PublicRole.STOPPED);
        assertThat(isUp(check)).isTrue();

        leadership.setRole(PublicRole.UNVERIFIED);
        assertThat(isUp(check)).isFalse();
        leadership.setRole(PublicRole.STOPPED);
        assertThat(isUp(check)).isFalse();

        leadership.setRole(PublicRole.FOLLOWER);
        leadership.setReadyAsSuccessor(true);
        assertThat(isUp(check))
                .as("the leader waits for its successor to become ready")
                .isTrue();
        leadership.setReadyAsSuccessor(false);
        assertThat(isUp(check)).isEqualTo(mode != Mode.READINESS);
    }

    private static boolean isUp(AsyncHealthCheck check) {
        return check.call().await().atMost(Duration.ofSeconds(60)).getStatus() == Status.UP;
    }

    /** Probes read the current leadership state on every request, so readiness fails immediately after a change. */
    @Test
    void readinessFailsAsSoonAsLeadershipIsUnverified() {
        leadership.becomeLeader(7);
        assertProbe("group/leader", true);

        leadership.setRole(PublicRole.UNVERIFIED);

        assertProbe("group/leader", false);
        assertProbe("ready", false);
    }

    @ParameterizedTest
    @EnumSource(PublicRole.class)
    void livenessSucceedsInEveryRole(PublicRole role) {
        leadership.setRole(role);

        assertProbe("live", true);
    }

    @Test
    void livenessFailsWhenElectionLoopStalls() {
        leadership.setRole(PublicRole.FOLLOWER);

        health.setLoopStalledFor(Duration.ofSeconds(9));
        assertProbe("live", true);

        health.setLoopStalledFor(Duration.ofMillis(9_001));
        assertProbe("live", false).body("checks.name", contains("beat"));
        assertProbe("group/instance", false);
    }

    @Test
    void livenessFailsOnlyWhenNonIoLoopStalls() {
        leadership.setRole(PublicRole.FOLLOWER);
        var overdue = Duration.ofMinutes(-1);
        var dispatcher = loops.create("a-dispatcher", Work.NO_IO);
        var listener = loops.create("a-listener", Work.CALLS_STORES);
        try {
            listener.expectProgressWithin(overdue);
            assertProbe("live", true).body("checks[0].data.stuckLoops", is("a-listener"));

            dispatcher.expectProgressWithin(overdue);
            assertProbe("live", false).body("checks[0].data.stuckLoops", is("a-dispatcher,a-listener"));
            assertProbe("group/instance", false);
        } finally {
            dispatcher.markIdle();
            listener.markIdle();
        }
        assertProbe("live", true).body("checks[0].data", nullValue());
    }

    @Test
    void isLiveButNotStartedWhileWaitingForDatabase() {
        leadership.setRole(PublicRole.FOLLOWER);
        health.setDatabaseReady(false);

        assertProbe("live", true);
        assertProbe("started", false).body("checks.name", contains("database"));
        assertProbe("group/instance", false);

        health.setDatabaseReady(true);
        assertProbe("started", true);
    }

    @Test
    void unregisteredInstanceFailsOnlyInstanceProbe() {
        leadership.setRole(PublicRole.FOLLOWER);
        health.setRegistered(false);

        assertProbe("live", true);
        assertProbe("started", true);
        assertProbe("group/instance", false);
    }

    @Test
    void unknownHealthGroupIsDown() {
        leadership.becomeLeader(7);

        assertProbe("group/laeder", false);
    }

    @Test
    void excludesHealthChecksOfExtensions() {
        given(at(managementUri))
                .get("/q/health")
                .then()
                .body("checks.name", containsInAnyOrder("beat", "database", "leader"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/q/health/live", "/q/health/ready", "/q/health/group/leader", "/q/metrics"})
    void mainPortDoesNotServeManagementEndpoints(String path) {
        get(path).statusCode(404);
    }

    private ValidatableResponse assertProbe(String path, boolean expectedUp) {
        return given(at(managementUri))
                .get("/q/health/" + path)
                .then()
                .statusCode(expectedUp ? 200 : 503)
                .body("status", is(expectedUp ? "UP" : "DOWN"));
    }
}
