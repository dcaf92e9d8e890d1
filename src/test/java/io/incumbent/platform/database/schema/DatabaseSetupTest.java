package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ReleasedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests schema migration and validation against a real PostgreSQL server. */
@Timeout(120)
@NeedsServers
class DatabaseSetupTest {

    /** Creates a table that a migration also creates. Leaving this statement uncommitted blocks that migration. */
    private static final String CREATE_CONFLICTING_TABLE = "CREATE TABLE leadership_history (theirs int)";

    private static PostgresServer server;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.start();
    }

    @AfterAll
    static void closeServer() {
        server.close();
    }

    @Test
    void migratesAndValidatesEmptyDatabase() {
        var url = server.newDatabase();
        try (var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            assertThat(run.awaitReady()).isTrue();

            var status = run.status();
            assertThat(status.state()).isEqualTo(DatabaseState.READY);
            assertThat(status.progress()).hasValueSatisfying(progress -> {
                assertThat(progress.done()).isEqualTo(SchemaVersion.REQUIRED_VERSION);
                assertThat(progress.total()).isEqualTo(SchemaVersion.REQUIRED_VERSION);
            });
            assertThat(status.attempts()).isEqualTo(1);
            assertThat(status.lastError()).isEmpty();
        }
        assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
        assertThat(SchemaSnapshot.query(url, "SELECT version FROM schema_compatibility ORDER BY version"))
                .isEqualTo(SchemaSnapshot.allVersions());
    }

    @Test
    void expectedSchemaMatchesMigrations() {
        var url = newMigratedDatabase();
        var check = SqlStatement.load("platform/schema.sql", "select_missing").toString();
        var expected = check.substring(0, check.indexOf("SELECT kind"));

        assertThat(SchemaSnapshot.query(url, expected + "SELECT tab || ' ' || name FROM expected_column ORDER BY 1"))
                .isEqualTo(SchemaSnapshot.columns(url));
        assertThat(SchemaSnapshot.query(url, expected + "SELECT name FROM expected_index ORDER BY 1"))
                .isEqualTo(SchemaSnapshot.indexes(url));
        assertThat(SqlStatement.load("platform/schema.sql", "select_unrelated_access")
                        .toString())
                .contains(SchemaSnapshot.query(url, expected + "SELECT quote_literal(tab) FROM expected"));
    }

    @Test
    @Tag("transaction-timeout")
    void migrationIgnoresTransactionTimeoutOfRole() throws SQLException {
        var url = server.newDatabase() + "?options=-c%20transaction_timeout%3D20s";
        try (var connection = PostgresServer.connect(url)) {
            SchemaLock.setTimeouts(connection, TestConfig.of(SchemaConfig.class, Map.of()), Duration.ofSeconds(2));
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery("SHOW transaction_timeout")) {
                rows.next();
                assertThat(rows.getString(1)).isEqualTo("0");
            }
        }
    }

    @Test
    @Extended
    void upgradeFromFirstReleaseMatchesFreshSchema() {
        var url = ReleasedDatabase.restore(server, "a50987a");
        try (var waiting = SetupRun.start(SetupRun.EXTERNALLY_MIGRATED, url);
                var job = SetupRun.start(SetupRun.MIGRATE_ONCE, url)) {
            assertThat(job.awaitReady()).isTrue();
            assertThat(job.status().progress().orElseThrow().done()).isEqualTo(SchemaVersion.REQUIRED_VERSION - 2);
            assertThat(waiting.awaitReady()).isTrue();
        }

        assertThat(SchemaSnapshot.definition(url)).isEqualTo(SchemaSnapshot.definition(newMigratedDatabase()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a50987a", "f42a9e5"})
    void upgradeGrantsExistingRolesAccessToNewTables(String release) {
        var url = ReleasedDatabase.restore(server, release);
        var role = "shop-" + release;
        PostgresServer.execute(
                url,
                "CREATE ROLE \"%s\" LOGIN".formatted(role),
                "GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA public TO \"%s\"".formatted(role));
        try (var instance = SetupRun.start(SetupRun.EXTERNALLY_MIGRATED, url + "?user=" + role);
                var job = SetupRun.start(SetupRun.MIGRATE_ONCE, url)) {
            assertThat(job.awaitReady()).isTrue();
            assertThat(instance.awaitReady()).as(instance.status().message()).isTrue();
        }
        assertThat(SchemaSnapshot.query(
                        url,
                        "SELECT privilege_type FROM information_schema.role_table_grants"
                                + " WHERE table_name = 'leadership_orders'"
                                + " AND grantee = '" + role + "' ORDER BY 1"))
                .containsExactly("DELETE", "INSERT", "SELECT", "UPDATE");
    }

    @Test
    void upToDateSchemaDoesNotWaitForLock() throws SQLException {
        var url = newMigratedDatabase();
        try (var holder = holdSchemaLock(url);
                var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            assertThat(run.awaitReady()).isTrue();
            assertThat(run.status().progress()).isEmpty();
            assertThat(holder.isValid(5)).isTrue();
        }
    }

    @Test
    @Extended
    void waitsForSchemaLockUntilHolderDies() throws SQLException {
        var url = server.newDatabase();
        try (var holder = holdSchemaLock(url);
                var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            await().untilAsserted(() -> assertThat(run.status().message())
                    .contains("held by pid=" + SchemaSnapshot.backendPid(holder), "the one who hangs"));
            assertThat(run.status().state()).isEqualTo(DatabaseState.ACQUIRING_LOCK);

            PostgresServer.execute(url, "SELECT pg_terminate_backend(" + SchemaSnapshot.backendPid(holder) + ")");

            assertThat(run.awaitReady()).isTrue();
        }
        assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
    }

    /** The waiter repeats its statements. The search path stays the same, so the driver keeps them cached. */
    @Test
    @Extended
    void terminatesSilentLockHolderAndMigratesInSameAttempt() throws SQLException {
        var url = server.newDatabase();
        Flyway.configure()
                .dataSource(url, PostgresServer.USER, "")
                .table(SchemaVersion.HISTORY_TABLE)
                .target("22")
                .load()
                .migrate();
        var plan = new SetupRun.Plan(RunMode.MIGRATE, Map.of("incumbent.schema.lock-holder-idle-timeout", "10s"));
        try (var holder = holdSchemaLock(url);
                var run = SetupRun.start(plan, url + "?currentSchema=public")) {
            assertThat(run.awaitReady()).as(() -> run.status().message()).isTrue();
            assertThat(run.status().attempts()).isOne();
            assertThat(holder.isValid(5)).isFalse();
        }
    }

    @Test
    void lockHolderPublishesItsIdAndAcquisitionTime() throws SQLException {
        var url = server.newDatabase();
        try (var blocker = executeUncommitted(url, CREATE_CONFLICTING_TABLE);
                var holder = SetupRun.start(SetupRun.SELF_MIGRATING, url, "postgres", "web-0-0badcafe");
                var waiter = SetupRun.start(SetupRun.SELF_MIGRATING, url, "postgres", "web-1-0badcafe")) {
            await().untilAsserted(() -> assertThat(
                            List.of(holder.status().message(), waiter.status().message()))
                    .anySatisfy(message -> assertThat(message)
                            .containsPattern(
                                    "held by pid=\\d+ application=\"incumbent web-\\d-0badcafe since 20\\d\\d-.*Z\"")));
            blocker.rollback();
            assertThat(holder.awaitReady()).isTrue();
            assertThat(waiter.awaitReady()).isTrue();
        }
    }

    @Test
    @Extended
    void retriesFailedMigrationAfterRollback() {
        var url = server.newDatabase();
        PostgresServer.execute(
                url,
                "CREATE FUNCTION deny() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'no views'; END $$",
                "CREATE EVENT TRIGGER deny ON ddl_command_start WHEN TAG IN ('CREATE VIEW') EXECUTE FUNCTION deny()");
        try (var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            await().until(() -> run.status().state() == DatabaseState.ERROR);
            await().untilAsserted(() -> assertThat(run.status().attempts()).isGreaterThan(2));
            assertThat(run.status().lastError().orElseThrow().text()).contains("no views");
            assertThat(SchemaSnapshot.columns(url)).isEmpty();
            assertThat(SchemaSnapshot.appliedVersions(url)).isEmpty();

            PostgresServer.execute(url, "DROP EVENT TRIGGER deny");

            assertThat(run.awaitReady()).isTrue();
            assertThat(run.status().lastError()).isEmpty();
        }
        assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
    }

    @Test
    void leavesUnrelatedTablesInSchemaUntouched() {
        var url = server.newDatabase();
        PostgresServer.execute(
                url,
                "CREATE TABLE theirs (id int)",
                "CREATE TABLE flyway_schema_history (installed_rank int, version text, success boolean)",
                "INSERT INTO flyway_schema_history VALUES (1, '77', true)");
        try (var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            assertThat(run.awaitReady()).isTrue();
        }
        assertThat(SchemaSnapshot.query(url, "SELECT version FROM flyway_schema_history"))
                .containsExactly("77");
    }

    @Test
    @Extended
    void externalModeWaitsForSchemaWithoutCreatingIt() {
        var url = server.newDatabase();
        try (var run = SetupRun.start(SetupRun.EXTERNALLY_MIGRATED, url)) {
            await().untilAsserted(() ->
                    assertThat(run.status().message()).contains("found=none needed=" + SchemaVersion.REQUIRED_VERSION));
            assertThat(run.status().state()).isEqualTo(DatabaseState.CHECKING_SCHEMA);
            assertThat(SchemaSnapshot.columns(url)).isEmpty();

            try (var job = SetupRun.start(SetupRun.MIGRATE_ONCE, url)) {
                assertThat(job.awaitReady()).isTrue();
            }

            assertThat(run.awaitReady()).isTrue();
            assertThat(run.status().attempts()).isEqualTo(1);
        }
    }

    @Test
    @Extended
    void reportsSchemaDriftUntilRepaired() {
        var url = newMigratedDatabase();
        PostgresServer.execute(
                url, "ALTER TABLE leadership RENAME COLUMN bid TO bet", "DROP INDEX leadership_history_open");
        try (var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            await().until(() -> run.status().state() == DatabaseState.ERROR);
            assertThat(run.status().lastError().orElseThrow().text())
                    .contains("the schema is missing objects", "leadership.bid", "index leadership_history_open");

            PostgresServer.execute(
                    url,
                    "ALTER TABLE leadership RENAME COLUMN bet TO bid",
                    "CREATE INDEX leadership_history_open ON leadership_history (group_name) WHERE lost_at IS NULL");

            assertThat(run.awaitReady()).isTrue();
        }
    }

    @Test
    @Extended
    void listsEachMissingPrivilege() {
        var url = newMigratedDatabase();
        PostgresServer.execute(
                url,
                "CREATE ROLE reader LOGIN",
                "GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader",
                "GRANT INSERT, UPDATE ON leadership TO reader");
        try (var run = SetupRun.start(SetupRun.SELF_MIGRATING, url, "reader", "run")) {
            await().until(() -> run.status().state() == DatabaseState.ERROR);
            assertThat(run.status().lastError().orElseThrow().text())
                    .contains(
                            "value=reader",
                            "INSERT on leadership_history",
                            "UPDATE on leadership_history",
                            "DELETE on instance_metadata")
                    .doesNotContain("INSERT on leadership,", "SELECT on");

            PostgresServer.execute(url, "GRANT INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO reader");

            assertThat(run.awaitReady()).isTrue();
        }
    }

    @Test
    void concurrentSetupsApplyEachMigrationOnce() {
        var url = server.newDatabase();
        try (var setups = ConcurrentSetups.start(url, 40)) {
            assertAllReady(setups);
            assertThat(setups.statuses().stream()
                            .filter(status -> status.progress().isPresent()))
                    .as("setups that applied migrations")
                    .hasSize(1);
            assertThat(setups.statuses()).allMatch(status -> status.attempts() == 1);
        }
        assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
        await("schema lock released")
                .untilAsserted(() -> assertThat(SchemaSnapshot.lockHolders(url)).isEmpty());
    }

    /** The warning is expected because the test server runs with {@code fsync} disabled. */
    @Test
    void warnsWhenServerMayLoseCommits() {
        try (var log = new LogCapture(SchemaCheck.class)) {
            newMigratedDatabase();

            assertThat(log.lines())
                    .anySatisfy(line -> assertThat(line)
                            .startsWith("WARN PostgreSQL may lose committed transactions")
                            .contains("ALTER SYSTEM SET fsync = on")
                            .endsWith(" key=fsync value=off"));
        }
    }

    @Test
    @Extended
    void allSetupsRecoverFromServerRestartDuringMigration() throws SQLException {
        var url = server.newDatabase();
        var blocker = executeUncommitted(url, CREATE_CONFLICTING_TABLE);
        try (var setups = ConcurrentSetups.start(url, 40)) {
            await().until(() ->
                    setups.statuses().stream().anyMatch(status -> status.state() == DatabaseState.MIGRATING));
            assertThat(blocker.isValid(5)).isTrue();
            server.restart();
            assertAllReady(setups);
        } finally {
            blocker.close();
        }
        assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
    }

    private static void assertAllReady(ConcurrentSetups setups) {
        assertThat(setups.runs()).allSatisfy(run -> assertThat(run.awaitReady()).isTrue());
    }

    private static String newMigratedDatabase() {
        var url = server.newDatabase();
        try (var run = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            assertThat(run.awaitReady()).isTrue();
        }
        return url;
    }

    private static Connection executeUncommitted(String url, String sql) throws SQLException {
        var connection = PostgresServer.connect(url);
        connection.setAutoCommit(false);
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return connection;
    }

    private static Connection holdSchemaLock(String url) throws SQLException {
        var connection = PostgresServer.connect(url + "?ApplicationName=the%20one%20who%20hangs");
        assertThat(SchemaLock.lockOrDescribeHolder(connection, "x")).isEmpty();
        try (var statement = connection.createStatement()) {
            statement.execute("SET application_name = 'the one who hangs'");
        }
        return connection;
    }
}
