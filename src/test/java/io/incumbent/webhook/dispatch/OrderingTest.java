package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that signals with the same ordering key are always processed one at a time, in order. */
@Timeout(60)
@NeedsServers
class OrderingTest {

    private static final String INSERT_DELIVERY_SQL = """
            INSERT INTO deliveries (signal, group_name, source, ordering_key, held)
            SELECT '%s', '%s', 'shop', 'k', EXISTS (SELECT FROM deliveries WHERE status <> 'COMPLETED')
            """;

    @AutoClose
    private static QueueDatabase queue;

    private static Worker worker;

    @BeforeAll
    static void startServer() {
        queue = new QueueDatabase();
        worker = queue.worker("a", ALL);
    }

    @BeforeEach
    void clearQueue() {
        queue.execute("TRUNCATE signals, deliveries");
    }

    @Test
    void claimsNextSignalOfKeyOnlyAfterPreviousCompletes() throws SQLException {
        var ids = queue.insertSignals("k", "k", "other", "k");

        var claimed = claim();
        assertThat(ids(claimed)).containsExactly(ids.get(0), ids.get(2));
        assertThat(claim()).isEmpty();
        settle(claimed.getFirst(), new Completed("200"));
        assertThat(ids(claim())).containsExactly(ids.get(1));
    }

    @Test
    void pendingRetryBlocksOnlyItsOwnKey() throws SQLException {
        var ids = queue.insertSignals("k", "k", "other", "other");
        settle(claim().getFirst(), new Failed(Duration.ofMinutes(1), "500"));
        assertThat(claim()).as("both keys are blocked").isEmpty();
        assertThat(worker.maintenance().run().unblocked()).isZero();

        settleInFlightSignal("other", new Completed("200"));

        assertThat(ids(claim())).containsExactly(ids.get(3));
        queue.advanceTime("2 m");
        assertThat(ids(claim())).contains(ids.getFirst()).doesNotContain(ids.get(1));
    }

    @Test
    void deadLetteredSignalUnblocksItsKey() throws SQLException {
        var ids = queue.insertSignals("k", "k");
        settle(claim().getFirst(), new Dead("410", "410"));

        assertThat(ids(claim())).containsExactly(ids.get(1));
    }

    /**
     * One transaction completes the first signal while another inserts the second. Neither sees the other's changes, so
     * the second signal stays blocked until maintenance runs.
     */
    @Test
    void maintenanceUnblocksSignalAfterConcurrentCompletion() throws SQLException {
        queue.insertSignals("k");
        var first = claim().getFirst();
        var lateSignalId = storeSignalWithoutDelivery();
        try (var intakeConnection = beginTransaction()) {
            intakeConnection
                    .createStatement()
                    .execute(INSERT_DELIVERY_SQL.formatted(lateSignalId, LeadershipStoreFixture.GROUP));
            settle(first, new Completed("200"));
            intakeConnection.commit();
        }
        assertThat(queue.queryRow(lateSignalId, "held")).isEqualTo("t");
        assertThat(claim()).isEmpty();

        assertThat(worker.maintenance().run().unblocked()).isEqualTo(1);

        assertThat(ids(claim())).containsExactly(lateSignalId);
    }

    /**
     * The late signal has the lower sequence number but commits last. Delivering it second is acceptable, because the
     * two inserts overlap and senders cannot rely on their order.
     */
    @Test
    void lateCommittedSignalWaitsForInFlightSignal() throws SQLException {
        var lateSignalId = storeSignalWithoutDelivery();
        ClaimedSignal inFlightSignal;
        try (var intakeConnection = beginTransaction()) {
            intakeConnection
                    .createStatement()
                    .execute(INSERT_DELIVERY_SQL.formatted(lateSignalId, LeadershipStoreFixture.GROUP));
            queue.insertSignals("k");
            inFlightSignal = claim().getFirst();
            intakeConnection.commit();
        }
        assertThat(claim()).as("never two in flight").isEmpty();
        settle(inFlightSignal, new Completed("200"));
        assertThat(ids(claim())).containsExactly(lateSignalId);
    }

    @Test
    void manuallyRetriedSignalWaitsForInFlightSignal() throws SQLException {
        var ids = queue.insertSignals("k", "k", "k");
        settle(claim().getFirst(), new Dead("410", "410"));
        assertThat(ids(claim())).containsExactly(ids.get(1));
        queue.retryDeadLetters();
        assertThat(claim()).isEmpty();
        queue.advanceTime("1 h");

        var takenOver = claim();

        assertThat(takenOver).hasSize(1);
        assertThat(takenOver.getFirst().handle()).isEqualTo(new ClaimHandle(ids.get(1), "a", 2));
        settle(takenOver.getFirst(), new Completed("200"));
        assertThat(ids(claim())).as("the retried signal is next").containsExactly(ids.getFirst());
    }

    @Test
    void maintenanceUnblocksOnlyFirstSignalOfEachKey() throws SQLException {
        queue.insertSignals("a", "a", "b", "b", "c");
        queue.execute("UPDATE deliveries SET held = true");

        assertThat(worker.maintenance().run().unblocked()).isEqualTo(3);
        assertThat(claim())
                .extracting(signal -> signal.orderingKey().orElseThrow())
                .containsExactly("a", "b", "c");
    }

    private static List<ClaimedSignal> claim() throws SQLException {
        return worker.claims().claim("a", ClaimRequest.of(10), ClaimLeases.uniform(Duration.ofSeconds(15)))
                        instanceof ClaimResult.Claimed(var claimed, var _, var _)
                ? claimed
                : List.of();
    }

    private static void settle(ClaimedSignal claimed, Outcome outcome) throws SQLException {
        assertThat(worker.claims().settle(Map.of(claimed.handle(), outcome)).settled())
                .hasSize(1);
    }

    private static void settleInFlightSignal(String key, Outcome outcome) throws SQLException {
        var signalId = UUID.fromString(queue.queryValue(
                "SELECT signal FROM deliveries WHERE status = 'PROCESSING' AND ordering_key = '" + key + "'"));
        assertThat(worker.claims()
                        .settle(Map.of(new ClaimHandle(signalId, "a", 1), outcome))
                        .settled())
                .hasSize(1);
    }

    private static List<UUID> ids(List<ClaimedSignal> claimed) {
        return claimed.stream().map(signal -> signal.handle().signal()).toList();
    }

    private static UUID storeSignalWithoutDelivery() {
        var id = queue.insertSignals("k").getFirst();
        queue.execute("DELETE FROM deliveries WHERE signal = '" + id + "'");
        return id;
    }

    private static Connection beginTransaction() throws SQLException {
        var connection = PostgresServer.connect(queue.url);
        connection.setAutoCommit(false);
        return connection;
    }
}
