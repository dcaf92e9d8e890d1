package io.incumbent.webhook.dispatch;

import static java.util.stream.Collectors.toMap;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.driver.TransferTimeoutException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Backoff;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.transfer.SmallerParts;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;

/**
 * Records delivery outcomes in batches. An outcome is written immediately if no write is in progress. Otherwise it is
 * batched with the other outcomes that arrive in the meantime. The completion of a signal without an ordering key is
 * not urgent, because no other delivery waits for it. These completions have their own queue, which pauses briefly
 * between writes to collect more.
 *
 * <p>A failed write is retried until it succeeds, which is safe because the claim is extended in the meantime. The
 * exception is {@link Requeued}, which is never retried. A write that seems to have failed may have taken effect, and
 * this instance may have claimed the signal again with the same attempt number. A retry would cancel that new claim.
 */
final class OutcomeReporter {

    private static final Log LOG = Log.of(OutcomeReporter.class);

    static final int MAX_BATCH_SIZE = 200;
    private static final int MAX_WORKERS = 2;
    private static final Duration COMPLETION_PAUSE = Duration.ofMillis(10);

    private final ClaimStore claims;
    private final Backoff backoff;
    private final OutageLog outages;
    private final BiConsumer<DeliveryTask, Outcome> onTaskFinished;
    private final Runnable onBatchFinished;
    private final BatchQueue<Report> urgentReports;
    private final BatchQueue<Report> unorderedCompletions;

    private record Report(DeliveryTask task, Outcome outcome) {}

    /**
     * @param onTaskFinished called once a task's outcome has been recorded or discarded
     * @param onBatchFinished called after {@code onTaskFinished} has been called for all tasks of a batch
     */
    OutcomeReporter(
            ClaimStore claims,
            Backoff backoff,
            OutageLog outages,
            Executor threads,
            Loops loops,
            BiConsumer<DeliveryTask, Outcome> onTaskFinished,
            Runnable onBatchFinished) {
        this.claims = claims;
        this.backoff = backoff;
        this.outages = outages;
        this.onTaskFinished = onTaskFinished;
        this.onBatchFinished = onBatchFinished;
        this.urgentReports =
                new BatchQueue<>("outcomes", MAX_WORKERS, MAX_BATCH_SIZE, _ -> 0, this::settle, threads, loops);
        this.unorderedCompletions =
                new BatchQueue<>("outcomes", MAX_WORKERS, MAX_BATCH_SIZE, _ -> 0, this::settleAndPause, threads, loops);
    }

    /** Queues an outcome to be recorded. Does not block. */
    void add(DeliveryTask task, Outcome outcome) {
        boolean unorderedCompletion = outcome instanceof Outcome.Completed
                && task.signal().orderingKey().isEmpty();
        (unorderedCompletion ? unorderedCompletions : urgentReports).add(new Report(task, outcome));
    }

    private void settleAndPause(List<Report> batch) {
        settle(batch);
        if (batch.size() < MAX_BATCH_SIZE) {
            LockSupport.parkNanos(COMPLETION_PAUSE.toNanos());
        }
    }

    private void settle(List<Report> batch) {
        var pending = batch;
        while (!pending.isEmpty()) {
            try {
                claims.settle(pending.stream()
                        .collect(toMap(report -> report.task().handle(), Report::outcome, (_, last) -> last)));
                outages.recordSuccess();
                finish(pending);
                return;
            } catch (SQLException | RuntimeException | Error e) {
                pending = handleFailure(pending, e);
            }
        }
    }

    /** Handles a failed write, and returns the reports that should be retried. */
    private List<Report> handleFailure(List<Report> batch, Throwable error) {
        int failures = outages.recordFailure(error);
        if (error instanceof SQLException sql && SqlStates.isDataError(sql)) {
            settleIndividually(batch, error);
            return List.of();
        }

        var requeued = batch.stream()
                .filter(report -> report.outcome() instanceof Requeued)
                .toList();
        finish(requeued); // These are never retried; see the class comment.
        var retries = new ArrayList<>(batch);
        retries.removeAll(requeued);
        LockSupport.parkNanos(backoff.delayAfter(failures).toNanos());
        if (error instanceof TransferTimeoutException && retries.size() > 1) {
            // The batch may be too large for a slow link.
            retries.stream()
                    .gather(Gatherers.windowFixed(SmallerParts.sizeAfterTimeout(retries.size())))
                    .forEach(this::settle);
            return List.of();
        }
        return List.copyOf(retries);
    }

    /**
     * Writes the outcomes one by one, so that an outcome that the database rejects does not block the others. The
     * rejected outcome is discarded and its claim expires.
     */
    private void settleIndividually(List<Report> batch, Throwable cause) {
        if (batch.size() == 1) {
            LOG.error(
                    LogMessage.of("delivery outcome discarded because the database rejected it")
                            .with("signal", batch.getFirst().task().handle().signal()),
                    cause);
            finish(batch);
        } else {
            batch.forEach(report -> settle(List.of(report)));
        }
    }

    private void finish(List<Report> batch) {
        batch.forEach(report -> onTaskFinished.accept(report.task(), report.outcome()));
        onBatchFinished.run();
    }
}
