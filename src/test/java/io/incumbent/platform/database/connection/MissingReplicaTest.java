package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commits that wait for a synchronous replica, which no server-side timeout ends. */
@Tag("programs")
@Timeout(60)
@NeedsServers
class MissingReplicaTest {

    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String INSERT = "INSERT INTO numbers VALUES (1)";

    private static PostgresServer server;
    private static PgBouncer bouncer;

    @BeforeAll
    static void startServers() {
        server = PostgresServer.start(
                Map.of("synchronous_commit", "local", "default_transaction_isolation", "serializable"));
        bouncer = PgBouncer.start(server);
        PostgresServer.execute(
                server.url(),
                "CREATE TABLE leadership ()",
                "CREATE TABLE numbers (n int)",
                "CREATE SCHEMA other CREATE TABLE leadership () CREATE TABLE numbers (n int)");
    }

    @AfterAll
    static void stopServers() {
        bouncer.close();
        server.close();
    }

    @BeforeEach
    void endStall() {
        requireReplicas("");
        await().until(MissingReplicaTest::waiters, List::isEmpty);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsDurableWritesUntilAbandonedCommitEnds(boolean pooled) throws SQLException {
        var url = pooled ? bouncer.url(server.url()) : server.url();
        try (var pool = SessionPool.open(url, SHORT);
                var restarted = SessionPool.open(url, SHORT)) {
            assertThatThrownBy(startWaitingCommit(pool)::get).hasCauseInstanceOf(SQLException.class);

            for (var writer : List.of(pool, pool, restarted)) {
                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(() -> writer.execute(INSERT))
                        .matches(e -> waiters().size() == 1, "leaves no further backend")
                        .matches(e -> SqlStates.isTransient(e) && !SqlStates.mayHaveCommitted(e))
                        .withMessageContaining("synchronous standby");
            }
            assertThat(pool.query(SqlStatement.of(INSERT + " RETURNING n").expendable()))
                    .isEqualTo("1");

            endStall();
            assertThat(pool.execute(INSERT)).isEqualTo(1);
            restarted.connections().withConnection(connection -> {
                connection.setAutoCommit(false);
                var limits = new TransactionLimits(LONG).statement(connection);
                return limits.then(SqlStatement.of(INSERT)).thenCommit().execute(connection);
            });
        }
    }

    @Test
    void ignoresRecentCommitsAndOtherSchemas() throws SQLException {
        try (var abandoning = SessionPool.open(server.url(), SHORT);
                var withLongTimeout = SessionPool.open(server.url(), LONG);
                var other = SessionPool.open(server.url() + "?currentSchema=other", SHORT)) {
            assertThatThrownBy(startWaitingCommit(abandoning)::get).hasCauseInstanceOf(SQLException.class);

            // A write that changes nothing does not wait for the replica.
            for (var writer : List.of(withLongTimeout, other)) {
                assertThat(writer.execute("DELETE FROM numbers WHERE false")).isZero();
            }
        }
    }

    @Test
    void canceledWaitHasUnknownOutcome() throws SQLException {
        try (var pool = SessionPool.open(server.url(), LONG)) {
            var commit = startWaitingCommit(pool);

            PostgresServer.execute(
                    server.url(), "SELECT pg_cancel_backend(" + waiters().getFirst() + ")");

            assertThatThrownBy(commit::get)
                    .cause()
                    .matches(cause -> cause instanceof SQLException e && SqlStates.isCommitOutcomeUnknown(e));
        }
    }

    @Test
    void worksWithoutAccessToActivityStatistics() throws SQLException {
        var url = server.newDatabase();
        PostgresServer.execute(url, "CREATE ROLE app LOGIN", "REVOKE ALL ON FUNCTION pg_stat_get_activity FROM PUBLIC");

        try (var pool = SessionPool.open(url + "?user=app", LONG)) {
            assertThat(pool.query(SqlStatement.of("SELECT user || ' ' || current_setting('statement_timeout')")))
                    .isEqualTo("app 5min");
        }
    }

    /** Keeps writing until a commit waits, because the server applies the setting asynchronously. */
    private static FutureTask<?> startWaitingCommit(SessionPool pool) {
        requireReplicas("missing");
        var writes = new FutureTask<>(() -> {
            while (true) {
                pool.execute(INSERT);
            }
        });
        Thread.startVirtualThread(writes);
        await().until(() -> !waiters().isEmpty());
        return writes;
    }

    private static void requireReplicas(String names) {
        PostgresServer.execute(
                server.url(),
                "ALTER SYSTEM SET synchronous_standby_names = '" + names + "'",
                "SELECT pg_reload_conf()");
    }

    private static List<String> waiters() {
        return LeadershipStoreFixture.rows(
                server.url(), "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    }
}
