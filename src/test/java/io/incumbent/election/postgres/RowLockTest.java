package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TestConnections;
import java.sql.SQLException;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a standby finds out, before it vetoes, whether its claim would wait for the group's row. */
@Timeout(120)
@NeedsServers
class RowLockTest {

    @ParameterizedTest
    @CsvSource({"KEY SHARE, false", "SHARE, true", "UPDATE, true"})
    void reportsOnlyLocksThatBlockClaim(String mode, boolean blocks) throws SQLException {
        var store = LeadershipStoreFixture.create();
        assertThat(isLocked(store)).as("the group has no row").isFalse();
        store.instance("leader").claimOrFail(1);
        try (var holder = PostgresServer.connect(store.url)) {
            holder.setAutoCommit(false);
            holder.createStatement().execute("SELECT FROM leadership FOR " + mode);

            assertThat(isLocked(store)).isEqualTo(blocks);
        }
    }

    @Test
    void doesNotHoldRowWhileSynchronousReplicaIsMissing() {
        try (var server = PostgresServer.start(Map.of("synchronous_commit", "on"))) {
            var store = LeadershipStoreFixture.on(server);
            store.instance("leader").claimOrFail(1);
            store.execute("ALTER SYSTEM SET synchronous_standby_names = 'missing'", "SELECT pg_reload_conf()");
            Awaitility.await()
                    .until(() -> store.rows("SHOW synchronous_standby_names").contains("missing"));

            assertThat(isLocked(store)).isFalse();
            assertThat(isLocked(store))
                    .as("the first test has released the row")
                    .isFalse();
        }
    }

    private static boolean isLocked(LeadershipStoreFixture store) {
        return TestConnections.use(store.url, store.instance("standby").leadershipTable::isRowLocked);
    }
}
