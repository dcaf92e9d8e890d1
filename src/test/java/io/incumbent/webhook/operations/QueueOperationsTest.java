package io.incumbent.webhook.operations;

import static io.incumbent.webhook.operations.BulkOperations.BATCH_SIZE;
import static io.incumbent.webhook.operations.QueueClient.COMMAND;
import static io.incumbent.webhook.operations.QueueClient.request;
import static io.incumbent.webhook.operations.QueueClient.withCursor;
import static io.incumbent.webhook.operations.SignalChange.DELETE;
import static io.incumbent.webhook.operations.SignalChange.REPLAY;
import static io.incumbent.webhook.operations.SignalChange.RETRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.operations.QueueOperations.ChangeResult;
import io.incumbent.webhook.operations.QueueOperations.ExpectedState;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.operations.QueueOperations.UnknownOperationException;
import io.incumbent.webhook.query.DeliveryPause;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@NeedsServers
class QueueOperationsTest {

    private static final Optional<String> SHOP = Optional.of("shop");
    private static final Optional<String> ALL_SOURCES = Optional.empty();
    private static final ChangeResult CHANGED = new ChangeResult.Changed();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final QueueDatabase.Worker worker = queue.worker("a", DispatchConfig.Workers.ALL);
    private final QueueClient client = new QueueClient(queue, worker);
    private final QueueOperations operations = client.operations;

    @Test
    void pauseHoldsBackOnlyItsSourceAndUsesNoAttempt() throws SQLException {
        var ids = queue.insertSignals(2);
        queue.execute("UPDATE deliveries SET source = 'other' WHERE signal = '" + ids.get(1) + "'");

        var state = operations.pause(SHOP, COMMAND);

        assertThat(state.pauses()).extracting(DeliveryPause::source).containsExactly(SHOP);
        assertThat(claim(SourceSelection.of(List.of("shop")))).isEmpty();
        assertThat(ids(claim())).containsExactly(ids.get(1));
        operations.resume(SHOP, COMMAND);
        assertThat(claim()).extracting(ClaimedSignal::isFresh).containsExactly(true);
        assertThat(queue.queryColumn("SELECT concat_ws(' ', action, signal_source, ordered_by, reason)"
                        + " FROM leadership_orders ORDER BY id"))
                .containsExactly("queue-pause shop tester bad release", "queue-resume shop tester bad release");
    }

    @Test
    void resumingAllSourcesLeavesThePauseOfOneSource() throws SQLException {
        queue.insertSignals(1);
        operations.pause(SHOP, COMMAND);
        operations.pause(ALL_SOURCES, COMMAND);

        assertThat(operations.resume(SHOP, COMMAND)).isEmpty();
        assertThat(claim()).isEmpty();
        assertThat(operations.resume(ALL_SOURCES, COMMAND).orElseThrow().pauses())
                .extracting(DeliveryPause::source)
                .containsExactly(SHOP);
        assertThat(claim()).isEmpty();
        operations.resume(SHOP, COMMAND);
        assertThat(claim()).hasSize(1);
    }

    @Test
    void replayKeepsTheOrderOfArrivalAheadOfWaitingSignals() throws SQLException {
        var expected = new ArrayList<>(queue.insertSignals("k", "k", "k"));
        queue.completeAll();
        expected.addAll(queue.insertSignals("k"));

        assertThat(client.run(REPLAY, "status=COMPLETED").total()).isEqualTo(3);

        var delivered = deliverAll();
        assertThat(ids(delivered)).isEqualTo(expected);
        assertThat(delivered).extracting(ClaimedSignal::replay).containsExactly(1, 1, 1, 0);
    }

    @Test
    void replayIncludesAnEarlierArrivalWhoseIdIsInTheNextBatch() throws SQLException {
        queue.insertSignals(BATCH_SIZE - 1);
        var ordered = queue.insertSignals("k", "k");
        // Draws a new arrival number, so that the signal with the lower ID has arrived last.
        queue.execute("UPDATE deliveries SET arrival = DEFAULT WHERE signal = '" + ordered.getFirst() + "'");
        queue.completeAll();

        client.run(REPLAY);

        assertThat(queue.queryRow(ordered.getLast(), "status, held")).isEqualTo("QUEUED f");
        assertThat(queue.queryRow(ordered.getFirst(), "status, held")).isEqualTo("QUEUED t");
    }

