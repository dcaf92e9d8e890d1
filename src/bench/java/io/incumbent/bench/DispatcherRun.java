package io.incumbent.bench;

import io.incumbent.webhook.dispatch.TestDispatcher;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The result of draining a queue with the real dispatcher and fence, and a delivery handler that does no work.
 *
 * @param walBytesPerSignal the WAL bytes per signal, including the full-page writes that follow a checkpoint
 */
record DispatcherRun(double rate, double walBytesPerSignal) {

    /** Fills the queue and measures how fast a dispatcher drains it. */
    static DispatcherRun measure(QueueDatabase queue, Worker worker, int rows) throws Exception {
        queue.insertSignals(rows);
        queue.execute("CHECKPOINT");
        var before = queue.queryValue("SELECT pg_current_wal_insert_lsn()");
        long start = System.nanoTime();
        drain(queue, worker, rows);
        double rate = rows / ((System.nanoTime() - start) / 1e9);
        var wal = queue.queryValue("SELECT pg_current_wal_insert_lsn() - '" + before + "'");
        return new DispatcherRun(rate, Double.parseDouble(wal) / rows);
    }

    private static void drain(QueueDatabase queue, Worker worker, int rows) throws Exception {
        var completed = worker.meters().counter("incumbent.dispatch.settled", "outcome", "completed");
        double expectedTotal = completed.count() + rows;
        try (var _ = new TestDispatcher(
                worker,
                Map.of("incumbent.dispatch.max-in-flight", "1000"),
                (_, permission) -> CompletableFuture.completedFuture(
                        permission.maySend() ? new Outcome.Completed("done") : new Outcome.Requeued()))) {
            var deadline = Instant.now().plus(Duration.ofMinutes(5));
            while (completed.count() < expectedTotal) {
                if (Instant.now().isAfter(deadline)) {
                    throw new IllegalStateException(queue.statusCounts());
                }
                Thread.sleep(1);
            }
        }
    }
}
