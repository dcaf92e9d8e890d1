package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.util.List;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests running against the schema of a newer release, as happens during a rolling upgrade or after a rollback. */
@Timeout(120)
@NeedsServers
class NewerSchemaTest {

    private static final int NEXT_VERSION = SchemaVersion.REQUIRED_VERSION + 1;

    private final String url = PostgresServer.shared().newDatabase();

    /**
     * {@code MIGRATE_ONCE} corresponds to {@code incumbent migrate}, which exits with code 0 if the database is ready.
     */
    @Test
    void compatibleVersionRunsWithoutChangingSchema() {
        migrate(url);
        recordMigration(url, NEXT_VERSION, "0.3.0");
        recordMigration(url, NEXT_VERSION + 1, "0.2.7");
        var before = SchemaSnapshot.appliedVersions(url);

        for (var plan : List.of(SetupRun.SELF_MIGRATING, SetupRun.EXTERNALLY_MIGRATED, SetupRun.MIGRATE_ONCE)) {
            try (var run = SetupRun.startWithVersion("0.3.0-SNAPSHOT", plan, url)) {
                assertThat(run.awaitReady()).isTrue();
                assertThat(run.status().message())
                        .contains(
                                "found=" + (NEXT_VERSION + 1) + " needed=" + SchemaVersion.REQUIRED_VERSION,
                                "program=0.3.0-SNAPSHOT works-with-from=0.3.0");
                assertThat(run.status().progress()).isEmpty();
            }
        }
        assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(before);
    }

    @Test
    void rejectsOldVersionUntilMarkedCompatible() {
        migrate(url);
        recordMigration(url, NEXT_VERSION, "0.10.0");
        recordMigration(url, NEXT_VERSION + 1, "0.9.0");
        try (var run = SetupRun.startWithVersion("0.9.9", SetupRun.SELF_MIGRATING, url);
                var job = SetupRun.startWithVersion("0.9.9", SetupRun.MIGRATE_ONCE, url)) {
            assertThat(job.awaitReady()).isFalse();
            var status = await().until(run::status, current -> current.state() == DatabaseState.ERROR);
            assertThat(status.message()).contains("works-with-from=0.10.0", "Run release 0.10.0 or later");

            PostgresServer.execute(url, "DELETE FROM schema_compatibility WHERE version = " + NEXT_VERSION);

            await().untilAsserted(() -> assertThat(run.status().message()).contains("works-with-from=unknown"));

            PostgresServer.execute(url, "INSERT INTO schema_compatibility VALUES (" + NEXT_VERSION + ", '0.9.0')");

            assertThat(run.awaitReady()).isTrue();
        }
    }

    /** The newer schema is swapped in atomically, so the waiting instance cannot observe an intermediate version. */
    @Test
    void usesNewerSchemaCreatedWhileWaitingForLock() throws SQLException {
        PostgresServer.execute(url, "CREATE SCHEMA tomorrow");
        migrate(url + "?currentSchema=tomorrow");
        recordMigration(url + "?currentSchema=tomorrow", NEXT_VERSION, "0.1.0");
        try (var holder = PostgresServer.connect(url)) {
            assertThat(SchemaLock.lockOrDescribeHolder(holder, "of tomorrow")).isEmpty();
            try (var run = SetupRun.startWithVersion("0.1.0", SetupRun.SELF_MIGRATING, url)) {
                await().until(() -> run.status().state() == DatabaseState.ACQUIRING_LOCK);

                PostgresServer.execute(
                        url, "ALTER SCHEMA public RENAME TO yesterday; ALTER SCHEMA tomorrow RENAME TO public");

                assertThat(run.awaitReady()).isTrue();
                assertThat(run.status().message()).contains("found=" + NEXT_VERSION);
            }
        }
    }

    private static void migrate(String url) {
        Flyway.configure()
                .dataSource(url, PostgresServer.USER, "")
                .table(SchemaVersion.HISTORY_TABLE)
                .load()
                .migrate();
    }

    /** Records a migration as if a newer release had applied it. */
    private static void recordMigration(String url, int version, String minCompatibleRelease) {
        PostgresServer.execute(
                url,
                "INSERT INTO incumbent_schema_history SELECT installed_rank + 1, '" + version
                        + "', 'of tomorrow', type, script, checksum, installed_by, installed_on,"
                        + " execution_time, success"
                        + " FROM incumbent_schema_history ORDER BY installed_rank DESC LIMIT 1",
                "INSERT INTO schema_compatibility VALUES (" + version + ", '" + minCompatibleRelease + "')");
    }
}
