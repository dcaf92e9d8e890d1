package io.incumbent.process.stores;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsInAnyOrder;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how two instances behave while a store is down, hangs or refuses new connections, and what they record about
 * the outage afterward.
 */
@NeedsProcesses
@Extended
class StoreOutageTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String ROLE = "app";
    private static final String POSTGRES_ERROR = "too many connections for role";

    private static final List<String> PROBE_PATHS =
            List.of("/q/health/live", "/q/health/ready", "/q/health/group/leader", "/q/health/group/instance");

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static String database;
    private static InstanceCluster cluster;

    private InstanceProcess leader;

    @BeforeAll
    static void startStores() throws IOException {
        postgres = PostgresServer.start();
        redis = RedisServer.start();
        database = postgres.newDatabase();
        var name = database.substring(database.lastIndexOf('/') + 1);
        PostgresServer.execute(
                postgres.url(), "CREATE ROLE " + ROLE + " LOGIN", "ALTER DATABASE " + name + " OWNER TO " + ROLE);
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.withOverrides(
                        InstanceCluster.FAST_TIMINGS, InstanceCluster.storeEnvironment(postgres, database, redis)),
                Map.of("INCUMBENT_DATABASE_USERNAME", ROLE)));
    }

    @BeforeEach
    void startInstances() throws IOException {
        leader = cluster.scaleAndAwaitLeader(2);
        PostgresServer.execute(database, "DELETE FROM leadership_gap");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        redis.close();
        postgres.close();
    }

    @Test
    void probesRespondFromMemoryWhileBothStoresHang() throws IOException {
        var stable = cluster.run(InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS, Map.of("INCUMBENT_ELECTION_GROUP", "stable")));
        cluster.awaitLeadership(stable);
        given(at(leader.managementPort()))
                .get("/q/health")
                .then()
                .body("checks.name", containsInAnyOrder("beat", "database", "leader"));

        postgres.pause();
        redis.pause();
        try {
            // A probe that queried a store could not succeed.
            assertThat(PROBE_PATHS).allMatch(path -> cluster.client().status(stable.managementPort(), path) == 200);

            await("the leadership validity period expires", () -> probe("/q/health/ready") == 503);
            assertThat(probe("/q/health/live")).isEqualTo(200);
            assertThat(probe("/q/health/group/leader")).isEqualTo(503);

        } finally {
            stable.kill();
            redis.resume();
            postgres.resume();
        }
    }

    private int probe(String path) {
        return cluster.client().status(leader.managementPort(), path);
    }

    @Test
    void reportsPostgresOutageAndRecordsItInHistory() {
        postgres.stop();
        await("the database is reported as down", () -> health().path("status").equals("DOWN"));

        health().then()
                .body("state", is("READY"), "silentForMillis", greaterThan(900), "postgresql.reachable", is(false))
                .body("postgresql.code", notNullValue());
        awaitTermExpiry();

        postgres.startAgain();
        assertGapRecorded("database_unreachable");
        await("the database is reported as up", () -> health().path("status").equals("UP"));
        health().then().body("silentForMillis", nullValue()).body("postgresql.lastError", notNullValue());
    }

    private Response health() {
        return given(at(leader.httpPort())).get("/health/db");
    }

    @Test
    void recordsRedisOutageInHistory() {
        redis.stop();
        awaitTermExpiry();

        redis.startAgain();
        assertGapRecorded("redis_unreachable");
    }

    /** The term outlasts the leadership validity period, by less than one TTL. */
    private static void awaitTermExpiry() {
        Awaitility.await("the term expires")
                .atMost(TIMEOUT)
                .during(InstanceCluster.TTL)
                .until(() -> cluster.leaders().isEmpty());
    }

    private static void assertGapRecorded(String cause) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(LeadershipStoreFixture.rows(
                                database,
                                "SELECT cause FROM leadership_gap"
                                        + " WHERE cause_detail IS NOT NULL AND seen_by IS NOT NULL"))
                        .contains(cause));
        assertThat(LeadershipStoreFixture.rows(database, """
                        SELECT count(*) FROM leadership_gap g JOIN leadership_history h
                            ON h.group_name = g.group_name AND h.term <> g.term AND h.gained_at < g.ended_at
                           AND coalesce(h.lost_at, 'infinity') > g.began_at
                        """)).as("overlaps").containsExactly("0");
    }

    /**
     * Verifying a term requires a new connection. A standby that cannot open one must not claim a term. Otherwise, it
     * would keep claiming new terms without ever becoming the leader.
     */
    @Test
    void standbyAtConnectionLimitClaimsNoTerm() {
        var standby = cluster.others(leader).getFirst();
        var termCountBefore = termCount();
        int logOffset = cluster.log(standby).length();
        limitConnections(1);
        try {
            cluster.kill(leader);
            await(
                    "the standby logs the cause",
                    () -> cluster.log(standby).substring(logOffset).contains(POSTGRES_ERROR));
            Awaitility.await("several more election attempts")
                    .atMost(TIMEOUT)
                    .during(InstanceCluster.TTL)
                    .until(() -> !cluster.isLeader(standby));

            assertThat(termCount()).isEqualTo(termCountBefore);

            assertThat(cluster.log(standby)
                            .substring(logOffset)
                            .lines()
                            .filter(line -> line.contains(POSTGRES_ERROR))
                            .map(line -> line.substring(line.indexOf(") "))))
                    .as("messages without their timestamps and threads")
                    .doesNotHaveDuplicates();
        } finally {
            limitConnections(-1);
        }
        await("the standby becomes the leader", () -> cluster.isLeader(standby));
    }

    private static List<String> termCount() {
        return LeadershipStoreFixture.rows(database, "SELECT count(*) FROM leadership_history");
    }

    private static void limitConnections(int limit) {
        PostgresServer.execute(postgres.url(), "ALTER ROLE " + ROLE + " CONNECTION LIMIT " + limit);
    }

    private static void await(String alias, BooleanSupplier condition) {
        Awaitility.await(alias).atMost(TIMEOUT).pollInSameThread().until(condition::getAsBoolean);
    }
}
