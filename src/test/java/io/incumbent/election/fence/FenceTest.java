package io.incumbent.election.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.FenceException;
import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedStatement;
import io.incumbent.election.FencedUpload;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NeedsServers
class FenceTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String INSERT = "INSERT INTO effect VALUES ('done')";

    private static LeadershipStoreFixture store;
    private AgroalDataSource pool;
    private Fence fence;
    private Instance a;
    private Instance b;
    private Bid bid;
    private Term term;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
        store.execute("CREATE TABLE effect (what text)");
    }

    @BeforeEach
    void setUp() throws SQLException {
        store.clear();
        store.execute("TRUNCATE effect");
        pool = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(poolConfig -> poolConfig
                        .maxSize(4)
                        .connectionFactoryConfiguration(
                                factory -> factory.jdbcUrl(store.url).principal(new NamePrincipal("postgres")))));
        fence = newFence(TIMEOUT);
        a = store.instance("a");
        b = store.instance("b");
        bid = a.bid(1);
        term = a.claimOrFail(1).term();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    @Test
    void commitsWorkUnderCurrentTerm() {
        assertThat(fencedInsert()).isEqualTo(new FencedResult.Committed<>(1, term));
        assertThat(countInsertedRows()).isEqualTo(1);
    }

    @Test
    void rejectsWriteFromOldTerm() {
        store.advanceTime("11 s");
        b.claimOrFail(1);

        assertThat(fencedInsert()).isEqualTo(new FencedResult.LostLeadership<Integer>(term));
        assertThat(countInsertedRows()).isZero();
    }

    @Test
    void uploadDoesNotDelayClaimAndCommitsOnlyUnderCurrentTerm() {
        assertThat(fence.run(bid, term, new FencedUpload<>(FenceTest::insert)))
                .isEqualTo(new FencedResult.Committed<>(1, term));

        var overtaken = fence.run(bid, term, new FencedUpload<>((connection, current) -> {
            int rows = insert(connection, current);
            store.advanceTime("11 s");
            b.claimOrFail(1);
            return rows;
        }));

        assertThat(overtaken).isEqualTo(new FencedResult.LostLeadership<Integer>(term));
        assertThat(countInsertedRows()).isEqualTo(1);
    }

    /** Earlier releases lock the empty group name in every heartbeat of every group. */
    @Test
    void heartbeatNeedsNoFenceLock() throws SQLException {
        try (var stalled = PostgresServer.connect(store.url);
                var lock = stalled.createStatement()) {
            stalled.setAutoCommit(false);
            lock.execute(LeadershipStoreFixture.lockFenceSql(""));
            lock.execute(LeadershipStoreFixture.lockFenceSql("orders"));

            b.writeHeartbeat();

            assertThat(store.rows("SELECT instance FROM instance_metadata")).contains("b");
        }
    }

    @Test
    void rejectsWriteFromReleasedTerm() {
        a.release(1, EndReason.STEPPED_DOWN);

        assertThat(fencedInsert()).isEqualTo(new FencedResult.LostLeadership<Integer>(term));
    }

    @Test
    void rejectsWriteFromOtherBidWithSameTerm() {
        assertThat(fence.run(a.bid(2), term, FenceTest::insert))
                .isEqualTo(new FencedResult.LostLeadership<Integer>(term));
    }

    /** A {@link FencedStatement} uses a single round trip, but must give the same results as a callback. */
    @Test
    void fencesSingleStatement() throws Exception {
        assertThat(fence.run(bid, term, statement(INSERT))).isEqualTo(new FencedResult.Committed<>(List.of(1), term));
        assertThat(fence.run(a.bid(2), term, statement(INSERT)))
                .isEqualTo(new FencedResult.LostLeadership<Integer>(term));
        assertThatThrownBy(() -> fence.run(bid, term, statement(INSERT + "; SELECT '?'::int")))
                .isExactlyInstanceOf(FenceException.class)
                .rootCause()
                .hasMessageContaining("\"?\"");
        assertThat(countInsertedRows()).isEqualTo(1);
    }

    @Test
    void singleStatementDetectsConcurrentClaim() throws Exception {
        try (var claim = PostgresServer.connect(store.url);
                var lock = claim.createStatement()) {
            claim.setAutoCommit(false);
            lock.execute(LeadershipStoreFixture.lockFenceSql("orders"));
            var blockedWrite = runAsync(() -> fence.run(bid, term, statement(INSERT)));
            await().until(() -> !store.rows("SELECT 1 FROM pg_stat_activity WHERE datname = current_database()"
                            + " AND wait_event_type = 'Lock' AND wait_event = 'advisory'")
                    .isEmpty());
            lock.execute("UPDATE leadership SET term = term + 1, bid = 'b/1', instance = 'b'");
            claim.commit();

            assertThat(blockedWrite.get(60, TimeUnit.SECONDS))
                    .isEqualTo(new FencedResult.LostLeadership<Integer>(term));
            assertThat(countInsertedRows()).isZero();
        }
    }

    @Test
    void lostStatementResponseCausesUnknownOutcome() {
        assertThatThrownBy(() -> fence.run(
                        bid, term, statement(INSERT + "; COMMIT; SELECT pg_terminate_backend(pg_backend_pid())")))
                .isInstanceOf(FenceException.OutcomeUnknown.class);
        assertThat(countInsertedRows()).isEqualTo(1);
    }

    private static FencedStatement<Integer> statement(String sql) {
        return new FencedStatement<>(_ -> SqlStatement.of(sql + "; SELECT 1"), _ -> row -> row.getInt(1));
    }

    @Test
    void allowsWriteAfterExpiryUntilNextClaim() {
        store.advanceTime("1 h");

        assertThat(fencedInsert()).isInstanceOf(FencedResult.Committed.class);
    }

    @Test
    void rollsBackAndRethrowsWhenWorkFails() {
        assertThatThrownBy(() -> fence.run(bid, term, (connection, currentTerm) -> {
                    insert(connection, currentTerm);
                    throw new IllegalArgumentException("no");
                }))
                .isExactlyInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> fence.run(bid, term, (connection, currentTerm) -> {
                    insert(connection, currentTerm);
                    return connection.createStatement().execute("SELECT 1 / 0");
                }))
                .isExactlyInstanceOf(FenceException.class);
        assertThat(countInsertedRows()).isZero();
    }

    @Test
    void claimWaitsForFencedTransaction() throws Exception {
        store.advanceTime("11 s");
        var transactionStarted = new CountDownLatch(1);
        var finishSignal = new CountDownLatch(1);
        var work = runAsync(() -> fence.run(bid, term, (connection, currentTerm) -> {
            transactionStarted.countDown();
            awaitLatch(finishSignal);
            return insert(connection, currentTerm);
        }));
        assertThat(transactionStarted.await(1, TimeUnit.MINUTES)).isTrue();

        var claim = runAsync(() -> b.claim(1));
        await().until(() -> !store.rows("SELECT 1 FROM pg_stat_activity WHERE datname = current_database()"
                        + " AND wait_event_type = 'Lock' AND wait_event = 'advisory'")
                .isEmpty());
        assertThat(claim).isNotDone();
        assertThat(a.renew(1, new Term(99)))
                .as("a renewal, which does not wait for the lock")
                .isInstanceOf(TermResponse.Rejected.class);
        finishSignal.countDown();

        assertThat(work.get(60, TimeUnit.SECONDS)).isInstanceOf(FencedResult.Committed.class);
        assertThat(claim.get(60, TimeUnit.SECONDS)).isInstanceOf(Granted.class);
        assertThat(fencedInsert()).isEqualTo(new FencedResult.LostLeadership<Integer>(term));
        assertThat(countInsertedRows()).isEqualTo(1);
        assertThat(store.rows(
                        "SELECT h.lost_at <= l.elected_at FROM leadership_history h, leadership l WHERE h.term = 1"))
                .as("the claim's timestamp is taken after the wait")
                .containsExactly("t");
    }

    @Test
    void detectsConcurrentClaimUnderRepeatableReadDefault() throws Exception {
        alterDatabase("SET default_transaction_isolation = 'repeatable read'");
        try (var claim = PostgresServer.connect(store.url);
                var statement = claim.createStatement()) {
            claim.setAutoCommit(false);
            statement.execute(LeadershipStoreFixture.lockFenceSql("orders"));
            var blockedWrite = CompletableFuture.supplyAsync(this::fencedInsert);
            await().until(() -> !store.rows("SELECT 1 FROM pg_stat_activity WHERE datname = current_database()"
                            + " AND wait_event_type = 'Lock' AND wait_event = 'advisory'")
                    .isEmpty());
            statement.execute("UPDATE leadership SET term = term + 1, bid = 'b/1', instance = 'b'");
            claim.commit();

            assertThat(blockedWrite.get(60, TimeUnit.SECONDS))
                    .isEqualTo(new FencedResult.LostLeadership<Integer>(term));
            assertThat(countInsertedRows()).isZero();
        } finally {
            alterDatabase("RESET default_transaction_isolation");
        }
    }

    private static void alterDatabase(String setting) {
        store.execute("DO $$ BEGIN EXECUTE format('ALTER DATABASE %I " + setting.replace("'", "''")
                + "', current_database()); END $$");
    }

    @Test
    void rejectedClaimDoesNotWaitForFenceLock() {
        var result = fence.run(bid, term, (connection, currentTerm) -> b.claim(1));

        assertThat(result)
                .isInstanceOfSatisfying(
                        FencedResult.Committed.class,
                        committed -> assertThat(committed.value()).isInstanceOf(TermResponse.Rejected.class));
    }

    @Test
    void pausedTransactionBlocksClaimUntilFenceTimeout() throws Exception {
        store.advanceTime("11 s");
        var transactionStarted = new CountDownLatch(1);
        var resumeSignal = new CountDownLatch(1);
        var paused = runAsync(() -> newFence(Duration.ofSeconds(2)).run(bid, term, (connection, currentTerm) -> {
            insert(connection, currentTerm);
            transactionStarted.countDown();
            awaitLatch(resumeSignal); // To the server, an idle session looks the same as a paused process.
            return 1;
        }));
        assertThat(transactionStarted.await(1, TimeUnit.MINUTES)).isTrue();

        // The test resumes the transaction only after the claim succeeds. Without the fence timeout, the claim and the
        // transaction would wait for each other forever.
        await().pollDelay(Duration.ZERO).ignoreExceptions().until(() -> b.claim(1) instanceof Granted);
        resumeSignal.countDown();

        assertThat(paused)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(FenceException.class);
        assertThat(countInsertedRows()).isZero();
    }

    @Test
    @Tag("transaction-timeout")
    void timeoutAppliesToWholeTransaction() {
        var shortFence = newFence(Duration.ofMillis(300));

        assertThatThrownBy(() -> shortFence.run(bid, term, (connection, currentTerm) -> {
                    while (true) {
                        insert(connection, currentTerm);
                    }
                }))
                .isInstanceOf(FenceException.class);
        assertThat(countInsertedRows()).isZero();
    }

    @Test
    void reportsUnknownOutcomeWhenCommitResponseIsLost() {
        assertThatThrownBy(() -> fence.run(bid, term, (connection, currentTerm) -> {
                    insert(connection, currentTerm);
                    store.execute("SELECT pg_terminate_backend(" + backendPid(connection) + ")");
                    return 1;
                }))
                .isInstanceOf(FenceException.OutcomeUnknown.class);
    }

    @Test
    @Tag("transaction-timeout")
    void leavesNoSettingsOnPooledConnection() throws SQLException {
        fencedInsert();

        try (var connection = pool.getConnection();
                var rows = connection.createStatement().executeQuery("SHOW transaction_timeout")) {
            rows.next();
            assertThat(rows.getString(1)).isEqualTo("0");
        }
    }

    private ConnectionPool newConnectionPool() {
        return new ConnectionPool(pool, TestConfig.of(PoolConfig.class, Map.of()), new SimpleMeterRegistry());
    }

    private static <T> CompletableFuture<T> runAsync(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }

    private FencedResult<Integer> fencedInsert() {
        return fence.run(bid, term, FenceTest::insert);
    }

    private static int insert(Connection connection, Term term) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.executeUpdate(INSERT);
        }
    }

    private static int backendPid(Connection connection) throws SQLException {
        try (var rows = connection.createStatement().executeQuery("SELECT pg_backend_pid()")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            if (!latch.await(20, TimeUnit.SECONDS)) {
                throw new IllegalStateException("timed out waiting for the latch");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static long countInsertedRows() {
        return Long.parseLong(store.rows("SELECT count(*) FROM effect").getFirst());
    }

    private Fence newFence(Duration timeout) {
        return new Fence(newConnectionPool(), "orders", timeout, new FenceMeters(new SimpleMeterRegistry(), () -> 0));
    }
}
