package io.incumbent.webhook.operations;

import static io.incumbent.webhook.operations.BulkOperations.BATCH_SIZE;
import static io.incumbent.webhook.operations.QueueClient.COMMAND;
import static io.incumbent.webhook.operations.QueueClient.request;
import static io.incumbent.webhook.operations.SignalChange.DELETE;
import static io.incumbent.webhook.operations.SignalChange.REPLAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.operations.QueueOperations.OverlappingReplayException;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.operations.QueueOperations.UnknownOperationException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bulk commands that are repeated after an interruption. */
@NeedsServers
class ContinuedOperationsTest {

    private record Caller(String address, String token) {}

    private static final String AFTER_ALL_SIGNALS = "receivedAfter=2999-01-01T00:00:00Z";
    private static final Caller CALLER = new Caller("10.0.0.1", "first");
    private static final Caller COLLEAGUE = new Caller("10.0.0.2", "second");

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final QueueClient client = new QueueClient(queue, queue.worker("a", DispatchConfig.Workers.ALL));
    private final QueueOperations operations = client.operations;

    @Test
    void callerWithoutACursorAdvancesItsOwnOperation() throws SQLException {
        queue.insertSignals(BATCH_SIZE + 5);
        queue.completeAll();
        var first = request(REPLAY, false, "the last hour");
        assertThat(operations.step(first).pending().total()).isEqualTo(5);
        queue.completeAll();

        var repeated = operations.step(request(REPLAY, false, "the last hour", AFTER_ALL_SIGNALS));

        assertThat(repeated)
                .matches(batch -> batch.count() == 5 && batch.continuedFrom().isPresent());
        queue.completeAll();
        assertThat(client.finish(first).total()).as("after a lost response").isEqualTo(BATCH_SIZE + 5);
        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");
        assertThat(queue.queryValue("SELECT concat_ws(' ', action, signal_count, reason) FROM leadership_orders"
                        + " WHERE finished_at IS NOT NULL"))
                .isEqualTo("queue-replay 1005 bad release");
        assertThat(operations.step(first).count())
                .as("a replay after a finished one starts over")
                .isEqualTo(BATCH_SIZE);
    }

    @ParameterizedTest
    @CsvSource({"REPLAY, 4", "RETRY, 5", "DELETE, 5"})
    void continuationHasItsOwnPreviewResultAndAuditRecord(SignalChange change, int expected) throws SQLException {
        var ids = queue.insertSignals(BATCH_SIZE + 5);
        var deadLetter = "UPDATE deliveries SET status = 'DEAD', attempt = 1, finished_at = now() WHERE ";
        queue.execute(deadLetter + "true");
        operations.step(request(change, false, "the last hour", "status=DEAD"));
        // Meanwhile, one of the remaining signals is retried, the relative time passes them all, and a new one fails.
        queue.execute(
                "UPDATE deliveries SET status = 'QUEUED', finished_at = NULL WHERE signal = '" + ids.getLast() + "'");
        var later = "receivedAfter=" + Instant.now();
        queue.execute(deadLetter + "signal = '" + queue.insertSignals(1).getFirst() + "'");
        var request = request(change, true, "the last hour", "status=DEAD", later);

        var preview = client.finish(request);
        var result = client.confirm(request, preview);

        assertThat(preview.continuedFrom()).isPresent();
        assertThat(List.of(preview.pending().total(), result.total())).containsOnly((long) expected);
        assertThat(List.of(preview.left().byStatus(), result.left().byStatus())).containsOnly(Map.of("QUEUED", 1L));
        assertThat(queue.queryColumn("SELECT signal_count FROM leadership_orders ORDER BY id"))
                .containsExactly("1000", String.valueOf(expected));
        assertThat(client.finish(request).continuedFrom()).isEmpty();
    }

