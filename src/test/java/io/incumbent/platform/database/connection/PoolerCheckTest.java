package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.database.driver.LoginDriver;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.platform.database.waits.GroupMarker;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Tests that a real PgBouncer is detected, and that Incumbent keeps no state in its sessions. */
@Tag("programs")
@Timeout(60)
@NeedsServers
class PoolerCheckTest {

    private static final PoolSession SESSION =
            new PoolSession(Duration.ofMinutes(1), Duration.ofMinutes(1), new SearchPath(Optional.empty()), "orders");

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
    void keepsNamedStatementsAndSetsTimeoutsOnDirectConnection() throws SQLException {
        try (var direct = connect(server.url() + "?prepareThreshold=1")) {
            SESSION.onConnectionCreate(direct);

            assertThat(direct.unwrap(PGConnection.class).getPrepareThreshold()).isEqualTo(1);
            assertThat(query(direct, "SHOW statement_timeout")).isEqualTo("1min");
            assertThat(PoolerCheck.adaptToPooler(direct)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"session", "transaction", "statement"})
    void detectsPoolerInEveryPoolMode(String mode) throws SQLException {
        try (var bouncer = PgBouncer.start(server, Map.of("pool_mode", mode));
                var pooled = connect(bouncer.url(server.url()))) {
            assertThat(PoolerCheck.adaptToPooler(pooled)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void marksEveryKindOfTransactionWithGroup(boolean pooled) throws SQLException {
        var markers = "SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND classid = " + GroupMarker.KEY
                + " AND objid = hashtext('orders')::oid";
        try (var bouncer = PgBouncer.start(server, Map.of("default_pool_size", "1"));
                var connection = connect(pooled ? bouncer.url(server.url()) : server.url())) {
            SESSION.onConnectionCreate(connection);
            assertThat(Sql.query(connection, markers, row -> row.getInt(1))).containsExactly(1);

            new TransactionLimits(Duration.ofMinutes(1)).begin(connection);
            assertThat(query(connection, markers)).isEqualTo("1");
            connection.commit();

            // This query bypasses Sql, like that of another client.
            assertThat(query(connection, markers)).isEqualTo(pooled ? "0" : "1");
        }
    }

    @Test
    void leavesNoStateOnSharedServerConnection() throws SQLException {
        try (var bouncer = PgBouncer.start(server, Map.of("default_pool_size", "1"))) {
            var url = bouncer.url(server.url()) + "?prepareThreshold=1";
            try (var checked = connect(url);
                    var inPool = connect(url)) {
                assertThat(PoolerCheck.adaptToPooler(checked)).isTrue();
                assertThat(PoolerCheck.receivesNotifications(checked, () -> connect(url)))
                        .isFalse();
                inPool.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED); // As Agroal does first.
                SESSION.onConnectionCreate(inPool);

                for (var connection : List.of(checked, inPool)) {
                    connection.setAutoCommit(false);
                    Sql.execute(connection, "SELECT 1");
                    connection.commit();
                }
            }

            try (var nextClient = connect(url)) {
                assertThat(query(nextClient, "SELECT count(*) FROM pg_prepared_statements"))
                        .isEqualTo("0");
                assertThat(query(nextClient, "SELECT count(*) FROM pg_listening_channels()"))
                        .isEqualTo("0");
                assertThat(query(nextClient, "SHOW statement_timeout")).isEqualTo("0");
            }
        }
    }

    /** With two server connections that take turns, the clients seem to have sessions of their own. */
    @Test
    void noticesLostNotificationIfClientsGetDifferentSessions() throws SQLException {
        try (var bouncer = PgBouncer.start(server, Map.of("server_round_robin", "1"));
                var first = connect(bouncer.url(server.url()));
                var second = connect(bouncer.url(server.url()))) {
            PoolerCheck.execute(first, "BEGIN");
            PoolerCheck.execute(second, "SELECT 1");
            PoolerCheck.execute(first, "COMMIT");

            assertThat(PoolerCheck.receivesNotifications(first, () -> second)).isFalse();
        }
    }

    private static Connection connect(String url) throws SQLException {
        var login = new Properties();
        login.setProperty("user", PostgresServer.USER);
        return new LoginDriver().connect(url, login);
    }

    private static @Nullable String query(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
