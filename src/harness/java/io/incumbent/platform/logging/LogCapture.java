package io.incumbent.platform.logging;

import io.incumbent.TestClassTracker;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.jspecify.annotations.Nullable;

/**
 * Captures the log messages of one category, formatted as {@code LEVEL message}. Messages from other test classes are
 * ignored.
 */
public final class LogCapture extends Handler implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final @Nullable String testClass = TestClassTracker.current();
    private final Logger logger;
    private final Formatter formatter = new PatternFormatter("%p %s");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public LogCapture(Class<?> loggingClass) {
        this(loggingClass.getName());
    }

    public LogCapture(String category) {
        logger = Logger.getLogger(Log.category(category));
        setLevel(Level.INFO);
        logger.addHandler(this);
        updateLoggerLevel();
    }

    /** Also captures messages below INFO. */
    public LogCapture withDebug() {
        setLevel(Level.ALL);
        updateLoggerLevel();
        return this;
    }

    /** Applies the production log filter, so that only lines that a real instance would write are captured. */
    public LogCapture filtered() {
        setFilter(new LogFilter(false));
        return this;
    }

    public List<String> lines() {
        return lines;
    }

    /** Blocks until a line that contains the text has been logged, and returns the first such line. */
    public synchronized String awaitLine(String text) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var match = lines.stream().filter(line -> line.contains(text)).findFirst();
            if (match.isPresent()) {
                return match.get();
            }
            long remaining = deadline - System.nanoTime();
            if (remaining <= 0) {
                throw new AssertionError("no line with \"%s\" was logged: %s".formatted(text, lines));
            }
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
        }
    }

    @Override
    public synchronized void publish(LogRecord entry) {
        if (Objects.equals(TestClassTracker.current(), testClass) && isLoggable(entry)) {
            lines.add(formatter.format(entry));
            notifyAll();
        }
    }

    @Override
    public void flush() {
        // Nothing is buffered.
    }

    @Override
    public void close() {
        logger.removeHandler(this);
        updateLoggerLevel();
    }

    /** Applies the lowest level of the category's open captures, or the inherited level if there are none. */
    private void updateLoggerLevel() {
        if (!logger.getName().startsWith("io.incumbent")) {
            return; // A library keeps the level that application.properties gives it.
        }
        synchronized (LogCapture.class) {
            logger.setLevel(Stream.of(logger.getHandlers())
                    .map(Handler::getLevel)
                    .min(Comparator.comparingInt(Level::intValue))
                    .orElse(null));
        }
    }
}
