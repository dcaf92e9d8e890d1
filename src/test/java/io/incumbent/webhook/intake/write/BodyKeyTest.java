package io.incumbent.webhook.intake.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.retention.TestRetention;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests deduplication of signals that have no idempotency key, with a body window. An identical body is a duplicate
 * within the window. After the window has passed, the next copy is stored as a new signal.
 */
@Timeout(60)
@NeedsServers
class BodyKeyTest {

    private static final Map<String, String> WINDOW = Map.of("body-window", "5m");
    private static final Map<String, String> STORE_ON_STANDBY = Map.of("standby-policy", "store", "body-window", "5m");
    private static final String EXPIRE_WINDOW_SQL =
            "UPDATE signals SET received_at = received_at - interval '6 minutes'";

    private static String url;
    private FencedTestLeadership leader;
    private FencedTestLeadership standby;

    @BeforeAll
    static void startServer() {
        url = LeadershipStoreFixture.create().url;
    }

    @BeforeEach
    void setUp() {
        leader = FencedTestLeadership.at(url, "a");
        standby = FencedTestLeadership.at(url, "b");
        leader.clearStore();
        leader.execute("TRUNCATE signals, deliveries");
        leader.acquireLeadership();
    }

    @AfterEach
    void close() {
        leader.close();
        standby.close();
    }

    @Test
    void deduplicatesIdenticalBodyOnlyWithinWindow() throws Exception {
        var fixture = IntakeFixture.of(leader, WINDOW);
        var firstId = assertAccepted(send(fixture, "{\"power\": \"on\"}"));
        assertAccepted(send(fixture, "{\"power\": \"off\"}"));

        assertThat(send(fixture, "{\"power\": \"on\"}")).isEqualTo(new Duplicate(firstId, MatchedBy.BODY));
        leader.execute(EXPIRE_WINDOW_SQL);
        var secondId = assertAccepted(send(fixture, "{\"power\": \"on\"}"));

        assertThat(secondId).isNotEqualTo(firstId);
        assertThat(send(fixture, "{\"power\":\"on\"}")).isEqualTo(new Duplicate(secondId, MatchedBy.BODY));
        assertThat(leader.rows("SELECT count(*) FROM deliveries")).containsExactly("3");
    }

    @Test
    void backwardClockJumpDoesNotDeduplicateIndefinitely() throws Exception {
        var fixture = IntakeFixture.of(leader, WINDOW);
        var first = assertAccepted(send(fixture, "{}"));
        leader.execute("UPDATE signals SET received_at = clock_timestamp() + interval '4 minutes'");
        assertThat(send(fixture, "{}")).isEqualTo(new Duplicate(first, MatchedBy.BODY));

        leader.execute("UPDATE signals SET received_at = clock_timestamp() + interval '1 hour'");
        var second = assertAccepted(send(fixture, "{}"));
        assertThat(send(fixture, "{}")).isEqualTo(new Duplicate(second, MatchedBy.BODY));
    }

    @Test
    void explicitKeyRemainsDuplicateAfterWindow() throws Exception {
        var fixture = IntakeFixture.of(leader, WINDOW);
        var first = assertAccepted(fixture.sendAndWait("k", "{}"));
        leader.execute(EXPIRE_WINDOW_SQL);

        assertThat(fixture.sendAndWait("k", "{}")).isEqualTo(new Duplicate(first, MatchedBy.KEY));
    }

    @Test
    void explicitKeyDoesNotCollideWithIdenticalBodyKey() throws Exception {
        var fixture = IntakeFixture.of(leader, WINDOW);
        var bodyKeyId = assertAccepted(send(fixture, "{}"));
        var key = leader.rows("SELECT key FROM signals").getFirst();

        var explicitKeyId = assertAccepted(fixture.sendAndWait(key, "{}"));

        assertThat(fixture.sendAndWait(key, "{}")).isEqualTo(new Duplicate(explicitKeyId, MatchedBy.KEY));
        assertThat(send(fixture, "{}")).isEqualTo(new Duplicate(bodyKeyId, MatchedBy.BODY));
    }

    /**
     * Two instances, each with two writers, receive the same bodies in opposite order. The inserts must not deadlock.
     */
    @Test
    void storesConcurrentDuplicatesOncePerWindow() {
        var first = IntakeFixture.of(leader, STORE_ON_STANDBY);
        var second = IntakeFixture.of(standby, STORE_ON_STANDBY);
        var stored = new HashSet<UUID>();

        for (int window = 0; window < 15; window++) {
            var responses = new ArrayList<CompletableFuture<IntakeResult>>();
            for (int copy = 0; copy < 40; copy++) {
                for (int body = 0; body < 5; body++) {
                    responses.add(sendAsync(first, "[%d]".formatted(body)));
                    responses.add(sendAsync(second, "[%d]".formatted(4 - body)));
                }
            }
            var acceptedInWindow = acceptedIds(responses);
            assertThat(acceptedInWindow).as("accepted in window %d", window).hasSize(5);
            assertThat(stored.addAll(acceptedInWindow)).isTrue();
            leader.execute(EXPIRE_WINDOW_SQL);
        }
        assertThat(leader.rows("SELECT count(*), count(DISTINCT key) FROM signals"))
                .containsExactly("75 5");
    }

