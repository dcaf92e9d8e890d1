package io.incumbent.run.cron;

import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.schedule.EndedRun;
import io.incumbent.schedule.RunResults;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.lang3.function.FailableRunnable;

/**
 * Records results in batches on one thread, and retries for as long as this process lives. No run starts while
 * PostgreSQL is down, so at most one result per job accumulates.
 */
final class ResultWriter {

    private static final Log LOG = Log.ofPackage(ResultWriter.class);

    private static final int MAX_BATCH_RUNS = 200;
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration IDLE_WAIT = Duration.ofMinutes(1);

    private final RunResults table;
    private final Ticker ticker;
    private final Loop loop;
    private final LogRateLimiter failureLimit;

    /** A result stays here until it has been recorded. */
    private final Deque<EndedRun> queue = new ArrayDeque<>();

    ResultWriter(RunResults table, Ticker ticker, Loop loop) {
        this.table = table;
        this.ticker = ticker;
        this.loop = loop;
        this.failureLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
    }

    void start() {
        Thread.ofVirtual().name("cron-results").start(() -> loop.run(() -> true, this::writeOrWait));
    }

    synchronized void add(EndedRun run) {
        queue.addLast(run);
        loop.wake();
    }

    /** Waits until all results have been recorded, or the timeout has passed. */
    synchronized void flush(Duration timeout) throws InterruptedException {
        var deadline = Deadline.after(timeout, ticker.nanos());
        while (!queue.isEmpty() && !deadline.hasPassed(ticker.nanos())) {
            TimeUnit.NANOSECONDS.timedWait(
                    this, deadline.remaining(ticker.nanos()).toNanos());
        }
    }

    synchronized int unrecorded() {
        return queue.size();
    }

    private void writeOrWait() throws InterruptedException {
        var batch = nextBatch();
        if (batch.isEmpty()) {
            loop.await(IDLE_WAIT);
            return;
        }
        loop.expectProgressWithin(IDLE_WAIT);
        // The output comes first, so that it is there when the result appears. It must not hold up the result, though.
        boolean hasOutput = attempt("output", () -> table.storeOutputs(batch));
        if (!attempt("results", () -> table.record(batch))) {
            Thread.sleep(RETRY_DELAY);
            return;
        }
        if (!hasOutput && !attempt("output", () -> table.storeOutputs(batch))) {
            LOG.warn(LogMessage.of("the output of runs is only in this log").with("runs", batch.size()));
        }
        remove(batch.size());
    }

    private boolean attempt(String subject, FailableRunnable<SQLException> write) {
        try {
            write.run();
            return true;
        } catch (SQLException | PoolExhaustedException e) {
            if (failureLimit.shouldLog(subject)) {
                LOG.warn(LogMessage.of("cannot record the %s of runs; retrying".formatted(subject))
                        .append(": " + LogText.detail(Causes.message(e))));
            }
            return false;
        }
    }

    private synchronized List<EndedRun> nextBatch() {
        var batch = new ArrayList<EndedRun>();
        int bytes = 0;
        for (var run : queue) {
            if (batch.size() == MAX_BATCH_RUNS || bytes >= MAX_BATCH_BYTES) {
                break;
            }
            batch.add(run);
            bytes += run.output().length;
        }
        return batch;
    }

    private synchronized void remove(int count) {
        for (int i = 0; i < count; i++) {
            queue.removeFirst();
        }
        notifyAll();
    }
}
