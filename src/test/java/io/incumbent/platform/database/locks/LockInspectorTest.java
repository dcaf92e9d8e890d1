package io.incumbent.platform.database.locks;

import static io.incumbent.stores.AdministratorSetup.APPLICATION;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.SilentClient;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Uses the documented roles on a real server. Only the inspector's clock is simulated. */
@NeedsServers
class LockInspectorTest {

    private static final Duration FENCE_LIMIT = ofSeconds(2);
    private static final Duration WRITE_LIMIT = ofSeconds(3);
    private static final Duration MIGRATION_LIMIT = ofSeconds(5);
    private static final Duration TIMEOUT = ofSeconds(60);

    private static final String FENCE =
            "SELECT pg_advisory_xact_lock_shared(hashtextextended('orders', 'leadership'::regclass::oid::bigint))";
    private static final String CALL = "SELECT incumbent.incumbent_fence('orders', 1)";
    private static final String WRITE = "UPDATE leadership SET renewed_at = now()";
    private static final String LOCK_SCHEMA = "SELECT pg_advisory_lock(" + LockHolders.SCHEMA_LOCK_KEY + ")";
    private static final String LARGE_RESULT = "SELECT repeat('x', 1000000) FROM generate_series(1, 100)";

    private static PostgresServer server;
    private static AdministratorSetup setup;

    private final TestTicker ticker = new TestTicker();
    private final LockInspector inspector =
            new LockInspector("orders", StallLimits.forInstance(FENCE_LIMIT, WRITE_LIMIT, MIGRATION_LIMIT), ticker);
    private final List<AutoCloseable> clients = new ArrayList<>();
    private Connection instance;

