package io.incumbent.webhook.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.TestWriters;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.signal.SignalIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests a signal that arrives while its predecessor with the same ordering key is about to complete. */
@NeedsServers
class CloseSignalsTest {

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    @AutoClose
    private final Connection connection = PostgresServer.connect(queue.url);

    private final QueueDatabase.Worker worker = queue.worker("a", DispatchConfig.Workers.ALL);
    private final SignalIds ids = new SignalIds();

    CloseSignalsTest() throws SQLException {}

    @Test
    void signalIsClaimableIfItsPredecessorCompletesDuringItsCommit() throws SQLException {
        store("exit");
        var exit = claim().getFirst();
        connection.setAutoCommit(false);
        store("entry");
        settle(exit, new Outcome.Completed("200"));
        connection.commit();

        assertThat(claim()).extracting(ClaimedSignal::key).containsExactly("entry");
    }

    @Test
    void signalIsClaimableIfItsPredecessorIsAlsoClaimedDuringItsCommit() throws SQLException {
        store("exit");
        connection.setAutoCommit(false);
        queue.execute("UPDATE deliveries SET due_at = '" + transactionStart() + "'");
        store("entry");
        settle(claim().getFirst(), new Outcome.Completed("200"));
        connection.commit();

        assertThat(claim()).extracting(ClaimedSignal::key).containsExactly("entry");
    }

    @Test
    void signalWaitsAndCountsAsHeldIfItsPredecessorFails() throws SQLException {
        store("exit");
        var exit = claim().getFirst();
        store("entry");
        store("stop");
        assertThat(claim()).isEmpty();
        settle(exit, new Outcome.Failed(Duration.ofHours(1), "500"));
        queue.advanceTime("1 m");

        assertThat(claim()).isEmpty();
        var counts = QueueCounts.read(connection, worker.fenced().identity().group());
        assertThat(counts.held()).isEqualTo(2);
        assertThat(counts.queued()).isZero();
        assertThat(counts.oldestDueSeconds()).isZero();

        worker.maintenance().run();
        assertThat(queue.queryColumn("SELECT held FROM deliveries ORDER BY arrival"))
                .containsExactly("f", "t", "t");
        queue.advanceTime("1 h");
        settle(claim().getFirst(), new Outcome.Completed("200"));
        assertThat(claim()).extracting(ClaimedSignal::key).containsExactly("entry");
    }

    @Test
    void maintenanceDoesNotBlockSignalWhileItsPredecessorIsBeingCompleted() throws SQLException {
        store("exit");
        claim();
        store("entry");
        queue.advanceTime("1 m");
        connection.setAutoCommit(false);
        try (var statement = connection.createStatement()) {
            statement.execute("UPDATE deliveries SET status = 'COMPLETED', finished_at = now() WHERE attempt = 1");
        }
        worker.maintenance().run();
        connection.commit();

        assertThat(claim()).extracting(ClaimedSignal::key).containsExactly("entry");
    }

    private String transactionStart() throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT now()")) {
            row.next();
            return row.getString(1);
        }
    }

    private void store(String key) throws SQLException {
        var parser = SignalRequests.parser(Map.of("ordering-pointer", "/ticker"));
        var signal = SignalRequests.parseValid(parser, IntakeFixture.request(key, "{\"ticker\": \"X\"}"));
        TestWriters.newInsert(worker.fenced(), IntakeFixture.config(Map.of()))
                .store(connection, List.of(new SignalRow(ids.next(), signal)), Optional.empty());
    }

    private List<ClaimedSignal> claim() throws SQLException {
        var result = worker.claims().claim("a", ClaimRequest.of(10), ClaimLeases.uniform(Duration.ofMinutes(10)));
        return result instanceof ClaimResult.Claimed(var signals, var _, var _) ? signals : List.of();
    }

    private void settle(ClaimedSignal signal, Outcome outcome) throws SQLException {
        assertThat(worker.claims().settle(Map.of(signal.handle(), outcome)).settled())
                .hasSize(1);
    }
}
