package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests claims that first record successful deliveries. */
@Timeout(60)
@NeedsServers
class CompletionsTest {

    private static final Duration LEASE = Duration.ofMinutes(1);

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final List<UUID> ids = queue.insertSignals("k", "k", "k");

    @ParameterizedTest
    @EnumSource
    void completesSignalAndClaimsItsSuccessorInOneTransaction(Workers workers) throws SQLException {
        var worker = leader(workers);
        var first = claimFirst(worker);

        assertThat(claimAfter(worker, first)).containsExactly(ids.get(1));

        assertThat(first.areRecorded()).isTrue();
        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=1 PROCESSING=1 QUEUED=1");
        assertThat(queue.queryRow(ids.get(0), "xmin")).isEqualTo(queue.queryRow(ids.get(1), "xmin"));
        assertThat(settledCount(worker, "completed")).isEqualTo(1);
    }

    @Test
    void lostClaimNeitherCompletesSignalNorUnblocksItsSuccessor() throws SQLException {
        var worker = leader(LEADER);
        var first = claimFirst(worker);
        queue.execute("UPDATE deliveries SET attempt = 2 WHERE status = 'PROCESSING'");

        assertThat(claimAfter(worker, first)).isEmpty();

        assertThat(queue.statusCounts()).isEqualTo("PROCESSING=1 QUEUED=2");
        assertThat(settledCount(worker, "completed")).isZero();
        assertThat(settledCount(worker, "late")).isEqualTo(1);
    }

    /** A new pause makes the claim repeat its statement. */
    @Test
    void recordsCompletionOnceIfSourceHasBeenPaused() throws SQLException {
        var worker = leader(LEADER);
        var first = claimFirst(worker);
        queue.execute("INSERT INTO delivery_pauses SELECT DISTINCT group_name, source FROM deliveries");

        assertThat(claimAfter(worker, first)).isEmpty();

        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=1 QUEUED=2");
        assertThat(settledCount(worker, "completed")).isEqualTo(1);
    }

    @Test
    void leavesCompletionToCallerIfTermIsOver() throws SQLException {
        var worker = leader(LEADER);
        var first = claimFirst(worker);
        queue.execute("UPDATE leadership SET term = term + 1");

        assertThat(worker.claims().claim("a", ClaimRequest.of(9).after(first), ClaimLeases.uniform(LEASE)))
                .isInstanceOf(ClaimResult.NotLeader.class);

        assertThat(first.areRecorded()).isFalse();
        assertThat(queue.statusCounts()).isEqualTo("PROCESSING=1 QUEUED=2");
    }

    @ParameterizedTest
    @EnumSource
    void leavesCompletionToCallerIfClaimFails(Workers workers) throws SQLException {
        var worker = leader(workers);
        var first = claimFirst(worker);
        queue.execute("ALTER TABLE deliveries ADD CHECK (status <> 'PROCESSING') NOT VALID");

        assertThatThrownBy(() -> claimAfter(worker, first)).isInstanceOf(SQLException.class);

        assertThat(first.areRecorded()).isFalse();
        assertThat(queue.statusCounts()).isEqualTo("PROCESSING=1 QUEUED=2");
        assertThat(settledCount(worker, "completed")).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void claimsOtherSignalsWhileCompletedRowIsLocked(Workers workers) throws SQLException {
        var worker = leader(workers);
        var first = claimFirst(worker);
        var others = queue.insertSignals(2);
        try (var holder = PostgresServer.connect(queue.url)) {
            holder.createStatement().execute("BEGIN; SELECT FROM deliveries WHERE status = 'PROCESSING' FOR UPDATE");

            assertThat(claimAfter(worker, first)).isEqualTo(others);
            assertThat(first.areRecorded()).isFalse();
        }
    }

    private Worker leader(Workers workers) {
        var worker = queue.worker("a", workers);
        worker.fenced().acquireLeadership();
        return worker;
    }

    /** Claims the first signal, and returns its completion. */
    private Completions claimFirst(Worker worker) throws SQLException {
        assertThat(claimAfter(worker, Completions.NONE)).containsExactly(ids.getFirst());
        return new Completions(Map.of(new ClaimHandle(ids.getFirst(), "a", 1), new Outcome.Completed("200")));
    }

    private static List<UUID> claimAfter(Worker worker, Completions completions) throws SQLException {
        var result = worker.claims().claim("a", ClaimRequest.of(9).after(completions), ClaimLeases.uniform(LEASE));
        return ((ClaimResult.Claimed) result)
                .signals().stream().map(signal -> signal.handle().signal()).toList();
    }

    private static double settledCount(Worker worker, String outcome) {
        return worker.meters()
                .counter("incumbent.dispatch.settled", "outcome", outcome)
                .count();
    }
}
