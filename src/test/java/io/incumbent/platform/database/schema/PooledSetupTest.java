package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ReleasedDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests migrations when PostgreSQL can be reached only through a real PgBouncer. */
@Tag("programs")
@Timeout(180)
@NeedsServers
class PooledSetupTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String READY = "schema version " + SchemaVersion.REQUIRED_VERSION;

    private final PostgresServer server = PostgresServer.shared();

    @ParameterizedTest
    @ValueSource(strings = {"session", "transaction"})
    void concurrentSetupsWaitForSessionLockAndApplyEachMigrationOnce(String mode) throws SQLException {
        var url = server.newDatabase();
        try (var bouncer = PgBouncer.start(server, Map.of("pool_mode", mode, "server_round_robin", "1"));
                var directInstance = PostgresServer.connect(url)) {
            assertThat(SchemaLock.lockOrDescribeHolder(directInstance, "direct"))
                    .isEmpty();
            var holder = "held by pid=" + SchemaSnapshot.backendPid(directInstance);
            try (var setups = ConcurrentSetups.start(pooled(bouncer, url), 4)) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(setups.statuses())
                                .allMatch(status -> status.message().contains(holder)));

                directInstance.createStatement().execute("SELECT pg_advisory_unlock_all()");

                assertThat(setups.runs()).allMatch(SetupRun::awaitReady);
                assertThat(setups.statuses()).allMatch(status -> status.attempts() == 1);
            }
            assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
            assertThat(SchemaSnapshot.lockHolders(url)).isEmpty();
        }
    }

    @Test
    void migrationExcludesSessionLockAndRollsBackWhenItFails() throws SQLException {
        var url = server.newDatabase();
        var blocked = "SELECT pid::text FROM pg_stat_activity"
                + " WHERE datname = current_database() AND wait_event = 'transactionid'";
        try (var bouncer = PgBouncer.start(server);
                var blocker = PostgresServer.connect(url);
                var directInstance = PostgresServer.connect(url)) {
            blocker.setAutoCommit(false);
            blocker.createStatement().execute("CREATE TABLE deliveries (theirs int)");
            try (var job = SetupRun.start(SetupRun.MIGRATE_ONCE, pooled(bouncer, url))) {
                var pid = await().atMost(TIMEOUT)
                        .until(() -> SchemaSnapshot.query(url, blocked), pids -> !pids.isEmpty())
                        .getFirst();
                assertThat(SchemaLock.lockOrDescribeHolder(directInstance, "direct"))
                        .isPresent();

                PostgresServer.execute(url, "SELECT pg_cancel_backend(" + pid + ")");

                assertThat(job.awaitReady()).isFalse();
                assertThat(job.status().message()).contains("state=57014");
            }
            blocker.rollback();
            assertThat(SchemaSnapshot.appliedVersions(url)).containsExactly("1");
            await().atMost(TIMEOUT).until(() -> SchemaSnapshot.lockHolders(url).isEmpty());
            assertThat(SharedDatabaseTest.setUp(pooled(bouncer, url), Map.of())).isEqualTo(READY);
        }
    }

    @Test
    void upgradeOfFirstReleaseLeavesServerSessionUnchanged() {
        var url = ReleasedDatabase.restore(server, "a50987a");
        var settings = "SELECT name || '=' || setting FROM pg_settings"
                + " UNION ALL SELECT name FROM pg_prepared_statements ORDER BY 1";
        try (var bouncer = PgBouncer.start(server, Map.of("default_pool_size", "1"))) {
            var before = SchemaSnapshot.query(pooled(bouncer, url), settings);

            assertThat(SharedDatabaseTest.setUp(pooled(bouncer, url), Map.of())).isEqualTo(READY);

            assertThat(SchemaSnapshot.query(pooled(bouncer, url), settings))
                    .filteredOn(setting -> !setting.startsWith("plpgsql."))
                    .isEqualTo(before);
        }
    }

    @Test
    void schemaNameNeedsMatchingSearchPathOfRole() {
        var url = server.newDatabase();
        var config = Map.of("incumbent.schema.name", "elections");
        try (var bouncer = PgBouncer.start(server)) {
            var message = SharedDatabaseTest.setUp(pooled(bouncer, url), config);
            assertThat(message).contains("ALTER ROLE", "SET search_path = elections");

            PostgresServer.execute(url, message.split("`", -1)[1]);
            bouncer.restart();

            assertThat(SharedDatabaseTest.setUp(pooled(bouncer, url), config)).isEqualTo(READY);
        }
        assertThat(SchemaSnapshot.query(url, "SELECT term FROM elections.leadership"))
                .isEmpty();
    }

    private static String pooled(PgBouncer bouncer, String url) {
        return bouncer.url(url) + "?prepareThreshold=0";
    }
}
