package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.incumbent.Extended;
import io.incumbent.election.Leadership;
import io.incumbent.election.wiring.LeaderProfile;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs 200 virtual threads against the production pool while the instance is the leader. Use
 * {@code make test SUITE=stress-pools} for a longer run.
 */
@QuarkusTest
@TestProfile(LeaderProfile.class)
@Timeout(300)
@NeedsServers
@Extended
class PoolStressTest {

    private static final Duration DURATION = Duration.ofSeconds(Integer.getInteger("incumbent.stress.seconds", 5));
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);

    @Inject
    ConnectionPool connections;

    @Inject
    AgroalDataSource pool;

    @Inject
    Leadership leadership;

    private String url;
    private PoolLoad load;

    @BeforeEach
    void setUp() {
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        await().atMost(STARTUP_TIMEOUT).until(() -> leadership.term().isPresent());
        PostgresServer.execute(
                url,
                "DROP TABLE IF EXISTS stress",
                // No unique constraint, because it would hide duplicate writes.
                "CREATE TABLE stress (token bigint NOT NULL)",
                "CREATE INDEX ON stress (token)");
        load = new PoolLoad(leadership, connections);
    }

    @Test
    void preservesResultsAndIsolationUnderLoad() throws Exception {
        try (var renewals = new RenewalWatch(leadership)) {
            load.run(DURATION);
            printSummary(0, renewals);
            renewals.assertLeadershipRetained();
        }
        assertInvariants();
        assertThat(load.failures().keySet()).allMatch(PoolLoad.TIMEOUT_FAILURES.asMatchPredicate());
    }

    @Test
    void preservesResultsAndIsolationWhileConnectionsAreKilled() throws Exception {
        try (var renewals = new RenewalWatch(leadership);
                var killer = new BackendKiller(url)) {
            load.run(DURATION);
            long kills = killer.stop();
            printSummary(kills, renewals);
            renewals.assertLeadershipRetained();
            assertThat(kills).isPositive();
        }
        assertInvariants();
        assertThat(load.failures().keySet()).allMatch(PoolLoad.TIMEOUT_OR_CONNECTION_FAILURES.asMatchPredicate());
    }

    private void assertInvariants() throws Exception {
        assertThat(load.committedCount()).as("operations").isPositive();
        load.assertRowsMatchOutcomes(url);
        await("no connection is leaked").untilAsserted(() -> {
            assertThat(pool.getMetrics().activeCount()).isZero();
            assertThat(pool.getMetrics().awaitingCount()).isZero();
            assertThat(countServerConnections()).isLessThanOrEqualTo(connections.size());
        });
        // A connection that was killed while idle is detected and replaced only when it is next used.
        await("the pool is back at full capacity").ignoreExceptions().untilAsserted(this::assertFullCapacity);
    }

    /** Asserts that all connections of the pool can be borrowed at the same time. */
    private void assertFullCapacity() throws Exception {
        var barrier = new CyclicBarrier(connections.size());
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Boolean> borrow =
                    () -> connections.withConnection(connection -> awaitBarrier(connection, barrier));
            var results = threads.invokeAll(Collections.nCopies(connections.size(), borrow));
            for (var result : results) {
                assertThat(result.get()).isTrue();
            }
        }
        assertThat(countServerConnections()).as("connections of a full pool").isEqualTo(connections.size());
    }

    private static boolean awaitBarrier(Connection connection, CyclicBarrier barrier) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute("SELECT 1");
            barrier.await(5, TimeUnit.SECONDS);
            return true;
        } catch (Exception e) {
            throw new SQLException("not all threads obtained a connection", e);
        }
    }

    /** Returns the number of connections in the application's main pool, according to {@code pg_stat_activity}. */
    private long countServerConnections() throws SQLException {
        try (var connection = PostgresServer.connect(url);
                var rows = connection
                        .createStatement()
                        .executeQuery("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'incumbent'")) {
            rows.next();
            return rows.getLong(1);
        }
    }

    private void printSummary(long kills, RenewalWatch renewals) {
        System.out.printf(
                "pool stress size=%d threads=%d seconds=%d kills=%d: %s; shortest trust %d of %d ms%n",
                connections.size(),
                PoolLoad.THREAD_COUNT,
                DURATION.toSeconds(),
                kills,
                load.summary(DURATION),
                renewals.minRemainingTrust().toMillis(),
                LeaderProfile.VALIDITY_PERIOD.toMillis());
    }
}