    @Test
    void bulkRetryKeepsTheOrderOfAKeyAcrossBatches() throws SQLException {
        var ids = queue.insertSignals(2 * BATCH_SIZE + 1);
        queue.execute("UPDATE deliveries SET ordering_key = 'k', status = 'DEAD', finished_at = now()");
        operations.retry(ids.get(2), ExpectedState.ANY, COMMAND);

        assertThat(client.run(RETRY, "status=DEAD").total()).isEqualTo(2 * BATCH_SIZE);

        for (var next : ids.subList(0, 4)) {
            var claimed = claim();
            assertThat(ids(claimed)).containsExactly(next);
            worker.claims().settle(Map.of(claimed.getFirst().handle(), new Outcome.Completed("200")));
        }
    }

    @Test
    void retryOfOneSignalRequiresTheExpectedStateAndIsAudited() throws SQLException {
        var id = queue.insertSignals(1).getFirst();
        queue.completeAll();

        for (var stale : List.of(expected("DEAD", 1), expected("COMPLETED", 0))) {
            assertThat(operations.retry(id, stale, COMMAND)).isEqualTo(new ChangeResult.Left("COMPLETED"));
            assertThat(operations.delete(id, stale, COMMAND)).isEqualTo(new ChangeResult.Left("COMPLETED"));
        }
        assertThat(operations.retry(id, expected("COMPLETED", 1), COMMAND)).isEqualTo(CHANGED);

        assertThat(queue.queryValue("SELECT concat_ws(' ', action, signal_filter, reason) FROM leadership_orders"))
                .isEqualTo("queue-replay id=%s status=COMPLETED bad release".formatted(id));
    }

    @Test
    void confirmationFitsOnlyItsOwnRequestAndExpires() throws SQLException {
        queue.insertSignals(3);
        queue.completeAll();
        var request = request(DELETE, true, "name", "status=COMPLETED");
        var preview = client.finish(request);

        for (var other : List.of(request(REPLAY, true, "name", "status=COMPLETED"), request(DELETE, true, "name"))) {
            assertThatThrownBy(() -> client.confirm(other, preview)).isInstanceOf(UnknownOperationException.class);
        }
        queue.execute("UPDATE signal_operations SET expires_at = now()");
        assertThatThrownBy(() -> client.confirm(request, preview)).isInstanceOf(UnknownOperationException.class);

        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=3");
        assertThat(queue.queryColumn("SELECT id FROM leadership_orders")).isEmpty();
    }

    @Test
    void ignoresSignalsOfOtherGroups() throws SQLException {
        queue.insertSignals(1);
        queue.execute("UPDATE deliveries SET group_name = 'another'");

        assertThat(client.run(DELETE).total()).isZero();
    }

    @Test
    void deleteErasesTheBodyKeepsTheKeyAndUnblocksTheSuccessor() throws SQLException {
        var ids = queue.insertSignals("k", "k");

        assertThat(delete(ids.getFirst())).isEqualTo(CHANGED);
        assertThat(delete(ids.getFirst())).isEqualTo(CHANGED);

        assertThat(queue.queryColumn("SELECT key FROM signals WHERE body = ''"))
                .containsExactly(ids.getFirst().toString());
        assertThat(ids(claim())).containsExactly(ids.getLast());
        assertThat(queue.queryColumn("SELECT signal_filter FROM leadership_orders"))
                .containsExactly("id=" + ids.getFirst() + " status=QUEUED");
    }

    @Test
    void deleteErasesTheCopiesThatResendsHaveLeft() throws SQLException {
        var ids = queue.insertSignals(2);
        queue.execute("""
                INSERT INTO signal_requests (group_name, source, key, body_digest, arrived_at, duplicate_of, body)
                SELECT group_name, source, 'resend ' || id, body_digest, now(), id, body FROM signals
                """);

        delete(ids.getFirst());

        assertThat(queue.queryColumn("SELECT key FROM signal_requests WHERE body IS NOT NULL"))
                .containsExactly("resend " + ids.getLast());
    }

    @Test
    void deleteRefusesADeliveryUntilItsClaimExpires() throws SQLException {
        var id = queue.insertSignals(1).getFirst();
        claim();

        assertThat(delete(id)).isEqualTo(new ChangeResult.Left("PROCESSING"));
        assertThat(delete(UUID.randomUUID())).isEqualTo(new ChangeResult.NotFound());
        queue.advanceTime("2 hours");
        assertThat(delete(id)).isEqualTo(CHANGED);
    }

