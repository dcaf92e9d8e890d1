package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that the completion of a signal with an ordering key is recorded, whether or not a claim follows it. */
@Timeout(60)
@NeedsServers
class OrderedCompletionsTest {

    private static final Map<String, String> SETTINGS = Map.of(
            "incumbent.dispatch.poll-interval", "1h",
            "incumbent.dispatch.claim-lease", "1h",
            "incumbent.dispatch.drain-timeout", "0s");

    private final QueueDatabase queue = new QueueDatabase();
    private final List<UUID> ids = queue.insertSignals("k", "k");
    private final OpenDeliveries deliveries = new OpenDeliveries();
    private TestDispatcher dispatcher;

    @BeforeEach
    void startFirstDelivery() {
        var worker = queue.worker("a", LEADER);
        worker.fenced().acquireLeadership();
        dispatcher = new TestDispatcher(worker, SETTINGS, deliveries::deliver);
        deliveries.awaitStarted(ids.getFirst());
    }

    @AfterEach
    void close() {
        dispatcher.close();
        queue.close();
    }

    @Test
    void nextClaimRecordsCompletion() {
        deliveries.respond(ids.getFirst(), new Completed("200"));

        deliveries.awaitStarted(ids.getLast());
        assertThat(queue.queryRow(ids.getFirst(), "xmin")).isEqualTo(queue.queryRow(ids.getLast(), "xmin"));
    }

    @Test
    void recordsCompletionWhilePaused() {
        dispatcher.pause();
        assertRecordsCompletionWithoutClaim();
    }

    @Test
    void recordsCompletionAfterStop() {
        dispatcher.stop();
        assertRecordsCompletionWithoutClaim();
    }

    @Test
    void recordsCompletionIfFenceRejectsClaim() {
        queue.execute("UPDATE leadership SET term = term + 1");
        assertRecordsCompletionWithoutClaim();
    }

    @Test
    void recordsCompletionIfClaimFails() {
        queue.execute("ALTER TABLE deliveries ADD CHECK (status <> 'PROCESSING') NOT VALID");
        assertRecordsCompletionWithoutClaim();
    }

    private void assertRecordsCompletionWithoutClaim() {
        deliveries.respond(ids.getFirst(), new Completed("200"));

        await().untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("COMPLETED=1 QUEUED=1"));
        assertThat(deliveries.started()).containsExactly(ids.getFirst());
    }
}