    @BeforeAll
    static void start() {
        // Only a transaction that turns synchronous_commit on waits for the missing replica.
        server = PostgresServer.start(Map.of("synchronous_standby_names", "missing", "max_prepared_transactions", "1"));
        setup = AdministratorSetup.twoRoles(server);
        administer("""
                CREATE ROLE shop LOGIN;
                GRANT CONNECT ON DATABASE incumbent TO shop;
                GRANT USAGE ON SCHEMA incumbent TO shop;
                GRANT EXECUTE ON FUNCTION incumbent.incumbent_fence TO shop;
                CREATE ROLE rotated LOGIN IN ROLE incumbent;
                ALTER ROLE rotated SET role = incumbent;
                CREATE TABLE incumbent.stock (amount int);
                GRANT ALL ON incumbent.stock TO incumbent;
                INSERT INTO incumbent.leadership
                       (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)
                VALUES ('orders', 1, 'a/1', 'a', 'host', now(), now(), now() + '1 hour')
                """);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connectInstance() throws SQLException {
        administer("ALTER FUNCTION incumbent.incumbent_fence SET lock_timeout = 600000");
        instance = connect(APPLICATION);
    }

    @AfterEach
    void disconnect() throws Exception {
        administer("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename <> 'postgres'");
        awaitRows("SELECT count(*) FROM pg_stat_activity WHERE usename <> 'postgres'", "0");
        for (var client : clients) {
            client.close();
        }
    }

    @Test
    void terminatesFenceHolderInMiddleOfRequest() throws Exception {
        assertTerminatedAfter(FENCE_LIMIT, stalled(APPLICATION, FENCE).pid());
    }

    @Test
    void terminatesFenceHolderInMiddleOfResponse() throws Exception {
        var client = stalled(APPLICATION, FENCE);
        client.send(LARGE_RESULT);
        awaitWait(client.pid(), "ClientWrite");

        // The backend runs again whenever the kernel enlarges a socket buffer.
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            inspectAfter(FENCE_LIMIT);
            return waitEvents(client.pid()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {WRITE, "SELECT FROM deliveries FOR UPDATE SKIP LOCKED"})
    void terminatesUnfencedWriterBeforeAnyStatementWaits(String sql) throws Exception {
        assertTerminatedAfter(WRITE_LIMIT, stalled(APPLICATION, sql).pid());
    }

    @ParameterizedTest
    @CsvSource({"requests.sql, lock_bodies", "arrival_order.sql, lock_sources", "queue_operations.sql, lock_beginnings"
    })
    void recognizesHoldersOfQueueLocks(String file, String name) throws Exception {
        var statements = ("BEGIN;" + SqlStatement.load("webhook/" + file, name))
                .replace("WHEN ?", "WHEN false")
                .replace("?", "'{1}'");

        assertTerminatedAfter(
                WRITE_LIMIT, stalled(APPLICATION, statements.split(";", -1)).pid());
    }

    @Test
    void countsFromLockAndFromLatestProgress() throws Exception {
        var client = stalled(APPLICATION, "INSERT INTO stock VALUES (1)");
        assertSpared(client.pid());
        for (int i = 0; i < 3; i++) {
            client.execute(FENCE);
            awaitWait(client.pid(), "ClientRead");
            inspectAfter(FENCE_LIMIT);
        }

        assertTerminatedAfter(FENCE_LIMIT, client.pid());
    }

    @Test
    void lateTerminationSparesBackendThatHasMovedOn() throws Exception {
        var client = stalled(APPLICATION, "BEGIN", FENCE);
        var holder = LockHolders.read(instance, "orders").getFirst();
        client.execute("COMMIT");
        client.execute(FENCE);
        awaitWait(client.pid(), "ClientRead");

        assertThat(LockHolders.terminate(instance, holder)).isFalse();
    }

    @Test
    void appliesFunctionLimitToApplications() throws Exception {
        assertTerminatedAfter(Duration.ofMinutes(10), stalled(APPLICATION, CALL).pid());

        administer("ALTER FUNCTION incumbent.incumbent_fence SET lock_timeout = 0");
        int pid = stalled(APPLICATION, CALL).pid();
        assertSpared(pid);

        administer("ALTER FUNCTION incumbent.incumbent_fence RESET lock_timeout");
        assertThat(LockHolders.read(instance, "orders"))
                .extracting(LockHolder::kind)
                .containsExactly(new LockHolder.FencedApplication(ofSeconds(2)));
    }

    @Test
    void namesOtherRoleUntilGrantsAllowTerminatingIt() throws Exception {
        int pid = stalled("shop", CALL).pid();
        try {
            for (var grant : List.of("pg_read_all_stats", "pg_signal_backend")) {
                assertSpared(pid);
                assertThat(inspectAfter(ofHours(1))
                                .blocker()
                                .orElseThrow()
                                .diagnosis()
                                .text())
                        .contains("process " + pid, "pg_terminate_backend(" + pid + ")", "role=\"shop\"");
                administer("GRANT " + grant + " TO incumbent");
            }

            assertTerminatedAfter(Duration.ofMinutes(10), pid);
        } finally {
            administer("REVOKE pg_read_all_stats, pg_signal_backend FROM incumbent");
        }
    }

    @Test
    void namesPreparedTransaction() throws Exception {
        stalled(APPLICATION, "BEGIN", FENCE, "PREPARE TRANSACTION 'forgotten'");
        try {
            inspectAfter(Duration.ZERO);

            assertThat(inspectAfter(ofHours(1))
                            .blocker()
                            .orElseThrow()
                            .diagnosis()
                            .text())
                    .contains("ROLLBACK PREPARED");
        } finally {
            administer("ROLLBACK PREPARED 'forgotten'");
        }
    }

    @Test
    void worksForUserThatSwitchesToGroupRole() throws Exception {
        instance = connect("rotated");

        assertTerminatedAfter(FENCE_LIMIT, stalled("rotated", FENCE).pid());
        assertThat(Sql.query(instance, "SELECT current_user", row -> row.getString(1)))
                .containsExactly(APPLICATION);
    }

    @Test
    void sparesBackupEvenIfItBlocksMigration() throws Exception {
        var backup = stalled(APPLICATION, "BEGIN", "LOCK TABLE leadership, signals IN ACCESS SHARE MODE");
        backup.send("COPY (" + LARGE_RESULT + ") TO STDOUT");
        awaitWait(backup.pid(), "ClientWrite");
        var migration = stalled(AdministratorSetup.OWNER, LOCK_SCHEMA);
        migration.send("ALTER TABLE leadership ADD note text");
        awaitWait(migration.pid(), "relation");

        assertSpared(backup.pid());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO stock SELECT term FROM leadership",
                "SELECT pg_advisory_xact_lock(7)",
                "SELECT FROM signals FOR KEY SHARE",
                "DELETE FROM signals; SELECT pg_advisory_xact_lock_shared(7)",
                LOCK_SCHEMA
            })
    void sparesTransactionThatBlocksNothing(String sql) throws Exception {
        assertSpared(stalled(APPLICATION, sql.split(";", -1)).pid());
        assertThat(inspectAfter(ofHours(1)).blocker()).isEmpty();
    }

    @Test
    void terminatesIdleWriterOnlyOnceItBlocksStatement() throws Exception {
        var operator = connect(APPLICATION);
        operator.setAutoCommit(false);
        Sql.execute(operator, WRITE);

        assertTerminatedOnceItBlocks(idlePid(operator), ofHours(1));
    }

    @Test
    void onlyNamesAdministratorThatLocksTable() throws Exception {
        var administrator = connect(APPLICATION);
        administrator.setAutoCommit(false);
        Sql.execute(administrator, "LOCK TABLE leadership");
        int pid = idlePid(administrator);
        startBlockedWrite("relation");

        assertSpared(pid);
        assertThat(inspectAfter(Duration.ZERO).blocker().map(LockHolder::pid)).contains(pid);
    }

    @Test
    void givesTransferMoreTimeUnlessItBlocksStatement() throws Exception {
        assertTerminatedAfter(BodyTransfer.LIMIT, idlePid(beginTransfer()));
        assertTerminatedOnceItBlocks(idlePid(beginTransfer()), WRITE_LIMIT);
    }

    @Test
    void treatsFinishedTransferAsOrdinaryWriter() throws Exception {
        var transfer = beginTransfer();
        BodyTransfer.finish(transfer);
        idlePid(transfer);

        assertThat(LockHolders.read(instance, "orders"))
                .extracting(LockHolder::kind)
                .containsExactly(new LockHolder.Writer());
    }

    @Test
    void neitherTerminatesNorNamesCommitThatWaitsForReplica() throws Exception {
        var client = stalled(APPLICATION, "BEGIN", "SET LOCAL synchronous_commit = on", FENCE, WRITE);
        inspectAfter(Duration.ZERO);
        var holder = LockHolders.read(instance, "orders").getFirst();
        client.send("COMMIT");
        awaitWait(client.pid(), "SyncRep");

        assertThat(inspectAfter(ofHours(1)).blocker()).isEmpty();
        assertThat(LockHolders.terminate(instance, holder)).isFalse();
        var advice = holder.diagnosis().fix();
        assertThat(rows(advice.substring(advice.indexOf("SELECT")))).isEmpty();
        assertSpared(client.pid());
    }

    @Test
    void sparesHiddenCommitThatWaitsForReplica() throws Exception {
        administer("GRANT INSERT ON incumbent.stock TO shop");
        var insert = "INSERT INTO incumbent.stock VALUES (1)";
        var hidden = stalled("shop", "BEGIN", "SET LOCAL synchronous_commit = on", insert, CALL);
        hidden.send("COMMIT");
        awaitWait(hidden.pid(), "SyncRep");
        stalled(APPLICATION, "BEGIN", "SET LOCAL synchronous_commit = on", insert)
                .send("COMMIT");

        await().atMost(TIMEOUT).pollInSameThread().until(() -> LockHolders.read(instance, "orders")
                .isEmpty());

        administer("CREATE ROLE signaler LOGIN IN ROLE incumbent, pg_signal_backend");
        var advice = LockHolder.diagnosis(hidden.pid()).fix();
        assertThat(Sql.query(connect("signaler"), advice.substring(advice.indexOf("SELECT")), row -> row.getBoolean(1)))
                .isEmpty();
    }

    @Test
    void terminatesSilentMigrationButNotSlowOne() throws Exception {
        assertTerminatedAfter(
                MIGRATION_LIMIT, stalled(APPLICATION, LOCK_SCHEMA, WRITE).pid());

        var slow = stalled(APPLICATION, LOCK_SCHEMA, WRITE);
        slow.send("SELECT pg_sleep(600)");
        awaitWait(slow.pid(), "PgSleep");
        startBlockedWrite("transactionid");
        assertSpared(slow.pid());
    }

    @Test
    void waitingMigrationTerminatesSilentHolderOfSchemaLock() throws Exception {
        int pid = stalled(APPLICATION, LOCK_SCHEMA).pid();
        var waiter = new LockInspector("orders", StallLimits.forSchemaLock(MIGRATION_LIMIT), ticker);
        Sql.execute(instance, "SET search_path = ''"); // Before the first migration, there are no tables.

        waiter.inspect(instance);
        ticker.advance(MIGRATION_LIMIT);
        waiter.inspect(instance);

        awaitWait(pid);
    }

    @Test
    void toleratesRevokedAccessToLocks() throws Exception {
        int pid = stalled(APPLICATION, FENCE).pid();
        administer("REVOKE EXECUTE ON FUNCTION pg_lock_status FROM PUBLIC");
        try {
            assertSpared(pid);
        } finally {
            administer("GRANT EXECUTE ON FUNCTION pg_lock_status TO PUBLIC");
        }
        ticker.advance(ofHours(1));

        assertTerminatedAfter(FENCE_LIMIT, pid);
    }

    private void assertTerminatedAfter(Duration limit, int pid) throws SQLException {
        inspectAfter(Duration.ZERO);
        var justBefore = inspectAfter(limit.minusMillis(1));
        assertThat(justBefore.dueAt().orElseThrow().remaining(ticker.nanos())).isEqualTo(ofMillis(1));
        assertThat(waitEvents(pid)).containsExactly("ClientRead");

        assertThat(inspectAfter(ofMillis(1)).blocker()).isEmpty();
        awaitWait(pid);
    }

    private void assertTerminatedOnceItBlocks(int pid, Duration harmlessFor) throws Exception {
        inspectAfter(Duration.ZERO);
        inspectAfter(harmlessFor);
        startBlockedWrite("transactionid");

        inspectAfter(Duration.ZERO);
        awaitWait(pid);
    }

    private void assertSpared(int pid) throws SQLException {
        for (int i = 0; i < 3; i++) {
            inspectAfter(ofHours(1));
        }
        assertThat(waitEvents(pid)).hasSize(1);
    }

    private LockInspector.Result inspectAfter(Duration time) throws SQLException {
        ticker.advance(time);
        return inspector.inspect(instance);
    }

    private Connection beginTransfer() throws SQLException {
        var connection = connect(APPLICATION);
        BodyTransfer.beginUpload(connection, TIMEOUT);
        Sql.execute(connection, WRITE);
        return connection;
    }

    private void startBlockedWrite(String waitEvent) throws IOException {
        var waiter = stalled(APPLICATION);
        waiter.send(WRITE);
        awaitWait(waiter.pid(), waitEvent);
    }

    private SilentClient stalled(String role, String... statements) throws IOException {
        var client = new SilentClient(server, "incumbent", role);
        clients.add(client);
        for (var sql : statements) {
            client.execute(sql);
        }
        awaitWait(client.pid(), "ClientRead");
        return client;
    }

    private Connection connect(String role) throws SQLException {
        var connection = DriverManager.getConnection(setup.urlOf(role));
        clients.add(connection);
        return connection;
    }

    private static int idlePid(Connection connection) throws SQLException {
        int pid = connection.unwrap(PGConnection.class).getBackendPID();
        awaitWait(pid, "ClientRead");
        return pid;
    }

    /** Waits for the backend to have the given wait event or, without one, to exit. */
    private static void awaitWait(int pid, String... event) {
        awaitRows("SELECT wait_event FROM pg_stat_activity WHERE pid = " + pid, event);
    }

    private static List<String> waitEvents(int pid) {
        return rows("SELECT wait_event FROM pg_stat_activity WHERE pid = " + pid);
    }

    private static void awaitRows(String query, String... expected) {
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).untilAsserted(() -> assertThat(rows(query))
                .containsExactly(expected));
    }

    private static List<String> rows(String query) {
        return LeadershipStoreFixture.rows(setup.url(), query);
    }

    private static void administer(String sql) {
        PostgresServer.execute(setup.url(), sql);
    }
}