    @Test
    void commandThatIsRepeatedAfterALostLastResponseReplaysNothing() throws SQLException {
        queue.insertSignals(3);
        queue.completeAll();

        for (var key : List.of("first", "second")) {
            operations.step(withKey(request(REPLAY, false, "name"), key));
            queue.completeAll();
        }

        assertThat(client.finish(withKey(request(REPLAY, false, "name"), "third"))
                        .total())
                .isZero();
        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");
        assertThat(client.finish(withKey(request(REPLAY, false, "name"), "new")).total())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.9"})
    void callerWhoseReplayWasFinishedByAnotherCanStillRepeatItsCommand(String newAddress) throws SQLException {
        queue.insertSignals(BATCH_SIZE + 5);
        queue.completeAll();
        var replay = request(REPLAY, false, "name");
        operations.step(withKey(replay, "interrupted"));

        assertThat(client.finish(withKey(replay, "taken over", COLLEAGUE)).total())
                .isEqualTo(5);
        queue.completeAll();

        var dryRun = request(REPLAY, true, "name");
        assertThat(client.finish(withKey(dryRun, "new", COLLEAGUE)).continuedFrom())
                .isEmpty();
        var repeated = client.finish(withKey(replay, "repeated", new Caller(newAddress, CALLER.token())));
        assertThat(repeated.total()).isZero();
        assertThat(repeated.left().byStatus()).isEqualTo(Map.of("COMPLETED", 5L));
        assertThat(client.finish(withKey(dryRun, "next")).pending().total()).isEqualTo(BATCH_SIZE + 5);
    }

    @Test
    void idempotencyKeyFitsOnlyItsOwnFilter() throws SQLException {
        operations.step(withKey(request(REPLAY, false, "name", "key=a"), "same"));

        assertThatThrownBy(() -> operations.step(withKey(request(REPLAY, false, "name", "key=b"), "same")))
                .isInstanceOf(UnknownOperationException.class);
    }

    @Test
    void callersWhoShareATokenCanEachRepeatTheirCommandOnce() throws SQLException {
        queue.insertSignals(2 * BATCH_SIZE + 5);
        queue.completeAll();
        var replay = request(REPLAY, false, "name");
        var second = new Caller("10.0.0.2", CALLER.token());
        operations.step(withKey(replay, "first"));
        operations.step(withKey(replay, "second", second));
        client.finish(withKey(replay, "third", new Caller("10.0.0.3", CALLER.token())));
        queue.completeAll();

        assertThat(client.finish(withKey(replay, "first again")).total()).isZero();
        assertThat(client.finish(withKey(replay, "second again", second)).total())
                .isZero();
        assertThat(client.finish(withKey(replay, "new")).total()).isEqualTo(2 * BATCH_SIZE + 5);
    }

    @Test
    void continuationThatWasInterruptedWhileSelectingDoesNotStartOver() throws SQLException {
        queue.insertSignals(BATCH_SIZE + 10_001);
        queue.completeAll();
        var replay = request(REPLAY, false, "name");
        operations.step(withKey(replay, "interrupted"));
        operations.step(withKey(replay, "interrupted"));
        assertThat(operations.step(withKey(replay, "selecting", COLLEAGUE)).total())
                .isZero();

        assertThat(client.finish(withKey(replay, "finishing")).total()).isEqualTo(10_001);
        queue.completeAll();

        var repeated = client.finish(withKey(replay, "repeated", COLLEAGUE));
        assertThat(List.of(repeated.total(), repeated.left().total())).containsExactly(0L, 10_001L);
        for (var caller : List.of(CALLER, COLLEAGUE)) {
            var next = withKey(request(REPLAY, true, "name"), caller.token(), caller);
            assertThat(operations.step(next).continuedFrom()).isEmpty();
        }
    }

    @Test
    void replayThatWasInterruptedWhileSelectingStartsOverUnlessAColleagueHasRunIt() throws SQLException {
        queue.insertSignals(10_001);
        queue.completeAll();
        var replay = request(REPLAY, false, "name");
        assertThat(operations.step(withKey(replay, "selecting")).total()).isZero();
        var dryRun = withKey(request(REPLAY, true, "name"), "dry run");
        assertThat(client.finish(dryRun).pending().total()).isEqualTo(10_001);

        assertThat(client.finish(withKey(replay, "whole", COLLEAGUE)).total()).isEqualTo(10_001);
        queue.completeAll();

        assertThat(client.finish(withKey(replay, "repeated")).total()).isZero();
        assertThat(operations.step(withKey(replay, "new")).continuedFrom()).isEmpty();
    }

    @Test
    void interruptedSelectionIsRememberedIfAColleagueConfirmsAnEarlierPreview() throws SQLException {
        queue.insertSignals(10_001);
        queue.completeAll();
        var dryRun = withKey(request(REPLAY, true, "name"), "preview", COLLEAGUE);
        var preview = client.finish(dryRun);
        operations.step(withKey(request(REPLAY, false, "name"), "selecting"));
        client.confirm(dryRun, preview);
        queue.completeAll();

        assertThat(client.finish(withKey(request(REPLAY, false, "name"), "repeated"))
                        .total())
                .isZero();
    }

    @Test
    void continuationOfAnOlderReplayDoesNotReplaceAnInterruptedSelection() throws SQLException {
        queue.insertSignals(10_001);
        queue.completeAll();
        var replay = request(REPLAY, false, "name");
        var interrupted = withKey(replay, "older", COLLEAGUE);
        operations.step(interrupted);
        operations.step(interrupted);
        client.finish(withKey(replay, "finishes the older one"));
        queue.completeAll();
        operations.step(withKey(replay, "selecting"));
        assertThat(client.finish(withKey(replay, "older again", COLLEAGUE)).total())
                .isZero();

        assertThat(client.finish(withKey(replay, "repeated")).total()).isEqualTo(10_001);
    }

    @Test
    void anyoneContinuesTwoReplaysThatSelectedAtTheSameTime() throws SQLException {
        queue.insertSignals(10_001);
        queue.completeAll();
        var replay = request(REPLAY, false, "name");
        for (int step = 0; step < 2; step++) {
            operations.step(withKey(replay, "first"));
            operations.step(withKey(replay, "second", COLLEAGUE));
        }
        queue.completeAll();

        client.finish(withKey(replay, "third", new Caller("10.0.0.3", "third")));

        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");
    }

    @Test
    void concurrentCommandsWithTheSameNameReplayEachSignalOnce() throws Exception {
        queue.insertSignals(10_001);
        queue.completeAll();
        var commands = new ArrayList<Callable<Batch>>();
        for (var token : List.of("first", "second", "third", "fourth")) {
            var request = withKey(request(REPLAY, false, "name"), token, new Caller("10.0.0.1", token));
            operations.step(request);
            commands.add(() -> client.finish(request));
        }

        long changed = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(commands)) {
                changed += result.get().total();
            }
        }

