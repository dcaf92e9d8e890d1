package io.incumbent.platform.database.locks;

import static io.incumbent.stores.AdministratorSetup.APPLICATION;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.waits.GroupMarker;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.AdministratorSetup;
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
import org.junit.jupiter.api.TestInstance;
import org.postgresql.PGConnection;

/** Inspects the group {@code orders} with the documented roles. Only the inspector's clock is simulated. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class InspectorFixture {

    static final Duration FENCE_LIMIT = ofSeconds(2);
    static final Duration WRITE_LIMIT = ofSeconds(3);
    static final Duration MIGRATION_LIMIT = ofSeconds(5);
    static final Duration TIMEOUT = ofSeconds(60);

    static final String FENCE =
            "SELECT pg_advisory_xact_lock_shared(hashtextextended('orders', 'leadership'::regclass::oid::bigint))";
    static final String CALL = "SELECT incumbent.incumbent_fence('orders', 1)";
    static final String WRITE = "UPDATE leadership SET renewed_at = now() WHERE group_name = 'orders'";
    static final String WRITE_OTHER_TERM = "UPDATE leadership SET renewed_at = now() WHERE group_name = 'billing'";
    static final String MARKER = "SELECT pg_advisory_lock_shared(" + GroupMarker.KEY + ", hashtext('orders'))";
    static final String OTHER_MARKER = "SELECT pg_advisory_lock_shared(" + GroupMarker.KEY + ", hashtext('billing'))";

    /** Locks a row that no claim needs. */
    static final String WRITE_ROW = "UPDATE leadership_jobs SET group_name = group_name";

    static final String LOCK_SCHEMA = "SELECT pg_advisory_lock(" + LockHolders.SCHEMA_LOCK_KEY + ")";
    static final String LARGE_RESULT = "SELECT repeat('x', 1000000) FROM generate_series(1, 100)";

    private PostgresServer server;
    private AdministratorSetup setup;

    final TestTicker ticker = new TestTicker();
    private LockInspector inspector;
    private final List<AutoCloseable> clients = new ArrayList<>();
    Connection instance;

    @BeforeAll
    void start() {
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
                VALUES ('orders', 1, 'a/1', 'a', 'host', now(), now(), now() + '1 hour'),
                       ('billing', 1, 'b/1', 'b', 'host', now(), now(), now() + '1 hour');
                INSERT INTO incumbent.leadership_jobs (group_name) VALUES ('orders')
                """);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @BeforeEach
    void connectInstance() throws SQLException {
        administer("ALTER FUNCTION incumbent.incumbent_fence SET lock_timeout = 600000");
        instance = connect(APPLICATION);
        inspector =
                new LockInspector("orders", StallLimits.forInstance(FENCE_LIMIT, WRITE_LIMIT, MIGRATION_LIMIT), ticker);
    }

    @AfterEach
    void disconnect() throws Exception {
        administer("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename <> 'postgres'");
        awaitRows("SELECT count(*) FROM pg_stat_activity WHERE usename <> 'postgres'", "0");
        for (var client : clients) {
            client.close();
        }
        clients.clear();
    }

    void assertTerminatedAfter(Duration limit, int pid) throws SQLException {
        inspectAfter(Duration.ZERO);
        var justBefore = inspectAfter(limit.minusMillis(1));
        assertThat(justBefore.dueAt().orElseThrow().remaining(ticker.nanos())).isEqualTo(ofMillis(1));
        assertThat(waitEvents(pid)).containsExactly("ClientRead");

        assertThat(inspectAfter(ofMillis(1)).blocker()).isEmpty();
        awaitWait(pid);
    }

    void assertTerminatedOnceItBlocks(int pid, Duration harmlessFor) throws Exception {
        inspectAfter(Duration.ZERO);
        inspectAfter(harmlessFor);
        startBlocked("transactionid", MARKER, WRITE_ROW);

        inspectAfter(Duration.ZERO);
        awaitWait(pid);
    }

    void assertSpared(int pid) throws SQLException {
        for (int i = 0; i < 3; i++) {
            inspectAfter(ofHours(1));
        }
        assertThat(waitEvents(pid)).hasSize(1);
    }

    /** Inspects once the server's own clock shows that all current waits are long enough to be noticed. */
    LockInspector.Result inspectAfter(Duration time) throws SQLException {
        awaitRows("SELECT pid FROM pg_stat_activity WHERE xact_start IS NOT NULL AND usename <> 'postgres'"
                + " AND state_change > clock_timestamp() - interval '" + LockInspector.MIN_WAIT.toMillis() + " ms'");
        ticker.advance(time);
        return inspector.inspect(instance);
    }

    Connection beginTransfer() throws SQLException {
        var connection = connect(APPLICATION);
        Sql.execute(connection, MARKER);
        BodyTransfer.beginUpload(connection, TIMEOUT);
        Sql.execute(connection, WRITE_ROW);
        return connection;
    }

    /** Starts a session that takes a lock that identifies it, and then runs a statement that has to wait. */
    SilentClient startBlocked(String waitEvent, String identification, String sql) throws IOException {
        var waiter = stalled(APPLICATION, identification);
        waiter.send(sql);
        awaitWait(waiter.pid(), waitEvent);
        return waiter;
    }

    SilentClient stalled(String role, String... statements) throws IOException {
        var client = new SilentClient(server, "incumbent", role);
        clients.add(client);
        for (var sql : statements) {
            client.execute(sql);
        }
        awaitWait(client.pid(), "ClientRead");
        return client;
    }

    Connection connect(String role) throws SQLException {
        var connection = DriverManager.getConnection(setup.urlOf(role));
        clients.add(connection);
        return connection;
    }

    int idlePid(Connection connection) throws SQLException {
        int pid = connection.unwrap(PGConnection.class).getBackendPID();
        awaitWait(pid, "ClientRead");
        return pid;
    }

    /** Waits for the backend to have the given wait event or, without one, to exit. */
    void awaitWait(int pid, String... event) {
        awaitRows("SELECT wait_event FROM pg_stat_activity WHERE pid = " + pid, event);
    }

    List<String> waitEvents(int pid) {
        return rows("SELECT wait_event FROM pg_stat_activity WHERE pid = " + pid);
    }

    void awaitRows(String query, String... expected) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rows(query)).containsExactly(expected));
    }

    List<String> rows(String query) {
        return LeadershipStoreFixture.rows(setup.url(), query);
    }

    void administer(String sql) {
        PostgresServer.execute(setup.url(), sql);
    }
}
