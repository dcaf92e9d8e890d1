package io.incumbent.platform.logging;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs writes in order on a dedicated thread, so that callers do not block on the output, for example on a full pipe.
 * When the queue is full, writes are dropped and counted.
 *
 * <p>All waits for the output share one time limit, so blocked output delays the process only once, however many lines
 * are written and however often the queue is flushed.
 */
final class OutputQueue {

    private static final int CAPACITY = 2048;

    /** The time limit is counted in waits of this length, not in elapsed time, so a process pause costs only one. */
    private static final Duration WAIT_STEP = Duration.ofMillis(50);

    private static final AtomicLong DROPPED_COUNT = new AtomicLong();

    /** If a write throws an error, the executor replaces the thread and only that write is lost. */
    private final ThreadPoolExecutor writer;

    private final Object waitLock = new Object();
    private long remainingWaitSteps; // Guarded by waitLock.

    private volatile CountDownLatch lastWrite = new CountDownLatch(0);
    private volatile @Nullable Thread writerThread;
    private volatile boolean synchronous;

    /** @param waitLimit how long callers wait for the output in total */
    OutputQueue(String threadName, Duration waitLimit) {
        this.remainingWaitSteps = waitLimit.dividedBy(WAIT_STEP);
        this.writer = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(CAPACITY),
                Thread.ofPlatform().daemon().name(threadName).factory());
    }

    /** Returns the number of writes that this process has dropped. */
    static long droppedCount() {
        return DROPPED_COUNT.get();
    }

    /** Starts the thread now, because the OS limit on processes and threads may be exhausted at the first write. */
    void prestart() {
        writer.prestartCoreThread();
    }

    /** From now on, each caller waits for its write, until the time limit is used up. */
    void makeSynchronous() {
        synchronous = true;
        flush();
    }

    void submit(Runnable write) {
        enqueue(write);
        if (synchronous) {
            flush();
        }
    }

    private synchronized void enqueue(Runnable write) {
        var done = new CountDownLatch(1);
        try {
            writer.execute(() -> {
                writerThread = Thread.currentThread();
                try {
                    write.run();
                } finally {
                    done.countDown();
                }
            });
            lastWrite = done;
        } catch (RejectedExecutionException _) {
            DROPPED_COUNT.incrementAndGet();
        }
    }

    boolean isWriterThread() {
        return Thread.currentThread().equals(writerThread);
    }

    /** Waits until all queued writes have finished, or until the time limit is used up. */
    void flush() {
        if (isWriterThread()) {
            return; // The writer would wait for itself.
        }
        var awaited = lastWrite;
        synchronized (waitLock) {
            try {
                while (remainingWaitSteps > 0 && !awaited.await(WAIT_STEP.toMillis(), TimeUnit.MILLISECONDS)) {
                    remainingWaitSteps--;
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
