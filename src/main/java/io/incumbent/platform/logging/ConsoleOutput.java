package io.incumbent.platform.logging;

import java.time.Duration;
import java.util.Optional;

/**
 * Replaces {@code System.out} and {@code System.err} with streams that cannot block the process. This also covers the
 * writes that do not pass through {@link LogQueue}: a job's messages on standard error, startup errors, the startup
 * log, and the flush in the Quarkus shutdown hook.
 *
 * <p>Blocked output delays a process by less than two seconds in total: {@link #LOG_WAIT_LIMIT}, plus either
 * {@link #OTHER_WAIT_LIMIT} or, under {@code incumbent run}, the supervisor's wait of the same length.
 */
public final class ConsoleOutput {

    private static final Duration LOG_WAIT_LIMIT = Duration.ofMillis(1200);
    private static final Duration OTHER_WAIT_LIMIT = Duration.ofMillis(400);

    public enum LogStream {
        STDOUT,
        STDERR
    }

    private static volatile Optional<OutputQueue> logQueue = Optional.empty();

    private ConsoleOutput() {}

    /** Replaces the streams. Call this before Quarkus starts. Later calls have no effect. */
    public static synchronized void install(LogStream logStream) {
        if (logQueue.isPresent()) {
            return;
        }
        // Everything on the log's stream shares one queue, which keeps it in order.
        var log = new OutputQueue("log", LOG_WAIT_LIMIT);
        log.prestart();
        // The other stream is rarely used. It has its own queue, so that it still works if only the log is blocked.
        var other = new OutputQueue("console", OTHER_WAIT_LIMIT);
        other.makeSynchronous();
        System.setOut(new QueuedStream(System.out, logStream == LogStream.STDOUT ? log : other, log));
        System.setErr(new QueuedStream(System.err, logStream == LogStream.STDERR ? log : other, log));
        logQueue = Optional.of(log);
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(log::flush, "log-flush"));
        } catch (IllegalStateException _) {
            log.makeSynchronous(); // An OS signal has already begun the shutdown.
        }
    }

    /**
     * Waits until the queued output has been written. The process may exit at any moment from now on, so every later
     * write also blocks until its line has been written.
     */
    public static void beginExit() {
        logQueue.ifPresent(OutputQueue::makeSynchronous);
    }

    static Optional<OutputQueue> logQueue() {
        return logQueue;
    }
}