    @Test
    void selectionContinuesOverSeveralSteps() throws SQLException {
        queue.insertSignals(10_500);
        var request = request(DELETE, true, "name", "status=QUEUED");

        assertThat(operations.step(request).next()).isPresent();
        var preview = client.finish(request);

        assertThat(preview.pending().byStatus()).isEqualTo(Map.of("QUEUED", 10_500L));
        assertThat(preview.preview().orElseThrow().sample())
                .isEqualTo(client.list(1000).subList(0, 10));
    }

    @Test
    void deletesNothingIfMoreSignalsMatchThanAllowed() {
        queue.insertSignals(BATCH_SIZE + 2);
        var limited = new BulkRequest(
                DELETE,
                QueueClient.filter(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                BATCH_SIZE + 1,
                COMMAND,
                "tester");

        assertThatThrownBy(() -> operations.step(limited)).isInstanceOf(TooManySignalsException.class);
        assertThat(queue.statusCounts()).isEqualTo("QUEUED=1002");
    }

    @Test
    void deletionReportsWhyItKeptSignals() throws SQLException {
        queue.insertSignals(4);
        var request = request(DELETE, true, "name", "status=QUEUED");
        var preview = client.finish(request);
        var claimed = ((ClaimResult.Claimed) worker.claims().claim("a", 2, SourceSelection.ALL, Duration.ofHours(1)))
                .signals();
        worker.claims().settle(Map.of(claimed.getFirst().handle(), new Outcome.Completed("200")));
        queue.insertSignals(1);

        var result = client.confirm(request, preview);

        assertThat(result.total()).isEqualTo(2);
        assertThat(result.left().byStatus()).isEqualTo(Map.of("COMPLETED", 1L, "PROCESSING", 1L));
        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=1 DELETED=2 PROCESSING=1 QUEUED=1");
    }

    @Test
    void concurrentAndLateCopiesOfARequestRepeatNothing() throws Exception {
        queue.insertSignals(3);
        queue.completeAll();
        var request = new BulkRequest(
                REPLAY,
                QueueClient.filter(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.of("key"),
                3,
                COMMAND,
                "tester");
        Callable<Batch> first = () -> operations.step(request);

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var copy : threads.invokeAll(Collections.nCopies(4, first))) {
                assertThat(copy.get().total()).isEqualTo(3);
                queue.completeAll();
                operations.step(withCursor(request, false, copy.get().next().orElseThrow()));
            }
        }

        assertThat(first.call())
                .matches(late ->
                        late.count() == 0 && late.total() == 3 && late.next().isEmpty());
        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");
        assertThat(queue.queryColumn("SELECT signal_count FROM leadership_orders"))
                .containsExactly("3");
    }

    @Test
    void concurrentOperationsShareTheSignalsThatBothSelected() throws Exception {
        int signals = 2 * BATCH_SIZE + 1;
        queue.insertSignals(signals);
        queue.completeAll();
        var confirmations = new ArrayList<Callable<Batch>>();
        for (int i = 0; i < 4; i++) {
            var request = request(REPLAY, true, "operator " + i);
            var preview = client.finish(request);
            confirmations.add(() -> client.confirm(request, preview));
        }

        long changed = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(confirmations)) {
                assertThat(result.get().total() + result.get().left().total()).isEqualTo(signals);
                changed += result.get().total();
            }
        }

        assertThat(changed).isEqualTo(signals);
        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");
    }

    private static ExpectedState expected(String status, int attempt) {
        return new ExpectedState(Optional.of(status), Optional.of(attempt));
    }

    private ChangeResult delete(UUID id) throws SQLException {
        return operations.delete(id, ExpectedState.ANY, COMMAND);
    }

    private List<ClaimedSignal> deliverAll() throws SQLException {
        var delivered = new ArrayList<ClaimedSignal>();
        for (var batch = claim(); !batch.isEmpty(); batch = claim()) {
            for (var signal : batch) {
                worker.claims().settle(Map.of(signal.handle(), new Outcome.Completed("200")));
                delivered.add(signal);
            }
        }
        return delivered;
    }

    private List<ClaimedSignal> claim() throws SQLException {
        return claim(SourceSelection.ALL);
    }

    private List<ClaimedSignal> claim(SourceSelection sources) throws SQLException {
        var result = worker.claims()
                .claim("a", ClaimRequest.of(10).withSources(sources), ClaimLeases.uniform(Duration.ofHours(1)));
        return ((ClaimResult.Claimed) result).signals();
    }

    private static List<UUID> ids(List<ClaimedSignal> signals) {
        return signals.stream().map(signal -> signal.handle().signal()).toList();
    }
}
