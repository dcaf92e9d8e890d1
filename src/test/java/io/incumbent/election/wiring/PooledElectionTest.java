package io.incumbent.election.wiring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.EndReason;
import io.incumbent.election.FencedResult;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests fenced work and the leadership store through a real PgBouncer in transaction mode, with named prepared
 * statements disabled.
 */
@Tag("programs")
@Timeout(120)
@NeedsServers
class PooledElectionTest {

    /** Deliberately lower than the number of client connections, so that clients have to share server connections. */
    private static final int SERVER_CONNECTIONS = 8;

    private static ElectionTestBed testBed;
    private static PgBouncer bouncer;

    @BeforeAll
    static void setUp() {
        testBed = ElectionTestBed.withOwnPostgres(TestConfig.QUICK);
        bouncer =
                PgBouncer.start(testBed.postgres(), Map.of("default_pool_size", Integer.toString(SERVER_CONNECTIONS)));
        testBed.connectThrough(PooledElectionTest::pooledUrl);
    }

    @AfterEach
    void resetTestBed() {
        testBed.reset();
    }

    @AfterAll
    static void tearDown() {
        bouncer.close();
        testBed.close();
    }

    @Test
    void concurrentFencedWorkCommitsUnderCurrentTerm() {
        testBed.execute("CREATE TABLE done (term bigint)");
        testBed.start(1, TestConfig.DEFAULT);
        var leader = testBed.awaitLeader();
        var term = leader.term().orElseThrow();
        var results = new ArrayList<CompletableFuture<FencedResult<Integer>>>();
        for (int i = 0; i < 200; i++) {
            results.add(CompletableFuture.supplyAsync(() -> leader.runFenced((connection, currentTerm) -> {
                try (var statement = connection.prepareStatement("INSERT INTO done VALUES (?)")) {
                    statement.setLong(1, currentTerm.number());
                    return statement.executeUpdate();
                }
            })));
        }

        assertThat(results)
                .allSatisfy(work -> assertThat(work.join()).isEqualTo(new FencedResult.Committed<>(1, term)));
        assertThat(LeadershipStoreFixture.rows(testBed.url(), "SELECT term, count(*) FROM done GROUP BY term"))
                .containsExactly(term.number() + " 200");
    }

    /** With these timings, the standby would not bid again for minutes unless it received the notifications. */
    @Test
    void handsOverByPollingWhenLeaseIsInPostgresql() {
        var settings = Map.of(
                "incumbent.election.lease-store", "postgresql",
                "incumbent.election.ttl", "15m",
                "incumbent.election.renew-interval", "5m",
                "incumbent.election.call-timeout", "20s");
        testBed.start(1, settings);
        var leader = testBed.awaitLeader();
        var standby = testBed.start(1, settings).getLast();
        await().until(() -> standby.state().leader().isPresent());

        leader.stop(Duration.ZERO, Optional.of(Duration.ofMinutes(1)));

        assertThat(testBed.awaitLeader()).isSameAs(standby);
        assertThat(testBed.leaseHolder()).as("the lease in Redis").isEmpty();
        assertThat(LeadershipStoreFixture.rows(testBed.url(), "SELECT unnest(notifications) FROM leadership_lease"))
                .anyMatch(message -> message.endsWith(" " + standby.name()));
    }

    @Test
    void stuckWorkBlocksTakeoverUntilFenceTimeout() throws Exception {
        testBed.start(2);
        var leader = testBed.awaitLeader();
        var term = leader.term().orElseThrow();
        var workStarted = new CountDownLatch(1);
        var allowFinish = new CountDownLatch(1);
        var work = CompletableFuture.runAsync(() -> leader.runFenced((connection, currentTerm) -> {
            workStarted.countDown();
            try {
                return allowFinish.await(20, SECONDS);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }));
        workStarted.await();

        leader.stepDown();
        await().until(() -> leader.term().isEmpty());
        var next = testBed.awaitLeader();

        assertThat(next.term().orElseThrow()).isGreaterThan(term);
        allowFinish.countDown();
        await().until(work::isCompletedExceptionally);
    }

    /**
     * The verification query must check whether the server is a replica. A check at connection time is not enough,
     * because PgBouncer reuses server connections.
     */
    @Test
    void verificationFailsThroughPoolerConnectedToReplica() {
        var standby = testBed.postgres().standby();
        var store = LeadershipStoreFixture.on(testBed.postgres());
        store.instance("a").claimOrFail(1);
        try (var standbyBouncer = PgBouncer.start(standby.port(), Map.of())) {
            var viaStandby = LeadershipStoreFixture.at(standbyBouncer.url(store.url) + "?prepareThreshold=0");

            await().ignoreExceptions() // The replica may not have the database yet.
                    .until(
                            () -> viaStandby.instance("a").readBack(),
                            response -> response instanceof VerifyResponse.Failed);
        }
        assertThat(store.instance("a").readBack()).isInstanceOf(VerifyResponse.Observed.class);
    }

    @Test
    void leavesNoSessionStateOnServerConnections() throws SQLException {
        testBed.start(2);
        var leader = testBed.awaitLeader();
        leader.runFenced((connection, term) -> 7);
        try (var application = PostgresServer.connect(pooledUrl(testBed.url()))) {
            application.createStatement().execute("SELECT incumbent_fence(group_name, term) FROM leadership");
        }
        leader.stop();
        testBed.awaitLeader().stop();

        var connections = new ArrayList<Connection>();
        try {
            for (int i = 0; i < SERVER_CONNECTIONS; i++) {
                var connection = PostgresServer.connect(pooledUrl(testBed.url()));
                connections.add(connection);
                connection.setAutoCommit(false); // Pin this server connection, so that the next client gets another.
                assertThat(sessionState(connection)).containsExactly("0", "0", "0", "0", "0", "read committed");
            }
        } finally {
            for (var connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void commitsTermDurablyWhenSynchronousCommitIsOff() throws SQLException {
        PostgresServer.setForUser(testBed.url(), "synchronous_commit = off");
        var store = LeadershipStoreFixture.at(testBed.url());
        store.recordCommitModes();
        var instance = LeadershipStoreFixture.at(pooledUrl(testBed.url())).instance("a");

        instance.renew(1, instance.claimOrFail(1).term());
        instance.release(1, EndReason.SHUTDOWN);

        assertThat(store.recordedCommitModes()).containsExactly("on", "on", "on");
        try (var next = PostgresServer.connect(pooledUrl(testBed.url()));
                var row = next.createStatement().executeQuery("SHOW synchronous_commit")) {
            row.next();
            assertThat(row.getString(1)).as("setting seen by the next client").isEqualTo("off");
        }
    }

    private static List<String> sessionState(Connection connection) throws SQLException {
        var query = """
                SELECT (SELECT count(*) FROM pg_prepared_statements)::text,
                       (SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory')::text,
                       current_setting('lock_timeout'), current_setting('statement_timeout'),
                       current_setting('idle_in_transaction_session_timeout'), current_setting('transaction_isolation')
                """;
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            rows.next();
            var values = new ArrayList<String>();
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                values.add(rows.getString(i));
            }
            return values;
        }
    }

    private static String pooledUrl(String url) {
        return bouncer.url(url) + "?prepareThreshold=0";
    }
}
