package io.incumbent.election.loop;

import io.incumbent.election.protocol.Role;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.lang3.function.FailableRunnable;

/**
 * Runs a blocking action on another thread, first immediately and then at a fixed interval. A run is skipped if the
 * previous one is still in progress. A failed action is retried at the next interval.
 */
public final class BlockingTask implements PeriodicTask {

    private static final Log LOG = Log.of(BlockingTask.class);

    private final Duration interval;
    private final Executor threads;
    private final FailableRunnable<Exception> action;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile Deadline dueAt;

    public BlockingTask(Duration interval, Ticker ticker, Executor threads, FailableRunnable<Exception> action) {
        this.interval = interval;
        this.threads = threads;
        this.action = action;
        this.dueAt = new Deadline(ticker.nanos());
    }

    @Override
    public Deadline dueAt() {
        return dueAt;
    }

    @Override
    public void run(Role role, long now) {
        dueAt = Deadline.after(interval, now);
        if (running.compareAndSet(false, true)) {
            try {
                threads.execute(this::runAction);
            } catch (RuntimeException | Error e) {
                // No thread could be created. Clear the flag so that the next run is not skipped.
                running.set(false);
                throw e;
            }
        }
    }

    private void runAction() {
        try {
            action.run();
        } catch (Exception e) {
            // Log at debug level only, because the election already logs store outages.
            LOG.debug("background task failed: " + action, e);
        } finally {
            running.set(false);
        }
    }
}
