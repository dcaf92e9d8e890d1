package io.incumbent.platform.loop;

import io.incumbent.platform.loop.Loop.Work;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Passes queued items to workers in batches. If all workers are idle, an item is processed immediately as a batch of
 * one. Items that arrive in the meantime form the next batch. The batch size therefore adapts to the load, and no item
 * waits for a batch to fill. An additional worker starts only when a full batch is waiting, because two small
 * transactions cost twice as much as one.
 */
public final class BatchQueue<T> {

    /** Limits the duration and the memory use of a batch's transaction when bodies are large. */
    public static final int MAX_BATCH_BYTES = 2 * 1024 * 1024;

    /**
     * How long a batch may take before its worker is reported as stuck. Only a handler that keeps retrying an
     * unresponsive store takes longer.
     */
    private static final Duration MAX_BATCH_DURATION = Duration.ofMinutes(1);

    private final Queue<T> queue = new ArrayDeque<>();
    private final Queue<Loop> idleWorkers = new ArrayDeque<>();
    private final int workerCount;
    private final int maxBatchSize;
    private final ToIntFunction<T> sizeInBytes;
    private final Consumer<List<T>> handler;
    private final Executor executor;

    /**
     * @param workerCount the maximum number of batches in progress
     * @param handler processes one batch, and is responsible for its items if processing fails
     * @param executor runs each worker until the queue is empty
     */
    public BatchQueue(
            String name,
            int workerCount,
            int maxBatchSize,
            ToIntFunction<T> sizeInBytes,
            Consumer<List<T>> handler,
            Executor executor,
            Loops loops) {
        for (int i = 0; i < workerCount; i++) {
            idleWorkers.add(loops.create(name, Work.CALLS_STORES));
        }
        this.workerCount = workerCount;
        this.maxBatchSize = maxBatchSize;
        this.sizeInBytes = sizeInBytes;
        this.handler = handler;
        this.executor = executor;
    }

    public synchronized void add(T item) {
        queue.add(item);
        startWorkerIfNeeded();
    }

    /** Returns the items that no worker has taken yet, in order. */
    public synchronized List<T> waiting() {
        return List.copyOf(queue);
    }

    /** Removes an item that needs no processing anymore, unless a worker has already taken it. */
    public synchronized void remove(T item) {
        queue.remove(item);
    }

    private void startWorkerIfNeeded() {
        boolean allIdle = idleWorkers.size() == workerCount;
        boolean hasFullBatch = queue.size() >= maxBatchSize;
        boolean shouldStart = allIdle ? !queue.isEmpty() : hasFullBatch && !idleWorkers.isEmpty();
        if (shouldStart) {
            var worker = idleWorkers.element();
            // Starting the worker throws if no thread can be created, in which case the worker must remain idle.
            executor.execute(() -> runWorker(worker));
            idleWorkers.remove();
        }
    }

    private void runWorker(Loop worker) {
        worker.run(this::hasItems, () -> {
            worker.expectProgressWithin(MAX_BATCH_DURATION);
            var batch = nextBatch();
            if (!batch.isEmpty()) { // Another worker may have taken the items.
                handler.accept(batch);
            }
        });
        onWorkerIdle(worker);
    }

    private synchronized void onWorkerIdle(Loop worker) {
        idleWorkers.add(worker);
        startWorkerIfNeeded(); // An item may have arrived after the worker's last check.
    }

    private synchronized boolean hasItems() {
        return !queue.isEmpty();
    }

    private synchronized List<T> nextBatch() {
        var batch = new ArrayList<T>();
        int totalBytes = 0;
        while (batch.size() < maxBatchSize && totalBytes < MAX_BATCH_BYTES && !queue.isEmpty()) {
            totalBytes += sizeInBytes.applyAsInt(queue.element());
            batch.add(queue.remove());
        }
        return batch;
    }
}
