package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ManualRetry.BulkResult;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Retryable;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Selection;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that a manual retry requeues exactly the signals that the operator selects. */
@Timeout(60)
@NeedsServers
class ManualRetryTest {

    private static final Selection ALL_FAILED = Selections.all(Retryable.FAILED);
    private static final Optional<Instant> SECOND_SIGNAL_TIME = Optional.of(Instant.parse("2026-01-02T00:00:02Z"));
    private static final Optional<String> ANY_TEXT = Optional.empty();
    private static final Optional<Instant> ANY_TIME = Optional.empty();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private Worker worker;
    private ManualRetry manualRetry;
    private List<UUID> ids;

    /**
     * Creates one dead letter and three failed signals that are due in ten hours. Each failed signal has a different
     * source, error and timestamp, so that every filter can be tested.
     */
    @BeforeEach
    void insertSignals() throws SQLException {
        worker = queue.worker("a", ALL);
        manualRetry = queue.manualRetry(worker);
        ids = queue.insertSignals(4);
        var claimed = claim();
        for (int i = 0; i < 3; i++) {
            settle(claimed.get(i), new Failed(Duration.ofHours(10), "50" + i + ": 100% of_it"));
            queue.execute("UPDATE deliveries SET claimed_at = '2026-01-02T00:00:0%d+00', source = 'shop%d'"
                            .formatted(i + 1, i)
                    + " WHERE signal = '%s'".formatted(ids.get(i)));
            queue.execute("UPDATE signals SET received_at = '2026-01-02T00:00:0%d+00' WHERE id = '%s'"
                    .formatted(i + 1, ids.get(i)));
        }
        settle(claimed.get(3), new Dead("410", "501: 100% of_it"));
    }

    @Test
    void requeuesAllFailedSignals() throws SQLException {
        assertThat(claim()).isEmpty();

        assertThat(manualRetry.retry(ALL_FAILED, 1000, "test")).isEqualTo(new BulkResult(3, false));

        assertThat(claim())
                .extracting(ClaimedSignal::handle)
                .extracting(ClaimHandle::signal)
                .containsExactlyElementsOf(ids.subList(0, 3));
    }

    @Test
    void selectsDeadAndFailedSignalsSeparately() throws SQLException {
        assertThat(manualRetry.retry(Selections.all(Retryable.DEAD), 1000, "test"))
                .isEqualTo(new BulkResult(1, false));

        assertThat(dueSignalIds()).containsExactly(ids.get(3));
    }

    @Test
    void retriesOldestSignalsUpToLimit() throws SQLException {
        assertThat(manualRetry.retry(ALL_FAILED, 2, "test")).isEqualTo(new BulkResult(2, true));

        assertThat(dueSignalIds()).containsExactly(ids.get(0), ids.get(1));
    }

    @Test
    void appliesEachFilter() throws SQLException {
        assertSelects(Selections.ofSource(Retryable.FAILED, "shop1"), 1);
        assertSelects(selection(Optional.of("501:"), ANY_TIME, ANY_TIME, ANY_TIME), 1);
        assertSelects(selection(Optional.of("100% of_it"), ANY_TIME, ANY_TIME, ANY_TIME), 0, 1, 2);
        assertSelects(selection(Optional.of("100%of_it"), ANY_TIME, ANY_TIME, ANY_TIME));
        assertSelects(selection(Optional.of("50_"), ANY_TIME, ANY_TIME, ANY_TIME));
        assertSelects(selection(ANY_TEXT, SECOND_SIGNAL_TIME, ANY_TIME, ANY_TIME), 1, 2);
        assertSelects(selection(ANY_TEXT, ANY_TIME, SECOND_SIGNAL_TIME, ANY_TIME), 0);
        assertSelects(selection(ANY_TEXT, ANY_TIME, ANY_TIME, SECOND_SIGNAL_TIME), 0);
        assertSelects(selection(Optional.of("502"), ANY_TIME, SECOND_SIGNAL_TIME, ANY_TIME));
    }

