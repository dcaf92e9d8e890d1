package io.incumbent.election.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.EndReason;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code incumbent_fence}, the SQL function that gives applications in any language the guarantees of
 * {@link Fence}.
 */
@Timeout(60)
@NeedsServers
class FenceFunctionTest {

    private static final String FENCE_SQL = "SELECT incumbent_fence('orders', 1)";
    private static final String INSERT_SQL = "INSERT INTO effect VALUES ('done')";
    private static final String SHOW_TIMEOUTS = "SELECT current_setting('statement_timeout'),"
            + " current_setting('idle_in_transaction_session_timeout'), current_setting('transaction_timeout', true)";

    private static LeadershipStoreFixture store;
    private Connection appConnection;
    private Instance a;
    private Instance b;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
        store.execute(
                "CREATE TABLE effect (what text)",
                "CREATE TABLE item (id int PRIMARY KEY)",
                "CREATE TABLE sale (item int REFERENCES item DEFERRABLE INITIALLY DEFERRED)");
    }

    @BeforeEach
    void setUp() throws SQLException {
        store.clear();
        store.execute("TRUNCATE effect");
        a = store.instance("a");
        b = store.instance("b");
        a.claimOrFail(1);
        appConnection = PostgresServer.connect(store.url);
        appConnection.setAutoCommit(false);
    }

    @AfterEach
    void close() throws SQLException {
        appConnection.close();
        store.execute("ALTER FUNCTION incumbent_fence RESET lock_timeout");
    }

    @Test
    void claimWaitsForFencedTransaction() throws Exception {
        execute(FENCE_SQL, INSERT_SQL);
        store.advanceTime("11 s");

        var claim = CompletableFuture.supplyAsync(() -> b.claim(1));
        awaitLockWaiter();
        assertThat(claim).isNotDone();
        appConnection.commit();

        assertThat(claim.get()).isInstanceOf(Granted.class);
        assertRejected(
                () -> execute(FENCE_SQL), "term 1 of group \"orders\" is not current: b is the leader in term 2");
        assertThat(store.rows("SELECT * FROM effect")).hasSize(1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void probesClientHostUntilTransactionEnds() throws SQLException {
        var before = keepaliveSettings();

        execute(FENCE_SQL);
        assertThat(keepaliveSettings()).isEqualTo("3000 1 1");
        appConnection.commit();
        assertThat(keepaliveSettings()).isEqualTo(before);

        execute("SET tcp_user_timeout = 2500", FENCE_SQL);
        assertThat(keepaliveSettings()).isEqualTo("2500 1 1");
    }

    private String keepaliveSettings() throws SQLException {
        return Sql.queryOne(appConnection, """
                SELECT concat_ws(' ', current_setting('tcp_user_timeout'), current_setting('tcp_keepalives_idle'),
                                 current_setting('tcp_keepalives_interval'))
                """, row -> row.getString(1));
    }

    @Test
    void seesClaimCommittedWhileWaitingForLock() throws Exception {
        try (var claim = PostgresServer.connect(store.url);
                var statement = claim.createStatement()) {
            claim.setAutoCommit(false);
            statement.execute(LeadershipStoreFixture.lockFenceSql("orders"));
            var blockedFenceCall = CompletableFuture.runAsync(
                    () -> assertRejected(() -> execute(FENCE_SQL), "b is the leader in term 2"));
            awaitLockWaiter();
            statement.execute("UPDATE leadership SET term = 2, instance = 'b'");
            claim.commit();

            blockedFenceCall.get();
        }
    }

    @Test
    void rejectsInactiveTermWithReason() throws SQLException {
        assertRejected(() -> execute("SELECT incumbent_fence('orders', 2)"), "term 2", "a is the leader in term 1");
        assertRejected(
                () -> execute("SELECT incumbent_fence('orders', NULL)"), "term null", "a is the leader in term 1");
        assertRejected(() -> execute("SELECT incumbent_fence('other', 1)"), "\"other\"", "never had a leader");
        assertRejected(() -> execute("SELECT incumbent_fence(NULL, 1)"), "never had a leader");
        store.advanceTime("11 s");
        assertRejected(() -> execute(FENCE_SQL), "there is no leader because term 1 of a expired");
        a.release(1, EndReason.STEPPED_DOWN);
        assertRejected(() -> execute(FENCE_SQL), "there is no leader because a released term 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
    void rejectsIsolationLevelThatCouldReadStaleTerm(String isolation) throws SQLException {
        execute("SET TRANSACTION ISOLATION LEVEL " + isolation);

        assertThatThrownBy(() -> execute(FENCE_SQL))
                .hasMessageContaining("READ COMMITTED isolation level, but this transaction uses " + isolation)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25000"));
    }

    @Test
    void setsTimeoutsOnlyForCurrentTransaction() throws SQLException {
        execute(
                "SET LOCAL statement_timeout = '1s'",
                "SET LOCAL idle_in_transaction_session_timeout = '1min'",
                FENCE_SQL);
        assertTimeouts("1s", "2s", "2s");
        appConnection.commit();

        assertTimeouts("0", "0", "0");
    }

    @ParameterizedTest
    @CsvSource({"0, 2s", "1min, 2s", "500ms, 500ms"})
    void appliesStricterLockTimeoutUntilCommit(String callerTimeout, String expected) throws SQLException {
        execute("SET lock_timeout = '" + callerTimeout + "'", FENCE_SQL);
        assertThat(lockTimeout()).isEqualTo(expected);
        assertTimeouts("2s", "2s", "2s");
        appConnection.commit();

        assertThat(lockTimeout()).isEqualTo(callerTimeout);
    }

    @Test
    void ownerCanRaiseLimit() throws SQLException {
        setFenceTimeout("5000");

        execute("SET LOCAL lock_timeout = '4s'", FENCE_SQL);

        assertTimeouts("5s", "5s", "5s");
        assertThat(lockTimeout()).isEqualTo("4s");
    }

    @Test
    void limitsLockWaitOfDeferredConstraint() throws SQLException {
        store.execute("INSERT INTO item VALUES (1)");
        try (var blocker = PostgresServer.connect(store.url);
                var statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            // The timeout ends the test if nothing limits the wait.
            statement.execute("SET idle_in_transaction_session_timeout = '20s'; SELECT FROM item FOR UPDATE");
            execute("INSERT INTO sale VALUES (1)", FENCE_SQL);
            if (hasTransactionTimeout()) {
                execute("SET LOCAL transaction_timeout = 0"); // As before PostgreSQL 17.
            }

            assertThatThrownBy(appConnection::commit)
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("55P03"));
        }
    }

    @Test
    @Tag("transaction-timeout")
    void fenceTimeoutOverridesLongerSessionTimeout() throws SQLException {
        setFenceTimeout("300ms");
        execute("SET LOCAL transaction_timeout = '1h'");

        assertTimesOut(() -> {
            while (true) {
                execute(FENCE_SQL, INSERT_SQL); // Calling the fence again does not extend the timeout.
            }
        });
        assertThat(store.rows("SELECT * FROM effect")).isEmpty();
    }

    @Test
    void pausedApplicationBlocksClaimUntilFenceTimeout() throws SQLException {
        setFenceTimeout("300ms");
        execute(FENCE_SQL, INSERT_SQL);
        store.advanceTime("11 s");

        await().ignoreExceptions().until(() -> b.claim(1) instanceof Granted);

        assertTimesOut(appConnection::commit);
        assertThat(store.rows("SELECT * FROM effect")).isEmpty();
    }

    private static void assertTimesOut(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).isEqualTo(hasTransactionTimeout() ? "25P04" : "25P03"));
    }

    /** Sets the fence timeout with the statement that docs/concepts/fencing.md recommends. */
    private static void setFenceTimeout(String timeout) {
        store.execute("ALTER FUNCTION incumbent_fence SET lock_timeout = '" + timeout + "'");
    }

    private void execute(String... statements) throws SQLException {
        try (var statement = appConnection.createStatement()) {
            for (var sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static boolean hasTransactionTimeout() {
        return PostgresServer.shared().majorVersion() >= 17;
    }

    private void assertTimeouts(String statement, String idle, String transaction) throws SQLException {
        try (var row = appConnection.createStatement().executeQuery(SHOW_TIMEOUTS)) {
            row.next();
            assertThat(row.getString(1)).isEqualTo(statement);
            assertThat(row.getString(2)).isEqualTo(idle);
            assertThat(row.getString(3)).isEqualTo(hasTransactionTimeout() ? transaction : null);
        }
    }

    private String lockTimeout() throws SQLException {
        try (var row = appConnection.createStatement().executeQuery("SHOW lock_timeout")) {
            row.next();
            return row.getString(1);
        }
    }

    private void assertRejected(ThrowingCallable call, String... reasons) {
        assertThatThrownBy(call)
                .hasMessageContainingAll(reasons)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("INC01"));
        try {
            appConnection.rollback();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void awaitLockWaiter() {
        await().until(() -> !store.rows("SELECT 1 FROM pg_locks l JOIN pg_database d ON d.oid = l.database"
                        + " WHERE d.datname = current_database() AND locktype = 'advisory' AND NOT granted")
                .isEmpty());
    }
}
