package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.agroal.DataSource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the production connection pool while no other component is using it. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(120)
@NeedsServers
class ConnectionPoolTest {

    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    @Inject
    ConnectionPool connections;

    @Inject
    @DataSource("coordination")
    AgroalDataSource coordinationPool;

    @Inject
    DatabaseSetup database;

    @SuppressWarnings("NullAway.Init") // injected by PostgresResource
    PostgresServer server;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch releaseLatch = new CountDownLatch(1);
    private String url;

    @BeforeEach
    void createEmptyTable() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, "DROP TABLE IF EXISTS left_open", "CREATE TABLE left_open (what text)");
    }

    @AfterEach
    void releaseConnections() {
        server.resume();
        releaseLatch.countDown();
        threads.close();
    }

    @Test
    void rollsBackTransactionLeftOpenByCaller() throws SQLException {
        connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            return execute(connection, "INSERT INTO left_open VALUES ('forgotten')");
        });
        connections.withConnection(
                connection -> execute(connection, "BEGIN; INSERT INTO left_open VALUES ('by a statement')"));
        assertThatThrownBy(() -> connections.withConnection(connection -> {
                    connection.setAutoCommit(false);
                    execute(connection, "INSERT INTO left_open VALUES ('failed')");
                    throw new IllegalArgumentException("no");
                }))
                .isExactlyInstanceOf(IllegalArgumentException.class);

        assertThat(query("SELECT count(*) FROM left_open")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"25006", "08006", "57P01"})
    void discardsConnectionAfterFatalSqlState(String sqlState) throws SQLException {
        int originalPid = connections.withConnection(ConnectionPoolTest::backendPid);

        assertThatThrownBy(() -> connections.withConnection(connection -> {
                    assertThat(backendPid(connection)).isEqualTo(originalPid);
                    throw new SQLException("simulated server demotion or shutdown", sqlState);
                }))
                .isInstanceOf(SQLException.class);

        assertThat(connections.withConnection(ConnectionPoolTest::backendPid)).isNotEqualTo(originalPid);
    }

    @Test
    void configuresTimeoutsOnEverySession() throws SQLException {
        assertThat(query("SHOW statement_timeout")).isEqualTo("8s");
        assertThat(query("SHOW idle_in_transaction_session_timeout")).isEqualTo("5s");
        try (var connection = coordinationPool.getConnection()) {
            assertThat(queryValue(connection, "SHOW statement_timeout")).isEqualTo("1s");
            assertThat(queryValue(connection, "SHOW idle_in_transaction_session_timeout"))
                    .isEqualTo("1s");
            assertThat(queryValue(connection, "SHOW default_transaction_isolation"))
                    .isEqualTo("read committed");
        }
    }

    @Test
    void exhaustedPoolTimesOutAndReportsItsSize() {
        borrowAllConnections();

        long start = System.nanoTime();
        assertThatThrownBy(() -> connections.withConnection(SHORT_TIMEOUT, ConnectionPoolTest::backendPid))
                .isInstanceOf(PoolExhaustedException.class)
                .hasMessageContaining("all 17 connections");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(SHORT_TIMEOUT);

        releaseLatch.countDown();
        await().ignoreExceptions()
                .until(() -> connections.withConnection(SHORT_TIMEOUT, ConnectionPoolTest::backendPid) > 0);
    }

    @Test
    void interruptAbortsWaitForConnection() {
        borrowAllConnections();
        var outcome = new CompletableFuture<Throwable>();
        var waitingThread = Thread.startVirtualThread(() -> {
            try {
                connections.withConnection(ConnectionPoolTest::backendPid);
            } catch (SQLException | RuntimeException e) {
                outcome.complete(e);
            }
        });

        waitingThread.interrupt();

        assertThat(outcome).succeedsWithin(Duration.ofSeconds(20)).isInstanceOf(SQLException.class);
    }

    @Test
    void recoversFromUnresponsiveDatabase() throws Exception {
        await().untilAsserted(() -> assertThat(connections.withConnection(ConnectionPoolTest::backendPid))
                .isPositive());
        PostgresServer.execute(
                url, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'incumbent'");
        server.pause();

        for (int i = 0; i < 3 * connections.size(); i++) {
            assertThatThrownBy(() -> connections.withConnection(Duration.ofMillis(20), ConnectionPoolTest::backendPid))
                    .isInstanceOf(SQLException.class);
        }
        server.resume();

        await().ignoreExceptions()
                .until(() -> connections.withConnection(SHORT_TIMEOUT, ConnectionPoolTest::backendPid) > 0);
        await("all permits are released").until(() -> connections.state().inUse() == 0);
    }

    /**
     * All other classes must use {@link ConnectionPool}. When Agroal is used directly, it commits transactions that
     * were left open and can block a thread indefinitely while it waits for a connection.
     */
    @Test
    void onlyAllowedClassesAccessDataSourceDirectly() throws Exception {
        try (var files = Files.walk(Path.of("src/main/java"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".java"))
                            .filter(file ->
                                    contains(file, "api.AgroalDataSource;") || contains(file, "javax.sql.DataSource"))
                            .map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder(
                            "ConnectionPool.java",
                            "ConnectionOpener.java",
                            "FreshConnections.java", // only reads the settings
                            "MonitoredPool.java", // monitors the election's pool
                            "SetupBeans.java", // opens a fresh connection for schema setup
                            "ChannelListener.java", // uses the same data source for LISTEN after setup
                            "StoreChecklist.java", // opens fresh connections for incumbent check
                            "DataSourceChecks.java", // does the same for the other data sources
                            "ElectionConnections.java");
        }
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void borrowAllConnections() {
        var acquired = new CountDownLatch(connections.size());
        for (int i = 0; i < connections.size(); i++) {
            threads.execute(() -> borrowUntilReleased(acquired));
        }
        await().until(() -> acquired.getCount() == 0);
    }

    private void borrowUntilReleased(CountDownLatch acquired) {
        try {
            connections.withConnection(connection -> {
                acquired.countDown();
                return awaitLatch(releaseLatch);
            });
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean awaitLatch(CountDownLatch latch) throws SQLException {
        try {
            return latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
    }

    private String query(String sql) throws SQLException {
        return connections.withConnection(connection -> queryValue(connection, sql));
    }

    private static int backendPid(Connection connection) throws SQLException {
        return Integer.parseInt(queryValue(connection, "SELECT pg_backend_pid()"));
    }

    private static boolean execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }

    private static String queryValue(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            rows.next();
            return String.valueOf(rows.getString(1));
        }
    }
}
