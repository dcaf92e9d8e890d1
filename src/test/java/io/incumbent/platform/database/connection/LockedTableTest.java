package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a call that times out on a table lock leaves no backend waiting, with and without PgBouncer. */
@Tag("programs")
@Timeout(60)
@NeedsServers
class LockedTableTest {

    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final SqlStatement READ = SqlStatement.of("SELECT term FROM leadership");

    /** The null and the text column can make the driver send this statement in a round trip of its own. */
    private static final SqlStatement SHOW_TIMEOUT = SqlStatement.of(
                    "SELECT coalesce(:absent, current_setting('statement_timeout'))")
            .with("absent", Optional.empty());

    private static LeadershipStoreFixture database;
    private static PgBouncer bouncer;

    @BeforeAll
    static void startPooler() {
        database = LeadershipStoreFixture.create();
        bouncer = PgBouncer.start(PostgresServer.shared());
    }

    @AfterAll
    static void stopPooler() {
        bouncer.close();
    }

    @Test
    void serverEndsEveryKindOfStatementBehindPooler() throws SQLException {
        try (var pool = SessionPool.open(url(true), SHORT)) {
            for (var work : List.<ConnectionPool.Work<?>>of(
                    SqlStatement.of("DELETE FROM leadership")::execute,
                    connection -> Sql.execute(connection, "TABLE leadership"),
                    connection -> EachGroup.named(List.of("a")).query(connection, READ, _ -> true),
                    connection -> {
                        connection.setAutoCommit(false);
                        Sql.execute(connection, "SELECT 1");
                        return READ.execute(connection);
                    })) {
                assertLeavesNoWaiter(() -> pool.connections().withConnection(work));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverEndsReadBack(boolean pooled) throws SQLException {
        try (var pool = SessionPool.open(url(pooled) + "?socketTimeout=2", LONG)) {
            var store = LeadershipStoreFixture.newStore(pool.dataSource(), pool.dataSource(), TestConfig.QUICK);

            assertLeavesNoWaiter(store::readBack);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverEnforcesQueryTimeoutOnlyForQueries(boolean pooled) throws SQLException {
        try (var pool = SessionPool.open(url(pooled) + "?prepareThreshold=1", LONG)) {
            for (int i = 0; i < 3; i++) {
                assertThat(timeoutOfQuery(pool, "1m")).isEqualTo("1min");
                assertThat(pool.query(SHOW_TIMEOUT)).isEqualTo("5min");
                assertThat(timeoutOfQuery(pool, "10m")).isEqualTo("5min");
            }
        }
    }

    @Test
    void transactionKeepsItsOwnLimitsBehindPooler() throws SQLException {
        var url = PostgresServer.shared().newDatabase();
        PostgresServer.setForUser(url, "default_transaction_isolation = 'serializable'");
        try (var pool = SessionPool.open(bouncer.url(url), LONG)) {
            String timeout = pool.connections().withConnection(connection -> {
                new TransactionLimits(Duration.ofMinutes(1)).begin(connection);
                return SHOW_TIMEOUT.queryOne(connection, row -> row.getString(1));
            });

            assertThat(timeout).isEqualTo("1min");
        }
    }

    @Test
    void timeoutsDoNotChangeResults() throws SQLException {
        try (var pool = SessionPool.open(url(true), LONG)) {
            pool.execute("CREATE TABLE numbers (n int)");

            assertThat(pool.execute("INSERT INTO numbers VALUES (1), (2)")).isEqualTo(2);
            List<Boolean> rows = pool.connections()
                    .withConnection(
                            connection -> SqlStatement.of("DELETE FROM numbers").query(connection, _ -> true));
            assertThat(rows).isEmpty();
        }
    }

    private static String timeoutOfQuery(SessionPool pool, String queryTimeout) {
        var config = TestConfig.of(QueryConfig.class, Map.of("incumbent.query.timeout", queryTimeout));
        return new QueryRunner(pool.connections(), database.instance("a").identity, config, 1)
                .query(SHOW_TIMEOUT, row -> row.getString(1))
                .getFirst();
    }

    private static void assertLeavesNoWaiter(ThrowingCallable call) throws SQLException {
        try (var holder = PostgresServer.connect(database.url)) {
            holder.setAutoCommit(false);
            Sql.execute(holder, "LOCK leadership");

            assertThatThrownBy(call).extracting(PostgresFailure::of).isEqualTo(PostgresFailure.TIMEOUT);

            var waiters =
                    "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'relation'";
            await().until(() -> database.rows(waiters), List::isEmpty);
        }
    }

    private static String url(boolean pooled) {
        return pooled ? bouncer.url(database.url) : database.url;
    }
}