    @Test
    void attemptTimeFilterExcludesSignalsThatFailAgain() throws SQLException {
        var start = Optional.of(Instant.parse(queue.queryValue(
                "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')")));
        var selection = selection(ANY_TEXT, ANY_TIME, ANY_TIME, start);
        assertThat(manualRetry.retry(selection, 2, "test")).isEqualTo(new BulkResult(2, true));
        for (var retried : claim()) {
            settle(retried, new Failed(Duration.ofHours(10), "503"));
        }

        assertThat(manualRetry.retry(selection, 2, "test")).isEqualTo(new BulkResult(1, false));
        assertThat(manualRetry.retry(ALL_FAILED, 1000, "test")).isEqualTo(new BulkResult(2, false));
    }

    @Test
    void selectsExactErrorEvenIfTheLastClaimWasGivenBack() throws SQLException {
        queue.execute(
                "UPDATE deliveries SET detail = '422: amount exceeds 5000', claimed_at = NULL",
                "UPDATE deliveries SET detail = '500' WHERE signal = '" + ids.getFirst() + "'");

        assertSelects(
                new Selection(
                        Retryable.FAILED,
                        ANY_TEXT,
                        ANY_TEXT,
                        Optional.of("500"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(Instant.now())),
                0);
    }

    @Test
    void ignoresSignalsOfOtherGroups() throws SQLException {
        queue.execute("UPDATE deliveries SET group_name = 'another'");

        assertThat(manualRetry.retry(ALL_FAILED, 1000, "test")).isEqualTo(new BulkResult(0, false));
        assertThat(dueSignalIds()).isEmpty();
    }

    @Test
    void bulkRetryPreservesOrderWithinOrderingKey() throws SQLException {
        queue.execute("TRUNCATE signals, deliveries");
        var allIds = queue.insertSignals(20_000);
        queue.execute("UPDATE deliveries SET ordering_key = 'k', status = 'DEAD', finished_at = now()");

        manualRetry.retry(allIds.get(0), "test");
        manualRetry.retry(allIds.get(2), "test");
        while (manualRetry.retry(Selections.all(Retryable.DEAD), 8_000, "test").more()) {
            assertThat(queue.queryColumn("SELECT signal FROM deliveries WHERE status = 'QUEUED' AND NOT held"))
                    .containsExactly(allIds.getFirst().toString());
        }

        assertThat(queue.queryValue("SELECT count(*) FROM deliveries WHERE held"))
                .isEqualTo("19999");
        for (var next : allIds.subList(0, 4)) {
            var claimed = claim();
            assertThat(claimed).extracting(signal -> signal.handle().signal()).containsExactly(next);
            settle(claimed.getFirst(), new Outcome.Completed("done"));
        }
    }

    private void assertSelects(Selection selection, int... indexes) throws SQLException {
        assertThat(manualRetry.retry(selection, 1000, "test"))
                .as("%s", selection)
                .isEqualTo(new BulkResult(indexes.length, false));
        assertThat(dueSignalIds())
                .as("%s", selection)
                .containsExactlyElementsOf(
                        Arrays.stream(indexes).mapToObj(ids::get).toList());
        queue.execute("UPDATE deliveries SET status = 'FAILED' WHERE status = 'QUEUED'");
    }

    private static Selection selection(
            Optional<String> error,
            Optional<Instant> after,
            Optional<Instant> before,
            Optional<Instant> attemptedBefore) {
        return new Selection(Retryable.FAILED, ANY_TEXT, error, ANY_TEXT, after, before, attemptedBefore);
    }

    private List<UUID> dueSignalIds() {
        return queue
                .queryColumn("SELECT signal FROM deliveries WHERE status = 'QUEUED' AND due_at <= clock_timestamp()"
                        + " ORDER BY signal")
                .stream()
                .map(UUID::fromString)
                .toList();
    }

    private List<ClaimedSignal> claim() throws SQLException {
        return ((ClaimResult.Claimed) worker.claims().claim("a", 10, SourceSelection.ALL, Duration.ofSeconds(15)))
                .signals();
    }

    private void settle(ClaimedSignal claimed, Outcome outcome) throws SQLException {
        assertThat(worker.claims().settle(Map.of(claimed.handle(), outcome)).settled())
                .hasSize(1);
    }
}
