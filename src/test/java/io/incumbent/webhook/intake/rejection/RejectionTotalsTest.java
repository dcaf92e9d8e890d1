package io.incumbent.webhook.intake.rejection;

import static io.incumbent.webhook.query.RejectedWebhooks.MAX_ENTRIES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@NeedsServers
class RejectionTotalsTest {

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final QueueDatabase.Worker worker = queue.worker("a", DispatchConfig.Workers.ALL);

    @AutoClose("stop")
    private final RejectionTotals totals = new RejectionTotals(
            queue.newConnectionPool(UnaryOperator.identity()),
            worker.fenced().identity(),
            System::nanoTime,
            new Loops(System::nanoTime, worker.meters()));

    @Test
    void unauthenticatedRequestsAreBoundedAndDisplaceNoLostWebhook() {
        queue.execute("INSERT INTO instance_metadata (instance, group_name, hostname, version, can_consent)"
                + " VALUES ('%s', 'orders', 'host', '1', false)"
                        .formatted(worker.fenced().identity().instance()));
        totals.onRejection("shop", "too_large", true);
        for (int i = 0; i < 2 * MAX_ENTRIES; i++) {
            totals.onRejection("source-" + i, "wrong_secret", false);
        }
        totals.onRejection("last", "wrong_secret", false);

        var sources = await().until(
                        () -> queue.queryColumn(
                                "SELECT jsonb_array_elements(rejected_webhooks) ->> 'source' FROM instance_metadata"),
                        stored -> stored.contains("last"));

        assertThat(sources).hasSize(MAX_ENTRIES + 1).contains("shop");
    }
}
