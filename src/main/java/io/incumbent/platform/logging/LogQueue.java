package io.incumbent.platform.logging;

import io.quarkus.bootstrap.logging.InitialConfigurator;
import java.util.logging.Handler;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;

/**
 * Writes log records through an {@link OutputQueue}, so that callers never block on a handler. If lines have been
 * dropped, a warning reports the count once writing resumes.
 *
 * <p>The asynchronous handler of Quarkus is not used because it drops records silently.
 */
public final class LogQueue extends ExtHandler {

    private final OutputQueue queue;
    private long reportedDrops;

    LogQueue(OutputQueue queue, Handler... delegates) {
        this.queue = queue;
        setHandlers(delegates);
    }

    /**
     * Puts the queue of {@link ConsoleOutput}, if it is installed, in front of the root handlers. Call this once, after
     * logging has been configured.
     */
    public static void install() {
        var root = InitialConfigurator.DELAYED_HANDLER;
        ConsoleOutput.logQueue()
                .ifPresent(queue -> root.setHandlers(new Handler[] {new LogQueue(queue, root.getHandlers())}));
    }

    /** Returns the number of lines that this process has dropped. */
    public static long droppedCount() {
        return OutputQueue.droppedCount();
    }

    @Override
    protected void doPublish(ExtLogRecord record) {
        // Skip the caller lookup. No log format uses it, and it would be wrong on the writer thread.
        record.disableCallerCalculation();
        record.copyMdc();
        queue.submit(() -> write(record));
    }

    private void write(ExtLogRecord record) {
        publishToNestedHandlers(record);
        long totalDrops = droppedCount();
        if (totalDrops > reportedDrops) {
            publishToNestedHandlers(new ExtLogRecord(
                    Level.WARN,
                    "log lines dropped because the log output was not being read lines=" + (totalDrops - reportedDrops),
                    LogQueue.class.getName()));
            reportedDrops = totalDrops;
        }
    }

    /** Waits until all queued records are written. The wait is bounded because the output may block indefinitely. */
    @Override
    public void flush() {
        queue.flush();
    }

    @Override
    public void close() {
        flush();
    }
}