        assertThat(changed).isEqualTo(10_001);
    }

    @Test
    void reportsTheSignalsThatTheInterruptedReplayHadLeft() throws SQLException {
        var ids = queue.insertSignals(BATCH_SIZE + 5);
        queue.completeAll();
        queue.execute("UPDATE deliveries SET status = 'DELETED' WHERE signal = '" + ids.getFirst() + "'");
        operations.step(withKey(request(REPLAY, false, "name"), "interrupted"));

        var result = client.finish(withKey(request(REPLAY, false, "name"), "repeated"));

        assertThat(result.total()).isEqualTo(4);
        assertThat(result.left().byStatus()).isEqualTo(Map.of("DELETED", 1L));
    }

    @Test
    void limitAppliesToACallerWhoContinuesItsOwnOperation() throws SQLException {
        queue.insertSignals(BATCH_SIZE + 5);
        var first = request(DELETE, false, "name");
        operations.step(first);
        var limited = new BulkRequest(
                DELETE, first.filter(), false, first.cursor(), first.name(), Optional.empty(), 4, COMMAND, "tester");

        assertThatThrownBy(() -> operations.step(limited)).isInstanceOf(TooManySignalsException.class);
        assertThat(queue.statusCounts()).isEqualTo("DELETED=1000 QUEUED=5");
    }

    @ParameterizedTest
    @CsvSource({"ANY, COMPLETED", "COMPLETED, ANY"})
    void rejectsReplayThatDiffersFromAnUnfinishedOneOnlyInItsStatus(String first, String second) throws SQLException {
        queue.insertSignals(BATCH_SIZE + 5);
        queue.completeAll();
        operations.step(withKey(request(REPLAY, false, "name", "status=" + first), "interrupted"));
        queue.completeAll();

        assertThatThrownBy(() -> operations.step(request(REPLAY, false, "name", "status=" + second)))
                .isInstanceOf(OverlappingReplayException.class)
                .hasMessageContaining("but the status " + first);
        assertThat(client.finish(request(REPLAY, false, "name", "status=" + first))
                        .total())
                .isEqualTo(5);
    }

    @Test
    void nameDoesNotContinueAnOperationThatSelectedOtherSignals() throws SQLException {
        var ids = queue.insertSignals(BATCH_SIZE + 5);
        queue.completeAll();
        operations.step(withKey(request(REPLAY, false, "name"), "interrupted"));

        var other = operations.step(request(REPLAY, false, "name", "key=" + ids.getLast()));

        assertThat(other)
                .matches(batch -> batch.total() == 1 && batch.continuedFrom().isEmpty());
    }

    @Test
    void reportsTheRemainingSignalsThatRetentionHasRemoved() throws SQLException {
        queue.insertSignals(BATCH_SIZE + 5);
        queue.completeAll();
        operations.step(withKey(request(REPLAY, false, "name"), "interrupted"));
        queue.execute("DELETE FROM deliveries WHERE status = 'COMPLETED'");

        var result = client.finish(withKey(request(REPLAY, false, "name"), "repeated"));

        assertThat(result.left().byStatus()).isEqualTo(Map.of("DELETED", 5L));
    }

    @Test
    void continuedDeletionCountsEachSignalOnce() throws SQLException {
        var ids = queue.insertSignals(BATCH_SIZE + 5);
        operations.step(withKey(request(DELETE, false, "name"), "interrupted"));
        queue.execute("DELETE FROM deliveries WHERE status = 'DELETED'");
        queue.execute("UPDATE deliveries SET status = 'PROCESSING' WHERE signal = '" + ids.getLast() + "'");

        var result = client.finish(withKey(request(DELETE, false, "name"), "repeated"));

        assertThat(result.total()).isEqualTo(4);
        assertThat(result.left().byStatus()).isEqualTo(Map.of("PROCESSING", 1L));
    }

    @Test
    void resentFirstRequestStillNamesThePredecessor() throws SQLException {
        queue.insertSignals(3);
        queue.completeAll();
        var interrupted = operations.step(withKey(request(REPLAY, false, "name"), "interrupted"));
        var repeated = withKey(request(REPLAY, false, "name"), "repeated");
        operations.step(repeated);

        assertThat(operations.step(repeated).continuedFrom()).contains(interrupted.startedAt());
    }

    private static BulkRequest withKey(BulkRequest request, String key) {
        return withKey(request, key, CALLER);
    }

    private static BulkRequest withKey(BulkRequest request, String key, Caller caller) {
        return new BulkRequest(
                request.change(),
                request.filter(),
                request.dryRun(),
                request.cursor(),
                request.name(),
                Optional.of(key),
                request.maxCount(),
                new QueueCommand(caller.toString(), COMMAND.reason()),
                caller.token());
    }
}
