package io.incumbent.webhook.intake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.FenceHold.Point;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.IntakeResult.Overloaded;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.IntakeResult.Rejected;
import io.incumbent.webhook.intake.IntakeResult.Unavailable;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Injects faults into the intake. Verifies that every accepted signal is stored exactly once, and never under a stale
 * term.
 */
@Timeout(90)
@NeedsServers
@Extended
class IntakeFaultTest {

    private static PostgresServer server;
    private String url = "";
    private FencedTestLeadership leader;
    private FencedTestLeadership standby;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.startDurable();
    }

    @AfterAll
    static void closeServer() {
        server.close();
    }

    @BeforeEach
    void setUp() {
        url = LeadershipStoreFixture.on(server).url;
        leader = FencedTestLeadership.at(url, "a");
        standby = FencedTestLeadership.at(url, "b");
        leader.acquireLeadership();
    }

    @AfterEach
    void close() {
        leader.close();
        standby.close();
    }

    @ParameterizedTest
    @EnumSource(Point.class)
    void stalledLeaderStoresNothingAfterTakeover(Point point) throws Exception {
        // The takeover waits for the fence timeout of the stalled transaction.
        leader.close();
        leader = FencedTestLeadership.at(url, "c", Duration.ofSeconds(3));
        leader.acquireLeadership();
        var pause = leader.holdAt(point);
        var response = IntakeFixture.of(leader, Map.of()).send("k", "{}");
        pause.awaitReached();

        var successor = await().ignoreExceptions().until(standby::acquireLeadership, _ -> true);
        var stored = leader.rows("SELECT id FROM signals");
        pause.release();

        assertThat(response.get(60, TimeUnit.SECONDS))
                .isEqualTo(
                        point == Point.BEFORE_FENCE ? new Rejected(RejectReason.LOST_LEADERSHIP) : new Unavailable());
        assertThat(leader.rows("SELECT id FROM signals")).isEqualTo(stored).isEmpty();
        assertThat(leader.rows("SELECT signal FROM deliveries")).isEmpty();
        assertThat(IntakeFixture.of(standby, Map.of()).sendAndWait("k", "{}"))
                .as("the sender retries against the successor")
                .isInstanceOfSatisfying(
                        Accepted.class, accepted -> assertThat(accepted.term()).contains(successor));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retryAfterLostCommitResponseIsDuplicate(boolean isLeader) throws Exception {
        if (!isLeader) {
            leader.revokeTrust();
        }
        var fixture = IntakeFixture.of(leader, Map.of("standby-policy", "store"));
        leader.loseNextCommitResponse();

        assertThat(fixture.sendAndWait("k", "{}")).isEqualTo(new Unavailable());

        var stored = leader.rows("SELECT id FROM signals");
        assertThat(stored).hasSize(1);
        assertThat(fixture.sendAndWait("k", "{}"))
                .isInstanceOfSatisfying(
                        Duplicate.class,
                        duplicate -> assertThat(stored)
                                .containsExactly(duplicate.id().toString()));
        assertThat(leader.rows("SELECT signal FROM deliveries")).isEqualTo(stored);
    }

    @Test
    void rejectsImmediatelyWhenTooManyRequestsArePending() throws Exception {
        var fixture = IntakeFixture.of(leader, Map.of("max-waiting", "3", "writers", "1"));
        try (var lockHolder = PostgresServer.connect(url)) {
            lockHolder.setAutoCommit(false);
            lockHolder.createStatement().execute("LOCK TABLE signals IN EXCLUSIVE MODE");
            var waiting = IntStream.range(0, 3)
                    .mapToObj(i -> fixture.send("k" + i, "{}"))
                    .toList();

            assertThat(fixture.send("one too many", "{}")).isCompletedWithValue(new Overloaded());
            assertThat(waiting).noneMatch(response -> response.isDone());
            lockHolder.rollback();
            for (var response : waiting) {
                assertThat(response.get(60, TimeUnit.SECONDS)).isInstanceOf(Accepted.class);
            }
        }
        assertThat(fixture.sendAndWait("later", "{}")).isInstanceOf(Accepted.class);
    }

    /**
     * The intake must respond quickly even if the database is blocked, because some providers time out after three
     * seconds and never retry.
     */
    @Test
    void respondsWhileDatabaseIsBlocked() throws Exception {
        try (var lockHolder = PostgresServer.connect(url)) {
            lockHolder.setAutoCommit(false);
            lockHolder.createStatement().execute("LOCK TABLE signals IN EXCLUSIVE MODE");

            assertThat(IntakeFixture.of(leader, Map.of()).sendAndWait("k", "{}"))
                    .isInstanceOf(IntakeResult.Unavailable.class);
        }
    }

    @Test
    void storesTimedOutSignalFromNonRetryingSender() throws Exception {
        var pause = leader.holdAt(Point.BEFORE_FENCE);
        var fixture = IntakeFixture.ofSources(leader, Map.of("default.retries", "false"));
        var first = fixture.send("first", "{}");
        pause.awaitReached();
        assertThat(fixture.sendAndWait("behind it", "{}")).isEqualTo(new Unavailable());
        assertThat(first.join()).isEqualTo(new Unavailable());

        pause.release();

        await().untilAsserted(() ->
                assertThat(leader.rows("SELECT key FROM signals")).containsExactlyInAnyOrder("first", "behind it"));
    }

    /** Shutdown may continue only after the sender has received its response and the callbacks have run. */
    @Test
    void shutdownWaitsForPendingResponses() throws Exception {
        var pause = leader.holdAt(Point.BEFORE_FENCE);
        var fixture = IntakeFixture.of(leader, Map.of());
        var response = fixture.send("k", "{}");
        var pendingAtResponse = response.thenApply(_ -> fixture.pendingRequests());
        pause.awaitReached();
        var shutdownThread = Thread.ofPlatform().start(fixture::stop);
        await().until(shutdownThread::getState, Thread.State.WAITING::equals);
        assertThat(response).isNotDone();

        pause.release();

        assertThat(shutdownThread.join(Duration.ofSeconds(10))).isTrue();
        assertThat(response).isDone();
        assertThat(response.join()).isInstanceOf(Accepted.class);
        assertThat(pendingAtResponse)
                .as("requests blocking shutdown at the time of the response")
                .succeedsWithin(Duration.ofSeconds(60))
                .isEqualTo(1.0);
        // Shutdown waits only for the response. The request releases its slot slightly later, so poll for that.
        await().until(() -> fixture.pendingRequests() == 0);
    }

    @Test
    void commitsSynchronouslyRegardlessOfDatabaseDefault() throws Exception {
        disableSynchronousCommit();
        leader.execute(
                "CREATE TABLE seen (how text)",
                "CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS"
                        + " 'BEGIN INSERT INTO seen VALUES (current_setting(''synchronous_commit''));"
                        + " RETURN NULL; END'",
                "CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON signals INITIALLY DEFERRED"
                        + " FOR EACH ROW EXECUTE FUNCTION see()");
        try (var asyncCommitInstance = FencedTestLeadership.at(url, "c")) {
            var fixture = IntakeFixture.of(asyncCommitInstance, Map.of("standby-policy", "store"));
            fixture.sendAndWait("without leading", "{}");
            asyncCommitInstance.acquireLeadership();
            fixture.sendAndWait("as the leader", "{}");
        }
        assertThat(leader.rows("SELECT how FROM seen")).containsExactly("on", "on");
    }

    @Test
    void fencedAndUnfencedTransactionsUseSameSettings() throws Exception {
        leader.execute("""
                CREATE TABLE seen (how text);
                CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    INSERT INTO seen SELECT string_agg(name || '=' || setting, ' ' ORDER BY name) FROM pg_settings
                     WHERE name LIKE '%\\_timeout' AND source = 'session' OR name = 'transaction_isolation';
                    RETURN NULL; END $$;
                CREATE TRIGGER see AFTER INSERT ON signals FOR EACH ROW EXECUTE FUNCTION see()""");
        var fixture = IntakeFixture.of(leader, Map.of("standby-policy", "store"));
        fixture.sendAndWait("as the leader", "{}");
        leader.revokeTrust();
        fixture.sendAndWait("without leading", "{}");

        assertThat(leader.rows("SELECT DISTINCT how FROM seen"))
                .containsExactly("idle_in_transaction_session_timeout=30000 lock_timeout=30000 statement_timeout=30000"
                        + " transaction_isolation=read committed transaction_timeout=30000");
    }

    @Test
    void oversizedValueDoesNotFailRestOfBatch() throws Exception {
        leader.execute("CREATE INDEX small ON signals (encode(body, 'hex'))");
        var fixture = IntakeFixture.of(leader, Map.of("writers", "1"));
        var randomBytes = new byte[9000];
        new Random(1).nextBytes(randomBytes);
        try (var lockHolder = PostgresServer.connect(url)) {
            lockHolder.setAutoCommit(false);
            lockHolder.createStatement().execute("LOCK TABLE signals IN EXCLUSIVE MODE");
            var first = fixture.send("first", "{}");
            var validResponse = fixture.send("good", "{}");
            var invalidResponse =
                    fixture.send("bad", "{\"x\": \"" + HexFormat.of().formatHex(randomBytes) + "\"}");
            lockHolder.rollback();

            assertThat(invalidResponse.get(60, TimeUnit.SECONDS))
                    .isEqualTo(new InvalidRequest.Malformed(
                            "The database rejected a value in this signal (SQLSTATE 54000)."));
            assertThat(List.of(first.get(60, TimeUnit.SECONDS), validResponse.get(60, TimeUnit.SECONDS)))
                    .hasOnlyElementsOfType(Accepted.class);
        }
    }

    @Test
    void acceptedSignalsSurviveImmediateDatabaseCrash() throws Exception {
        disableSynchronousCommit();
        var accepted = new HashSet<String>();
        try (var asyncCommitInstance = FencedTestLeadership.at(url, "c")) {
            asyncCommitInstance.acquireLeadership();
            var fixture = IntakeFixture.of(asyncCommitInstance, Map.of());
            var responses = IntStream.range(0, 300)
                    .mapToObj(i -> fixture.send("k" + i, "{}"))
                    .toList();
            responses.get(200).get(60, TimeUnit.SECONDS);
            responses.stream()
                    .filter(response -> response.isDone())
                    .forEach(response -> accepted.add(id(response.join())));
            server.crash();
            for (var response : responses) {
                if (response.get(30, TimeUnit.SECONDS) instanceof Accepted result) {
                    accepted.add(result.id().toString());
                }
            }
        } finally {
            server.startAgain();
        }
        assertThat(accepted).hasSizeGreaterThanOrEqualTo(100);
        assertThat(leader.rows("SELECT id FROM signals JOIN deliveries ON signal = id"))
                .containsAll(accepted);
    }

    @Test
    void returnsUnavailableUntilDatabaseRecovers() throws Exception {
        var fixture = IntakeFixture.of(leader, Map.of());
        fixture.sendAndWait("before", "{}");
        server.stop();
        var results = new ArrayList<IntakeResult>();
        try {
            results.add(fixture.sendAndWait("meanwhile", "{}"));
        } finally {
            server.startAgain();
        }
        assertThat(results).isEqualTo(List.of(new Unavailable()));
        await().until(() -> fixture.sendAndWait("meanwhile", "{}") instanceof Accepted);
        assertThat(fixture.sendAndWait("before", "{}")).isInstanceOf(Duplicate.class);
    }

    private void disableSynchronousCommit() {
        leader.execute(
                "DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET synchronous_commit = off', current_database());"
                        + " END $$");
    }

    private static String id(IntakeResult result) {
        return result instanceof Accepted accepted ? accepted.id().toString() : "not accepted: " + result;
    }
}
