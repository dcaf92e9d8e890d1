package io.incumbent.platform.logging;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;

/** A replacement for standard output or standard error that passes each line to an {@link OutputQueue}. */
final class QueuedStream extends PrintStream {

    private final PrintStream target;
    private final OutputQueue queue;
    private final OutputQueue logQueue;

    /** Collects the parts of a line, so that the output of other threads and processes cannot split it. */
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** @param logQueue the queue whose thread runs the log handlers. That thread's writes are not queued again. */
    QueuedStream(PrintStream target, OutputQueue queue, OutputQueue logQueue) {
        super(OutputStream.nullOutputStream(), false, target.charset());
        this.target = target;
        this.queue = queue;
        this.logQueue = logQueue;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (mayBlock()) {
            target.write(bytes, offset, length);
            return;
        }
        synchronized (line) {
            line.write(bytes, offset, length);
            if (length > 0 && bytes[offset + length - 1] == '\n') {
                submitLine();
            }
        }
    }

    @Override
    public void flush() {
        if (mayBlock()) {
            target.flush();
        } else {
            submitLine();
        }
    }

    @Override
    public void close() {
        flush();
    }

    /**
     * Returns whether the caller may write directly, which only the log's writer thread may do. Even that thread must
     * not block inside a print method, which holds this stream's monitor and would therefore block other threads.
     */
    private boolean mayBlock() {
        return logQueue.isWriterThread() && !Thread.holdsLock(this);
    }

    private void submitLine() {
        synchronized (line) {
            if (line.size() > 0) {
                var bytes = line.toByteArray();
                line.reset();
                queue.submit(() -> {
                    target.write(bytes, 0, bytes.length);
                    target.flush();
                });
            }
        }
    }
}
