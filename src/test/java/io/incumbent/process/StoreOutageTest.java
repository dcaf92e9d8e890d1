package io.incumbent.process;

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
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
    private static final String NO_CONNECTION_MESSAGE =
            "connection to verify a term, so this instance will not claim leadership";
    private static final String RECOVERED_MESSAGE = "PostgreSQL is accepting new connections again";

    private static final List<String> PROBE_PATHS =
            List.of("/q/health/live", "/q/health/ready", "/q/health/group/leader", "/q/health/group/instance");

    /**
     * The shortest timeout of any store call. A probe that responds faster than this cannot have waited for a hung
     * store.
     */
    private static final Duration MIN_STORE_TIMEOUT = Duration.ofMillis(300);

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
    void probesRespondImmediatelyWhileBothStoresHang() {
        given(at(leader.managementPort()))
                .get("/q/health")
                .then()
                .body("checks.name", containsInAnyOrder("beat", "database", "leader"));

        postgres.pause();
        redis.pause();
        try {
            await("the leadership validity period expires", () -> probe("/q/health/ready") == 503);
            assertThat(probe("/q/health/live")).isEqualTo(200);
            assertThat(probe("/q/health/group/leader")).isEqualTo(503);

            var latencies = Stream.generate(() -> PROBE_PATHS)
                    .limit(50)
                    .flatMap(List::stream)
                    .map(this::measureLatency)
                    .sorted()
                    .toList();
            assertThat(latencies.get(latencies.size() / 2)).isLessThan(MIN_STORE_TIMEOUT);
        } finally {
            redis.resume();
            postgres.resume();
        }
    }

    private int probe(String path) {
        return cluster.client().status(leader.managementPort(), path);
    }

    private Duration measureLatency(String path) {
        long start = System.nanoTime();
        probe(path);
        return Duration.ofNanos(System.nanoTime() - start);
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

    /** Waits long enough for any term to have expired, regardless of which instance held it. */
    private static void awaitTermExpiry() {
        var since = System.nanoTime();
        await(
                "the term expires",
                () -> System.nanoTime() - since
                        > InstanceCluster.TTL.multipliedBy(2).toNanos());
    }

    private static void assertGapRecorded(String cause) {
        Awaitility.await().atMost(TIMEOUT).pollInSameThread().ignoreExceptions().untilAsserted(() -> assertThat(
                        LeadershipStoreFixture.rows(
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
                    () -> cluster.log(standby).substring(logOffset).contains(NO_CONNECTION_MESSAGE));
            var since = System.nanoTime();
            await("several more election attempts", () -> System.nanoTime() - since > InstanceCluster.TTL.toNanos());

            assertThat(termCount()).isEqualTo(termCountBefore);
            assertThat(cluster.isLeader(standby)).isFalse();
            assertThat(cluster.log(standby)
                            .substring(logOffset)
                            .lines()
                            .filter(line -> line.contains(NO_CONNECTION_MESSAGE)))
                    .singleElement()
                    .asString()
                    .contains("too many connections for role");
        } finally {
            limitConnections(-1);
        }
        await("the standby becomes the leader", () -> cluster.isLeader(standby));
        assertThat(cluster.log(standby).substring(logOffset)).containsOnlyOnce(RECOVERED_MESSAGE);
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
