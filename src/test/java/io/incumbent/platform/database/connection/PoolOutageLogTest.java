package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSource.FlushMode;
import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests what Agroal logs while a real server is temporarily unusable. The tests expect each warning at most once rather
 * than exactly once, because a previous test may have just triggered the same warning.
 */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(120)
@NeedsServers
@Extended
class PoolOutageLogTest {

    private static final int CONNECTION_COUNT = 6;
    private static final Duration OUTAGE_DURATION = Duration.ofSeconds(4);

    /** The pool validates a connection before reuse once it has been idle for a second. */
    private static final String ALL_IDLE_OVER_ONE_SECOND = """
            SELECT bool_and(state = 'idle' AND clock_timestamp() - state_change > interval '1100 ms')
              FROM pg_stat_activity WHERE application_name = 'incumbent'
            """;

    @Inject
    ConnectionPool connections;

    @Inject
    AgroalDataSource trafficPool;

    @Inject
    DatabaseSetup database;

    @SuppressWarnings("NullAway.Init") // injected by PostgresResource
    PostgresServer server;

    private final String url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);

    @BeforeEach
    void awaitDatabase() throws InterruptedException {
        database.awaitReady();
    }

    @AfterEach
    void restoreDatabase() {
        PostgresServer.resetForUser(url);
        PostgresServer.execute(url, "DROP SCHEMA IF EXISTS standby CASCADE");
        trafficPool.flush(FlushMode.ALL);
        await().ignoreExceptions().until(() -> connections.withConnection(PoolOutageLogTest::ping));
    }

    @Test
    void logsEachWarningAtMostOnceDuringServerOutage() throws Exception {
        var releaseLatch = new CountDownLatch(1);
        try (var log = new LogCapture("io.agroal.pool").filtered();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var acquired = new CountDownLatch(CONNECTION_COUNT);
            var borrowers = new ArrayList<Future<Boolean>>();
            for (int i = 0; i < CONNECTION_COUNT; i++) {
                borrowers.add(threads.submit(() -> connections.withConnection(_ -> {
                    acquired.countDown();
                    return awaitLatch(releaseLatch);
                })));
            }
            acquired.await();
            server.crash();
            try {
                releaseLatch.countDown();
                for (var borrower : borrowers) {
                    borrower.get();
                }
                long deadline = System.nanoTime() + OUTAGE_DURATION.toNanos();
                while (System.nanoTime() < deadline) {
                    assertThatThrownBy(
                                    () -> connections.withConnection(Duration.ofMillis(300), PoolOutageLogTest::ping))
                            .isInstanceOf(SQLException.class);
                }
            } finally {
                server.startAgain();
            }
            await().ignoreExceptions().until(() -> connections.withConnection(PoolOutageLogTest::ping));

            assertThat(log.lines()).doesNotHaveDuplicates();
        }
    }

    /**
     * Simulates a connection pooler that points at a PostgreSQL standby. New connections succeed, but they fail
     * validation when the pool tries to reuse them.
     */
    @Test
    void logsRepeatedValidationFailureAtMostOnce() throws Exception {
        PostgresServer.execute(
                url,
                "CREATE SCHEMA standby",
                "CREATE FUNCTION standby.pg_is_in_recovery() RETURNS boolean LANGUAGE sql AS 'SELECT true'");
        PostgresServer.setForUser(url, "search_path = standby, pg_catalog, public");
        trafficPool.flush(FlushMode.ALL);
        await().until(() -> trafficPool.getMetrics().availableCount() == 0);
        try (var log = new LogCapture("io.agroal.pool").filtered()) {
            long initialInvalidCount = trafficPool.getMetrics().invalidCount();

            while (trafficPool.getMetrics().invalidCount() < initialInvalidCount + 3) {
                connections.withConnection(PoolOutageLogTest::ping);
                await().until(() -> LeadershipStoreFixture.rows(url, ALL_IDLE_OVER_ONE_SECOND)
                        .contains("t"));
            }

            assertThat(log.lines()).doesNotHaveDuplicates();
        }
    }

    private static boolean ping(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.execute("SELECT 1");
        }
    }

    private static boolean awaitLatch(CountDownLatch releaseLatch) throws SQLException {
        try {
            releaseLatch.await();
            return true;
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
    }
}
