package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.junit.jupiter.api.Test;

class LogQueueTest {

    private final List<String> written = new CopyOnWriteArrayList<>();
    private final CountDownLatch outputUnblocked = new CountDownLatch(1);
    private final OutputQueue output = new OutputQueue("log", Duration.ofMinutes(1));
    private final LogQueue queue = new LogQueue(output, new ExtHandler() {
        @Override
        protected void doPublish(ExtLogRecord record) {
            try {
                outputUnblocked.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (record.getMessage().equals("fails")) {
                throw new NoClassDefFoundError("x");
            }
            written.add(record.getMessage());
        }
    });

    /** During shutdown, the process may exit right after a log call, so queued records would be lost. */
    @Test
    void writesRecordsSynchronouslyDuringShutdown() {
        log("leadership lost");
        assertThat(written).isEmpty();
        outputUnblocked.countDown();

        output.makeSynchronous();
        assertThat(written).containsExactly("leadership lost");
        log("stopped");
        assertThat(written).containsExactly("leadership lost", "stopped");
    }

    @Test
    void continuesAfterErrorInHandler() {
        outputUnblocked.countDown();
        log("fails");
        log("goes on");

        queue.flush();

        assertThat(written).containsExactly("goes on");
    }

    private void log(String message) {
        queue.publish(new ExtLogRecord(Level.INFO, message, LogQueueTest.class.getName()));
    }
}
