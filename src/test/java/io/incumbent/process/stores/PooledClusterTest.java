package io.incumbent.process.stores;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.is;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests instances behind PgBouncer in transaction mode, with only the privileges that deploy/postgresql grants. */
@Tag("programs")
@NeedsProcesses
class PooledClusterTest {

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static PgBouncer bouncer;
    private static AdministratorSetup setup;
    private static Map<String, String> environment;

    /**
     * A cluster of two instances shared by all tests. The handover test stops one instance, which is safe because the
     * other tests need only one.
     */
    private static InstanceCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        postgres = PostgresServer.start();
        redis = RedisServer.start();
        setup = AdministratorSetup.twoRoles(postgres);
        bouncer = PgBouncer.start(postgres);
        environment = InstanceCluster.withOverrides(
                InstanceCluster.FREQUENT_RENEWALS,
                Map.of(
                        "INCUMBENT_DATABASE_URL",
                        bouncer.url(setup.url()),
                        "INCUMBENT_DATABASE_USERNAME",
                        AdministratorSetup.APPLICATION,
                        "INCUMBENT_SCHEMA_MODE",
                        "external",
                        "INCUMBENT_REDIS_HOSTS",
                        redis.url(),
                        "INCUMBENT_SIGNALS_AUTHENTICATION",
                        "none",
                        "INCUMBENT_DISPATCH_AUTHENTICATION",
                        "none",
                        "INCUMBENT_SIGNALS_RETENTION",
                        "10s"));
        cluster = InstanceCluster.of(environment);
        cluster.start();
        cluster.start();
        cluster.awaitLeader();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        bouncer.close();
        redis.close();
        postgres.close();
    }

    @Test
    void electsLeaderHandsOverAndServesQueries() {
        var leader = awaitSingleLeader();
        var term = cluster.view(leader).orElseThrow().term().orElseThrow();

        leader.stop();
        await("the standby becomes the leader")
                .until(() -> !leader.isAlive() && cluster.leaders().size() == 1);
        var next = awaitSingleLeader();

        assertThat(cluster.view(next).orElseThrow().term().orElseThrow()).isGreaterThan(term);
        assertThat(cluster.awaitHistory(next, 2).getLast().whyLost()).contains("shutdown");
    }

    @Test
    void supportsFullSignalLifecycleThroughPooler() {
        int port = awaitSingleLeader().httpPort();
        var requestId = UUID.randomUUID();
        Supplier<ValidatableResponse> sendCopy = () -> given(at(port))
                .header("Incumbent-Request-Id", requestId)
                .body("{\"side\": \"buy\"}")
                .post("/signals")
                .then();
        String id = sendCopy.get().body("status", is("accepted")).extract().path("id");
        sendCopy.get().body("status", is("duplicate"), "id", is(id));

        claimAndReport(port, id, "fail", ", \"dead\": true");
        given(at(port)).get("/signals?status=DEAD").then().body("signals.id", hasItem(id));
        post(port, "/signals/" + id + "/retry", "");
        claimAndReport(port, id, "complete", "");

        given(at(port)).get("/signals/" + id).then().body("status", is("COMPLETED"));
        PostgresServer.execute(
                setup.urlOf(AdministratorSetup.OWNER),
                "UPDATE deliveries SET finished_at = finished_at - interval '1 h'");
        await("removed").until(() -> given(at(port)).get("/signals/" + id).statusCode() == 404);
    }

    private static void claimAndReport(int port, String id, String outcome, String extraFields) {
        String token = post(port, "/signals/claims", "{}")
                .body("signals[0].id", is(id))
                .extract()
                .path("signals[0].token");
        post(port, "/signals/" + id + "/" + outcome, "{\"token\": \"" + token + "\"" + extraFields + "}");
    }

    private static ValidatableResponse post(int port, String path, String body) {
        return given(at(port)).body(body).post(path).then().statusCode(200);
    }

    /**
     * After PgBouncer restarts, the request pool still holds dead connections. The pool must validate connections
     * before handing them out.
     */
    @Test
    void recoversFromPoolerRestart() {
        var leader = awaitSingleLeader();

        bouncer.stop();
        await("the outage is noticed")
                .until(() -> cluster.metric(leader, "incumbent_store_reachable", "postgres") == 0);
        bouncer.startAgain();

        cluster.awaitRenewals(leader, 1);

        int port = awaitSingleLeader().httpPort();
        given(at(port)).get("/signals?status=DEAD").then().statusCode(200);
    }

    @Test
    void directConnectionsKeepLeadershipWhilePoolerIsDown() throws IOException {
        var directUrl = setup.url();
        try (var directCluster = InstanceCluster.of(environment)) {
            var instance = directCluster.start(Map.of(
                    "INCUMBENT_SCHEMA_MODE",
                    "self",
                    "INCUMBENT_SCHEMA_DIRECT_URL",
                    directUrl,
                    "QUARKUS_DATASOURCE_COORDINATION_JDBC_URL",
                    directUrl,
                    "QUARKUS_DATASOURCE_VERIFY_JDBC_URL",
                    directUrl));
            directCluster.awaitLeader();
            long term = directCluster.leaderTerm(instance);
            bouncer.stop();
            try {
                directCluster.awaitRenewals(instance, 3);
                assertThat(directCluster.leaderTerm(instance)).isEqualTo(term);
            } finally {
                bouncer.startAgain();
            }
        }
    }

    @Test
    void rejectsPoolerIncompatibleSettingsAndSuggestsFix() throws IOException {
        try (var misconfigured = InstanceCluster.of(environment)) {
            var withOtherSchema = misconfigured.start(Map.of("INCUMBENT_SCHEMA_NAME", "other"));

            awaitRejected(misconfigured, withOtherSchema, "incumbent.schema.name", "SET search_path = other");
            assertThat(misconfigured.leaders()).isEmpty();
        }
    }

    private static void awaitRejected(InstanceCluster cluster, InstanceProcess instance, String... expectedHints) {
        await("the configuration is rejected").ignoreExceptions().untilAsserted(() -> {
            assertThat(cluster.log(instance)).contains(expectedHints);

            var health = given(at(instance.httpPort())).get("/health/db");
            assertThat(health.<String>path("state")).isEqualTo("ERROR");
            assertThat(health.asString()).contains(expectedHints);
        });
    }

    private static InstanceProcess awaitSingleLeader() {
        return await("there is exactly one leader")
                .until(cluster::leaders, leaders -> leaders.size() == 1)
                .getFirst();
    }

    private static ConditionFactory await(String alias) {
        return Awaitility.await(alias).atMost(InstanceCluster.START_TIMEOUT);
    }
}