    /** Sends duplicates continuously, so that some arrive just before the window expires and others just after. */
    @Test
    void storesRepeatedBodyOncePerWindow() throws Exception {
        var settings = Map.of("standby-policy", "store", "body-window", "1s");
        var instances = List.of(IntakeFixture.of(leader, settings), IntakeFixture.of(standby, settings));
        int windows = 4;

        while (!leader.rows("SELECT count(*) FROM signals").equals(List.of(String.valueOf(windows)))) {
            var responses = new ArrayList<CompletableFuture<IntakeResult>>();
            for (int copy = 0; copy < 16; copy++) {
                responses.add(sendAsync(instances.get(copy % 2), "{}"));
            }
            acceptedIds(responses);
        }

        assertThat(leader.rows(
                        "SELECT count(*) FROM (SELECT received_at - lag(received_at) OVER (ORDER BY received_at) AS gap"
                                + " FROM signals) AS gaps WHERE gap < interval '1 s'"))
                .containsExactly("0");
    }

    @Test
    void retentionSkipsSignalLockedForDeduplication() throws Exception {
        var fixture = IntakeFixture.of(leader, WINDOW);
        assertAccepted(send(fixture, "{}"));
        backdateCompletedSignal();

        int removed = standby.connections().withConnection(connection -> {
            connection.setAutoCommit(false);
            new BodyKeyUses(standby.identity(), IntakeFixture.config(Map.of()))
                    .findAndLock(connection, List.of(row("{}")));
            int removedWhileLocked = sweep();
            connection.rollback();
            return removedWhileLocked;
        });

        assertThat(removed).isZero();
        assertThat(sweep()).isOne();
    }

    /**
     * Simulates the retention job deleting the most recent signal with a key. An older, undelivered signal with the
     * same key remains.
     */
    @Test
    void retriesLookupAfterConcurrentDelete() throws Exception {
        var fixture = IntakeFixture.of(leader, STORE_ON_STANDBY);
        assertAccepted(send(fixture, "{}"));
        leader.execute(EXPIRE_WINDOW_SQL);
        var latestId = assertAccepted(send(fixture, "{}"));
        leader.execute(EXPIRE_WINDOW_SQL);

        try (var retention = PostgresServer.connect(url);
                var statement = retention.createStatement()) {
            retention.setAutoCommit(false);
            statement.execute("DELETE FROM deliveries WHERE signal = '%s'".formatted(latestId));
            statement.execute("DELETE FROM signals WHERE id = '%s'".formatted(latestId));
            var response = sendAsync(fixture, "{}");
            await().until(() -> !leader.rows("SELECT 1 FROM pg_stat_activity"
                            + " WHERE datname = current_database() AND wait_event_type = 'Lock'")
                    .isEmpty());
            retention.commit();

            assertAccepted(response.get(30, TimeUnit.SECONDS));
        }
        assertThat(leader.rows("SELECT key_use FROM signals ORDER BY key_use")).containsExactly("1", "2");
    }

    private void backdateCompletedSignal() {
        leader.execute(
                "UPDATE signals SET received_at = now() - interval '200 days', id = uuidv7(interval '-200 days')",
                "UPDATE deliveries SET status = 'COMPLETED', finished_at = now() - interval '8 days',"
                        + " signal = (SELECT id FROM signals)");
    }

    private int sweep() throws SQLException {
        try {
            return TestRetention.sweep(leader, IntakeFixture.config(Map.of()));
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
    }

    private static SignalRow row(String body) {
        return new SignalRow(
                UUID.randomUUID(), SignalRequests.parseValid(SignalRequests.parser(WINDOW), SignalRequests.of(body)));
    }

    private static IntakeResult send(IntakeFixture fixture, String body) throws Exception {
        return sendAsync(fixture, body).get(30, TimeUnit.SECONDS);
    }

    private static CompletableFuture<IntakeResult> sendAsync(IntakeFixture fixture, String body) {
        return fixture.submit(SignalRequests.of(body)).toCompletableFuture();
    }

    private static UUID assertAccepted(IntakeResult result) {
        assertThat(result).isInstanceOf(Accepted.class);
        return result instanceof Accepted(var id, var _) ? id : new UUID(0, 0);
    }

    /** Returns the IDs of the accepted signals, and asserts that every other result is a duplicate matched by body. */
    private static Set<UUID> acceptedIds(List<CompletableFuture<IntakeResult>> responses) {
        var accepted = new HashSet<UUID>();
        for (var response : responses) {
            switch (response.orTimeout(30, TimeUnit.SECONDS).join()) {
                case Accepted(var id, var _) -> accepted.add(id);
                case Duplicate(var _, var matchedBy) -> assertThat(matchedBy).isEqualTo(MatchedBy.BODY);
                case IntakeResult other -> throw new AssertionError("neither accepted nor a duplicate: " + other);
            }
        }
        return accepted;
    }
}
