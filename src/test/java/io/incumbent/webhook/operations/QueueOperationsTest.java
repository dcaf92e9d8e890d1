package io.incumbent.webhook.operations;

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
import io.incumbent.webhook.operations.QueueOperations.DeleteResult;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.incumbent.webhook.signal.LocalWakeup;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
class QueueOperationsTest {

    private static final TimeRange ALWAYS = new TimeRange(Optional.empty(), Optional.empty());

    private static final QueueCommand COMMAND = new QueueCommand("tester", Optional.of("bad release"));
    private static final Optional<String> SHOP = Optional.of("shop");
    private static final Optional<String> ALL_SOURCES = Optional.empty();
    private static final Optional<String> NAME = Optional.of("the last hour");
    private static final Optional<BatchCursor> START = Optional.empty();
    private static final SignalFilter COMPLETED = withStatus(DeliveryStatus.COMPLETED);

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final QueueDatabase.Worker worker = queue.worker("a", DispatchConfig.Workers.ALL);
    private final QueueOperations operations = new PostgresQueueOperations(
            queue.newConnectionPool(UnaryOperator.identity()), worker.fenced().identity(), new LocalWakeup());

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
    void pauseOfAllSourcesEndsOnlyAsAWhole() throws SQLException {
        queue.insertSignals(1);
        operations.pause(SHOP, COMMAND);
        operations.pause(ALL_SOURCES, COMMAND);

        assertThat(operations.resume(SHOP, COMMAND)).isEmpty();
        assertThat(claim()).isEmpty();
        assertThat(operations.resume(ALL_SOURCES, COMMAND).orElseThrow().pauses())
                .isEmpty();
        assertThat(claim()).hasSize(1);
    }

    @Test
    void replayKeepsTheOrderOfArrivalAheadOfWaitingSignals() throws SQLException {
        var expected = new ArrayList<>(queue.insertSignals("k", "k", "k"));
        completeAll();
        expected.addAll(queue.insertSignals("k"));

        assertThat(operations
                        .replay(COMPLETED, NAME, START, COMMAND)
                        .orElseThrow()
                        .count())
                .isEqualTo(3);

        var delivered = deliverAll();
        assertThat(ids(delivered)).isEqualTo(expected);
        assertThat(delivered).extracting(ClaimedSignal::replay).containsExactly(1, 1, 1, 0);
    }

    @Test
    void replayIncludesAnEarlierArrivalWhoseIdIsOnTheNextPage() throws SQLException {
        queue.insertSignals(SignalScan.PAGE_SIZE - 1);
        var ordered = queue.insertSignals("k", "k");
        // Draws a new arrival number, so that the signal with the lower ID has arrived last.
        queue.execute("UPDATE deliveries SET arrival = DEFAULT WHERE signal = '" + ordered.getFirst() + "'");
        completeAll();

        operations.replay(COMPLETED, NAME, START, COMMAND);

        assertThat(queue.queryRow(ordered.getLast(), "status, held")).isEqualTo("QUEUED f");
        assertThat(queue.queryRow(ordered.getFirst(), "status, held")).isEqualTo("QUEUED t");
    }

