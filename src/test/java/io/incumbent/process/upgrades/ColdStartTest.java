package io.incumbent.process.upgrades;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Starts several instances on an empty database, and kills or freezes the one that is running the migration. */
@NeedsProcesses
@Extended
class ColdStartTest {

    private static final int INSTANCE_COUNT = 3;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Map<String, String> FAST_RETRY_SETTINGS = Map.of(
            "INCUMBENT_SCHEMA_MAX_BACKOFF", "500ms",
            // A migration may wait for a table lock for a quarter of the TTL.
            "INCUMBENT_ELECTION_TTL", "200s",
            "INCUMBENT_SCHEMA_LOCK_HOLDER_IDLE_TIMEOUT", "2s",
            // Gaining leadership is logged at ERROR by default. Log it at INFO so that any ERROR line indicates a real
            // problem.
            "INCUMBENT_LOG_LEADERSHIP_LEVEL", "INFO");

    private static PostgresServer postgres;
    private static RedisServer redis;

    @BeforeAll
    static void startStores() {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopStores() {
        redis.close();
    }

    @Test
    void migrationCompletesAfterLockHolderFails() throws Exception {
        var url = postgres.newDatabase();
        try (var cluster = cluster(url);
                var blocker = createConflictingTable(url)) {
            var processes = new ArrayList<>(start(cluster, INSTANCE_COUNT));
            var killedInstance = awaitMigrating(processes);
            killedInstance.kill();
            processes.remove(killedInstance);
            var pausedInstance = awaitMigrating(processes);
            pausedInstance.pause();
            var others = processes.stream()
                    .filter(process -> process != pausedInstance)
                    .toList();
            await("an instance reports the lock holder")
                    .atMost(TIMEOUT)
                    .until(() -> others.stream()
                            .anyMatch(process -> healthField(process, "message").contains("pid=")));

            blocker.rollback();

            awaitReady(others);
            assertEachMigrationAppliedOnce(url);
            pausedInstance.resume();
            awaitReady(processes);
            assertEachMigrationAppliedOnce(url);
            assertNoErrors(cluster, processes);
        }
    }

    private static InstanceCluster cluster(String url) throws IOException {
        return InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.withOverrides(InstanceCluster.FREQUENT_RENEWALS, FAST_RETRY_SETTINGS),
                InstanceCluster.storeEnvironment(postgres, url, redis)));
    }

    private static List<InstanceProcess> start(InstanceCluster cluster, int count) throws IOException {
        var processes = new ArrayList<InstanceProcess>();
        for (int i = 0; i < count; i++) {
            processes.add(cluster.start());
        }
        return processes;
    }

    /**
     * Creates a conflicting table in an uncommitted transaction, which blocks the migration until it is rolled back.
     */
    private static Connection createConflictingTable(String url) throws SQLException {
        var connection = PostgresServer.connect(url);
        connection.setAutoCommit(false);
        try (var create = connection.createStatement()) {
            create.execute("CREATE TABLE leadership_history (theirs int)");
        }
        return connection;
    }

    private static InstanceProcess awaitMigrating(List<InstanceProcess> processes) {
        return await("an instance is migrating")
                .atMost(TIMEOUT)
                .until(
                        () -> processes.stream()
                                .filter(process -> state(process) == DatabaseState.MIGRATING)
                                .toList(),
                        migrating -> migrating.size() == 1)
                .getFirst();
    }

    private static void awaitReady(List<InstanceProcess> processes) {
        await("all instances are ready")
                .atMost(TIMEOUT)
                .until(() -> processes.stream().allMatch(process -> state(process) == DatabaseState.READY));
    }

    private static DatabaseState state(InstanceProcess instance) {
        var state = healthField(instance, "state");
        return state.isEmpty() ? DatabaseState.UNINITIALIZED : DatabaseState.valueOf(state);
    }

    /** Returns a field of the database health response, or an empty string if the port is not open yet. */
    private static String healthField(InstanceProcess instance, String field) {
        try {
            return given(at(instance.httpPort())).get("/health/db").path(field);
        } catch (Exception e) {
            return "";
        }
    }

    private static void assertEachMigrationAppliedOnce(String url) throws SQLException {
        try (var connection = PostgresServer.connect(url);
                var statement = connection.createStatement();
                var row = statement.executeQuery(
                        "SELECT count(*) > 0 AND count(*) = count(DISTINCT version) AND bool_and(success)"
                                + " FROM incumbent_schema_history")) {
            row.next();
            assertThat(row.getBoolean(1))
                    .as("each migration was applied exactly once")
                    .isTrue();
        }
    }

    private static void assertNoErrors(InstanceCluster cluster, List<InstanceProcess> processes) {
        assertThat(processes)
                .allSatisfy(process -> assertThat(cluster.log(process)).doesNotContain(" ERROR ", " FATAL ", "\tat "));
    }
}
