package io.incumbent.platform.database.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Pgpool;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.PostgresStandby;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Inspects a silent holder of the fence lock through a real Pgpool-II. */
@Tag("programs")
@Timeout(120)
@NeedsServers
class PgpoolFailoverTest {

    private static final String SELECT_HOLDERS = "SELECT pid FROM pg_locks WHERE locktype = 'advisory'";

    private static PostgresServer primary;
    private static LeadershipStoreFixture store;
    private static PostgresStandby standby;

    private final TestTicker ticker = new TestTicker();
    private final LockInspector inspector =
            new LockInspector("orders", (_, _) -> Optional.of(Duration.ofSeconds(1)), ticker);

    @BeforeAll
    static void startServers() {
        primary = PostgresServer.start();
        store = LeadershipStoreFixture.on(primary);
        standby = primary.standby();
    }

    @AfterAll
    static void stopServers() {
        primary.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover_on_backend_error = on", "failover_on_backend_shutdown = on"})
    void onlyNamesHolderIfPgpoolWouldDetachPrimary(String setting) throws Exception {
        try (var pgpool = Pgpool.start(primary, standby, setting);
                var instance = PostgresServer.connect(pgpool.url(store.url));
                var holder = holdFence(pgpool)) {
            inspectLater(instance);

            assertThat(inspectLater(instance).blocker()).isPresent();
            assertThat(holder.isValid(60)).isTrue();
            holder.rollback();
        }
    }

    @Test
    void terminatesHolderWithDocumentedSettings() throws Exception {
        var settings = Files.readAllLines(Path.of("docs/operations/postgresql.md")).stream()
                .filter(line -> line.startsWith("failover_on_"))
                .toArray(String[]::new);
        assertThat(settings).hasSize(2);

        try (var pgpool = Pgpool.start(primary, standby, settings);
                var instance = PostgresServer.connect(pgpool.url(store.url));
                var holder = holdFence(pgpool)) {
            inspectLater(instance);
            inspectLater(instance);

            await().until(() -> store.rows(SELECT_HOLDERS).isEmpty());
            assertThat(holder.isValid(60)).isFalse();
            PostgresServer.execute(pgpool.url(store.url), "DELETE FROM leadership");
        }
    }

    private LockInspector.Result inspectLater(Connection instance) throws SQLException {
        ticker.advance(Duration.ofMinutes(1));
        return inspector.inspectLocks(instance);
    }

    private static Connection holdFence(Pgpool pgpool) throws SQLException {
        var connection = PostgresServer.connect(pgpool.url(store.url));
        connection.setAutoCommit(false);
        Sql.execute(connection, LeadershipStoreFixture.lockFenceSql("orders"));
        await().until(() -> store.rows("SELECT wait_event FROM pg_stat_activity WHERE pid IN (" + SELECT_HOLDERS + ")")
                .contains("ClientRead"));
        return connection;
    }
}