    @Test
    void repeatingAnInterruptedReplayQueuesEachSignalOnce() throws SQLException {
        queue.insertSignals(SignalScan.PAGE_SIZE + 5);
        completeAll();
        assertThat(operations
                        .replay(COMPLETED, NAME, START, COMMAND)
                        .orElseThrow()
                        .next())
                .isPresent();
        completeAll();

        // A relative time has moved on in the meantime, past all the signals.
        var later = COMPLETED.withRanges(after(Instant.now().plusSeconds(3600)), ALWAYS);
        var repeated = operations.replay(later, NAME, START, COMMAND).orElseThrow();

        assertThat(repeated.count()).isEqualTo(5);
        assertThat(repeated.continuedFrom()).isPresent();
        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");

        completeAll();
        var afterLostResponse =
                operations.replay(COMPLETED, NAME, START, COMMAND).orElseThrow();
        assertThat(afterLostResponse.count()).isZero();
        assertThat(operations
                        .replay(COMPLETED, NAME, afterLostResponse.next(), COMMAND)
                        .orElseThrow()
                        .next())
                .isEmpty();
        assertThat(queue.queryValue("SELECT signal_count FROM leadership_orders WHERE finished_at IS NOT NULL"))
                .isEqualTo("1005");
        assertThat(operations
                        .replay(COMPLETED, NAME, START, COMMAND)
                        .orElseThrow()
                        .count())
                .as("a replay after a finished one starts over")
                .isEqualTo(SignalScan.PAGE_SIZE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void replayOfAnEmptyRangeQueuesNothing(int secondsTooLate) throws SQLException {
        queue.insertSignals(1);
        completeAll();
        var end = Instant.now();
        var empty = COMPLETED.withRanges(
                new TimeRange(Optional.of(end.plusSeconds(secondsTooLate)), Optional.of(end)), ALWAYS);

        assertThat(operations.replay(empty, NAME, START, COMMAND).orElseThrow().count())
                .isZero();
    }

    @Test
    void appliesEachFilterAndRejectsAForeignCursor() throws SQLException {
        var ids = queue.insertSignals(3);
        completeAll();
        var time = Optional.of(Instant.parse("2020-01-01T00:00:00Z"));
        queue.execute(
                "UPDATE signals SET received_at = '2019-01-01Z' WHERE id = '" + ids.get(0) + "'",
                "UPDATE deliveries SET source = 'other', detail = '202' WHERE signal = '" + ids.get(1) + "'");
        var status = DeliveryStatus.COMPLETED;
        Optional<Instant> anyTime = Optional.empty();

        assertThat(count(new SignalFilter(status, SHOP, Optional.empty(), Optional.empty(), ALWAYS, ALWAYS)))
                .isEqualTo(2);
        assertThat(count(new SignalFilter(status, ALL_SOURCES, Optional.of("202"), Optional.empty(), ALWAYS, ALWAYS)))
                .isOne();
        assertThat(count(new SignalFilter(
                        status, ALL_SOURCES, Optional.empty(), Optional.empty(), new TimeRange(time, anyTime), ALWAYS)))
                .isEqualTo(2);
        assertThat(count(new SignalFilter(
                        status, ALL_SOURCES, Optional.empty(), Optional.empty(), new TimeRange(anyTime, time), ALWAYS)))
                .isOne();
        assertThat(count(withStatus(DeliveryStatus.DEAD))).isZero();
        var foreign = Optional.of(new BatchCursor(99, SignalScan.START));
        assertThat(operations.replay(COMPLETED, NAME, foreign, COMMAND)).isEmpty();
        assertThat(operations.delete(COMPLETED, 3, foreign, COMMAND)).isEmpty();
        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=3");
    }

    @Test
    void deleteErasesTheBodyKeepsTheKeyAndUnblocksTheSuccessor() throws SQLException {
        var ids = queue.insertSignals("k", "k");

        assertThat(operations.delete(ids.getFirst(), COMMAND)).isEqualTo(DeleteResult.DELETED);
        assertThat(operations.delete(ids.getFirst(), COMMAND)).isEqualTo(DeleteResult.DELETED);

        assertThat(queue.queryColumn("SELECT key FROM signals WHERE body = ''"))
                .containsExactly(ids.getFirst().toString());
        assertThat(ids(claim())).containsExactly(ids.getLast());
        assertThat(queue.queryColumn("SELECT signal_filter FROM leadership_orders"))
                .containsExactly("id=" + ids.getFirst());
    }

    @Test
    void deleteErasesTheCopiesThatResendsHaveLeft() throws SQLException {
        var ids = queue.insertSignals(2);
        queue.execute("""
                INSERT INTO signal_requests (group_name, source, key, body_digest, arrived_at, duplicate_of, body)
                SELECT group_name, source, 'resend ' || id, body_digest, now(), id, body FROM signals
                """);

        operations.delete(ids.getFirst(), COMMAND);

        assertThat(queue.queryColumn("SELECT key FROM signal_requests WHERE body IS NOT NULL"))
                .containsExactly("resend " + ids.getLast());
    }

    @Test
    void deleteRefusesADeliveryUntilItsClaimExpires() throws SQLException {
        var id = queue.insertSignals(1).getFirst();
        claim();

        assertThat(operations.delete(id, COMMAND)).isEqualTo(DeleteResult.IN_PROGRESS);
        assertThat(operations.delete(UUID.randomUUID(), COMMAND)).isEqualTo(DeleteResult.NOT_FOUND);
        queue.advanceTime("2 hours");
        assertThat(operations.delete(id, COMMAND)).isEqualTo(DeleteResult.DELETED);
    }

    /** The larger count makes the first scan end without a match. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20_000})
    void bulkDeleteFindsEveryMatchBehindOtherSignals(int others) throws SQLException {
        queue.insertSignals(others);
        completeAll();
        queue.insertSignals(2_500);

        int deleted = 0;
        var cursor = START;
        do {
            var batch = operations
                    .delete(withStatus(DeliveryStatus.QUEUED), 2_500, cursor, COMMAND)
                    .orElseThrow();
            deleted += batch.count();
            cursor = batch.next();
        } while (cursor.isPresent());

        assertThat(deleted).isEqualTo(2_500);
        assertThat(queue.queryValue("SELECT count(*) FROM signals WHERE body <> ''"))
                .isEqualTo(String.valueOf(others));
    }

    @ParameterizedTest
    @CsvSource({"500, 0", "'', 2"})
    void exactErrorDeletesOnlyItsOwnGroup(String error, int expected) throws SQLException {
        var ids = queue.insertSignals(3);
        queue.execute(
                "UPDATE deliveries SET status = 'DEAD', finished_at = now()",
                "UPDATE deliveries SET detail = '500' WHERE signal = '" + ids.get(0) + "'",
                "UPDATE deliveries SET detail = '422: amount exceeds 5000' WHERE signal = '" + ids.get(1) + "'");
        var filter = new SignalFilter(DeliveryStatus.DEAD, SHOP, Optional.empty(), Optional.of(error), ALWAYS, ALWAYS);

        operations.delete(filter, Long.MAX_VALUE, START, COMMAND);

        assertThat(queue.queryColumn("SELECT id FROM signals WHERE body = ''"))
                .containsExactly(ids.get(expected).toString());
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "DEAD"})
    void deletionKeepsSignalThatFailsAfterTheCount(DeliveryStatus status) throws SQLException {
        queue.insertSignals(2);
        var claimed = claim();
        Outcome outcome = status == DeliveryStatus.DEAD
                ? new Outcome.Dead("410", "410")
                : new Outcome.Failed(Duration.ofHours(1), "500");
        worker.claims().settle(Map.of(claimed.getLast().handle(), outcome));
        var counted = operations.count(withStatus(status), START);
        worker.claims().settle(Map.of(claimed.getFirst().handle(), outcome));

        assertThatThrownBy(() -> operations.delete(withStatus(status), counted.count(), START, COMMAND))
                .isInstanceOf(TooManySignalsException.class);
        var unchanged = withStatus(status).withRanges(ALWAYS, ALWAYS.endingBy(counted.changedBefore()));
        operations.delete(unchanged, counted.count(), START, COMMAND);

        assertThat(queue.queryColumn("SELECT id FROM signals WHERE body = ''"))
                .containsExactly(ids(claimed).getLast().toString());
    }

    @Test
    void replayByCompletionIncludesOldBacklogAndKeepsItsRangeWhenContinued() throws SQLException {
        var early = queue.insertSignals(SignalScan.PAGE_SIZE + 2).getLast();
        completeAll();
        queue.execute(
                "UPDATE signals SET received_at = '2019-01-01Z'",
                "UPDATE deliveries SET finished_at = '2019-01-02Z' WHERE signal = '" + early + "'");
        var waiting = queue.insertSignals(1).getFirst();

        operations.replay(
                COMPLETED.withRanges(ALWAYS, after(Instant.parse("2020-01-01T00:00:00Z"))), NAME, START, COMMAND);
        queue.execute("UPDATE deliveries SET status = 'COMPLETED', finished_at = now() WHERE status = 'QUEUED'");
        operations.replay(COMPLETED.withRanges(ALWAYS, after(Instant.now())), NAME, START, COMMAND);

        assertThat(queue.queryColumn("SELECT signal FROM deliveries WHERE replay <> 1"))
                .containsExactlyInAnyOrder(early.toString(), waiting.toString());
    }

    @Test
    void concurrentAndLateCopiesOfARequestRepeatNothing() throws Exception {
        queue.insertSignals(3);
        completeAll();
        var command = new QueueCommand("tester", Optional.empty(), Optional.of("key"));
        Callable<Batch> first =
                () -> operations.replay(COMPLETED, NAME, START, command).orElseThrow();

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var copy : threads.invokeAll(Collections.nCopies(4, first))) {
                assertThat(copy.get().total()).isEqualTo(3);
                completeAll();
                operations.replay(COMPLETED, NAME, copy.get().next(), command);
            }
        }

        assertThat(first.call()).isEqualTo(Batch.alreadyFinished(3));
        assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries")).containsExactly("1");
        assertThat(queue.queryColumn("SELECT signal_count FROM leadership_orders"))
                .containsExactly("3");
    }

    private static TimeRange after(Instant start) {
        return new TimeRange(Optional.of(start), Optional.empty());
    }

    private static SignalFilter withStatus(DeliveryStatus status) {
        return new SignalFilter(status, Optional.empty(), Optional.empty(), Optional.empty(), ALWAYS, ALWAYS);
    }

    private int count(SignalFilter filter) throws SQLException {
        return operations.count(filter, START).count();
    }

    private void completeAll() {
        queue.execute("UPDATE deliveries SET status = 'COMPLETED', held = false, attempt = 1, finished_at = now()");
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
