package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that manually deleting signals does not delay other signals, and that orphaned delivery rows are cleaned up.
 */
@Timeout(60)
@NeedsServers
class DeletedSignalsTest {

    private static final Duration LEASE = Duration.ofSeconds(15);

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status = 'QUEUED'",
                "status = 'FAILED', attempt = 1",
                "status = 'PROCESSING', attempt = 1, claimed_by = 'x', claimed_at = now()",
                "retried_at = now(), attempt = 3"
            })
    void claimsNextSignalImmediatelyAfterBulkDelete(String assignments) throws SQLException {
        queue.insertSignals(1_500);
        queue.execute("UPDATE deliveries SET " + assignments, "DELETE FROM signals");
        var nextIds = queue.insertSignals(1);

        assertThat(claim()).containsExactlyElementsOf(nextIds);
    }

    /**
     * The first signal with the ordering key is scheduled for a retry in nine hours. It blocks the later signals until
     * it is deleted.
     */
    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM signals", "DELETE FROM deliveries"})
    void deletedSignalsDoNotBlockOrderingKey(String deleteSql) throws SQLException {
        queue.insertSignals("k", "k", "k");
        queue.execute("UPDATE deliveries SET status = 'FAILED', attempt = 1, due_at = now() + interval '9 h'"
                + " WHERE NOT held");
        var nextIds = queue.insertSignals("k");
        queue.execute(deleteSql
                + " WHERE %s <> '%s'".formatted(deleteSql.endsWith("signals") ? "id" : "signal", nextIds.getFirst()));

        await("the once-per-second maintenance releases the signal")
                .untilAsserted(() -> assertThat(claim()).containsExactlyElementsOf(nextIds));
    }

    @Test
    void inFlightSignalCanBeSettledAfterDeletion() throws SQLException {
        queue.insertSignals("k", "k");
        var first = ((ClaimResult.Claimed) worker.claims().claim("a", 1, SourceSelection.ALL, LEASE))
                .signals()
                .getFirst();
        queue.execute("DELETE FROM signals WHERE id = '" + first.handle().signal() + "'");

        assertThat(claim()).as("never two signals of one key in flight").isEmpty();
        assertThat(worker.claims()
                        .settle(Map.of(first.handle(), new Completed("200")))
                        .settled())
                .hasSize(1);
        assertThat(claim()).hasSize(1);
    }

    /** Claims signals the way a pull worker does over HTTP. */
    private static List<UUID> claim() throws SQLException {
        return ((ClaimResult.Claimed) worker.claims().claim("a", 10, SourceSelection.ALL, LEASE))
                .signals().stream().map(signal -> signal.handle().signal()).toList();
    }
}
