package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSource.FlushMode;
import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.FencedResult;
import io.incumbent.election.Term;
import io.incumbent.election.fence.Fence;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.status.StatusReader;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.agroal.DataSource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;

/** Tests what the SQL-level tests cannot cover: timeouts, retries, connection pools and virtual threads. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class LeadershipStoreTest {

    private static final Bid BID = new Bid("a", 1);

    @Inject
    LeadershipStore store;

    @Inject
    Fence fence;

    @Inject
    LeadershipQueries queries;

    @Inject
    DatabaseSetup database;

    @Inject
    DatabaseErrorMessage errorMessage;

    @Inject
    Timing timing;

    @Inject
    @DataSource("coordination")
    AgroalDataSource coordinationPool;

    @Inject
    AgroalDataSource trafficPool;

    @Inject
    @DataSource("verify")
    AgroalDataSource verifyPool;

    @SuppressWarnings("NullAway.Init") // injected by PostgresResource
    PostgresServer server;

    private String url;

    @BeforeEach
    void clearStore() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, "TRUNCATE leadership, leadership_history, instance_metadata");
    }

    /** Resumes the server and replaces any pooled connections that the test has broken. */
    @AfterEach
    void restoreDatabase() {
        server.resume();
        for (var pool : List.of(trafficPool, coordinationPool)) {
            pool.flush(FlushMode.ALL);
            await().ignoreExceptions().until(() -> onVirtualThread(() -> backendPid(pool)) > 0);
        }
    }

    @Test
    void claimsRenewsAndReleasesOnVirtualThreads() {
        var granted = (TermResponse.Granted) onVirtualThread(() -> store.claim(BID, new Term(6), Continuity.NONE));

        assertThat(granted.record().term()).isEqualTo(new Term(7));
        assertThat(onVirtualThread(store::readBack))
                .isEqualTo(new VerifyResponse.Observed(Optional.of(granted.record())));
        assertThat(onVirtualThread(() -> store.renew(BID, new Term(7), Optional.empty(), Continuity.NONE)))
                .isEqualTo(granted);
        assertThat(onVirtualThread(() -> fence.run(BID, new Term(7), (connection, term) -> term)))
                .isEqualTo(new FencedResult.Committed<>(new Term(7), new Term(7)));
        assertThat(onVirtualThread(() -> new StatusReader(queries, Optional::empty).instances(Optional.empty())))
                .singleElement()
                .matches(entry -> entry.leader() && !entry.stale());
        onVirtualThread(() -> {
            store.release(BID, EndReason.SHUTDOWN, Optional.empty());
            return true;
        });
        assertThat(onVirtualThread(store::readBack)).isEqualTo(new VerifyResponse.Observed(Optional.empty()));
    }

    @Test
    void callToPausedServerTimesOutAndDiscardsConnection() {
        var granted = (TermResponse.Granted) onVirtualThread(() -> store.claim(BID, Term.NONE, Continuity.NONE));
        var term = granted.record().term();
        int originalPid = onVirtualThread(() -> backendPid(coordinationPool));
        server.pause();

        assertFails(() -> store.renew(BID, term, Optional.empty(), Continuity.NONE));
        assertFails(store::readBack);
        server.resume();

        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                onVirtualThread(() -> store.renew(BID, term, Optional.empty(), Continuity.NONE)))
                        .isEqualTo(granted));
        assertThat(onVirtualThread(() -> backendPid(coordinationPool))).isNotEqualTo(originalPid);
    }

    @Test
    void reportsLockedTableAsTimeout() throws SQLException {
        try (var connection = PostgresServer.connect(url);
                var statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("LOCK TABLE leadership");

            assertThatThrownBy(() ->
                            onVirtualThread(() -> store.renew(BID, new Term(1), Optional.empty(), Continuity.NONE)))
                    .satisfies(e -> assertThat(errorMessage.explain(e).text())
                            .startsWith("PostgreSQL did not respond in time")
                            .contains("a table may be locked", " key=incumbent.database.url"));
        }
    }

    @Test
    void reconnectsAfterServerRestart() {
        var granted = (TermResponse.Granted) onVirtualThread(() -> store.claim(BID, Term.NONE, Continuity.NONE));
        server.crash();
        assertFails(() -> store.renew(BID, granted.record().term(), Optional.empty(), Continuity.NONE));
        server.startAgain();

        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(onVirtualThread(store::readBack)).isInstanceOf(VerifyResponse.Observed.class));
        assertThat(onVirtualThread(() -> store.renew(BID, granted.record().term(), Optional.empty(), Continuity.NONE)))
                .isNotNull();
    }

    /**
     * A server restart breaks all pooled connections. The election sends a release only once, so the store itself must
     * retry it on a new connection.
     */
    @Test
    void releaseSucceedsWhenAllPooledConnectionsAreBroken() {
        onVirtualThread(() -> store.claim(BID, Term.NONE, Continuity.NONE));
        int poolSize = coordinationPool
                .getConfiguration()
                .connectionPoolConfiguration()
                .maxSize();
        onVirtualThread(() -> backendPids(coordinationPool, poolSize));
        PostgresServer.execute(
                url, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name ~ 'coordination'");

        onVirtualThread(() -> {
            store.release(BID, EndReason.SHUTDOWN, Optional.empty());
            return true;
        });

        assertThat(onVirtualThread(store::readBack)).isEqualTo(new VerifyResponse.Observed(Optional.empty()));
    }

    @Test
    void circuitBreakerOpensAfterRepeatedQueryFailures() {
        server.crash();
        try {
            await().untilAsserted(() -> assertThatThrownBy(
                            () -> onVirtualThread(() -> queries.snapshot().instances()))
                    .isInstanceOf(DatabaseUnavailableException.class)
                    .hasCauseInstanceOf(CircuitBreakerOpenException.class));
        } finally {
            server.startAgain();
        }

        await().ignoreExceptions()
                .until(() ->
                        onVirtualThread(() -> queries.snapshot().instances()).isEmpty());
    }

    @Test
    void instanceQueryReportsUnresponsiveDatabase() {
        server.pause();

        assertThatThrownBy(() -> onVirtualThread(() -> queries.snapshot().instances()))
                .isInstanceOf(DatabaseUnavailableException.class);
    }

    @Test
    void readBackOpensNewConnectionEachTime() {
        assertThat(onVirtualThread(() -> backendPid(verifyPool)))
                .isNotEqualTo(onVirtualThread(() -> backendPid(verifyPool)));
    }

    private static void assertFails(Callable<?> call) {
        assertThatThrownBy(() -> onVirtualThread(call))
                .isInstanceOf(ElectionConnections.LeadershipStoreException.class);
    }

    private static int backendPid(AgroalDataSource pool) throws SQLException {
        try (var connection = pool.getConnection();
                var rows = connection.createStatement().executeQuery("SELECT pg_backend_pid()")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    /** Opens {@code count} connections at the same time and returns their backend process IDs. */
    private static List<Integer> backendPids(AgroalDataSource pool, int count) throws SQLException {
        if (count == 0) {
            return List.of();
        }
        try (var connection = pool.getConnection()) {
            return Stream.concat(
                            Stream.of(connection.unwrap(PGConnection.class).getBackendPID()),
                            backendPids(pool, count - 1).stream())
                    .toList();
        }
    }

    private static <T> T onVirtualThread(Callable<T> call) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> {
                                try {
                                    return call.call();
                                } catch (Exception e) {
                                    throw new CompletionException(e);
                                }
                            },
                            Thread::startVirtualThread)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
