package io.incumbent.run.cron;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.time.Ticker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Keeps the end of a run's output, and passes its lines on to the log. It never makes the job wait. Beyond a limit,
 * lines are left out of the log, so that a flood cannot displace the messages of Incumbent and of other jobs.
 */
final class JobOutput {

    static final int STORED_BYTES = 65_536;

    static final int LOG_BURST_LINES = 1000;
    private static final long NANOS_PER_LOG_LINE = 10_000_000;
    private static final int MAX_LINE_BYTES = 2000;
    private static final int BUFFER_BYTES = 16_384;

    private final Consumer<String> log;
    private final Ticker ticker;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private byte[] tail = new byte[0];
    private long totalBytes;

    /** Each logged line moves this time forward, and lines are left out once it would pass the current time. */
    private long budgetUsedUntil;

    private long omittedLines;

    JobOutput(Consumer<String> log, Ticker ticker) {
        this.log = log;
        this.ticker = ticker;
        this.budgetUsedUntil = ticker.nanos() - LOG_BURST_LINES * NANOS_PER_LOG_LINE;
    }

    /** Reads until the end of the stream. */
    void readFrom(InputStream stream) {
        var buffer = new byte[BUFFER_BYTES];
        try (stream) {
            for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
                keep(buffer, count);
                logLines(buffer, count, ticker.nanos());
            }
        } catch (IOException _) {
            // The stream was closed, which also ends the output.
        }
        reportOmittedLines();
        if (line.size() > 0) {
            log.accept(line.toString(UTF_8));
        }
    }

    private synchronized void keep(byte[] chunk, int count) {
        int kept = Math.min(tail.length, STORED_BYTES - count);
        var updated = kept + count == tail.length ? tail : new byte[kept + count];
        System.arraycopy(tail, tail.length - kept, updated, 0, kept);
        System.arraycopy(chunk, 0, updated, kept, count);
        tail = updated;
        totalBytes += count;
    }

    private void logLines(byte[] chunk, int count, long now) {
        int start = 0;
        for (int i = 0; i < count; i++) {
            boolean isFull = line.size() + i - start >= MAX_LINE_BYTES && !continuesCharacter(chunk[i], i - start);
            if (chunk[i] == '\n' || isFull) {
                if (takeBudget(now)) {
                    line.write(chunk, start, i - start);
                    reportOmittedLines();
                    log.accept(line.toString(UTF_8));
                } else {
                    omittedLines++;
                }
                line.reset();
                start = chunk[i] == '\n' ? i + 1 : i;
            }
        }
        line.write(chunk, start, count - start);
    }

    /** A long line is split between two characters, unless it is not text. */
    private boolean continuesCharacter(byte value, int unwritten) {
        return (value & 0xC0) == 0x80 && line.size() + unwritten < MAX_LINE_BYTES + 3;
    }

    /** After an omission, the log resumes only with a larger budget, so that it does not report every other line. */
    private boolean takeBudget(long now) {
        long available = Math.min((now - budgetUsedUntil) / NANOS_PER_LOG_LINE, LOG_BURST_LINES);
        if (available < (omittedLines > 0 ? LOG_BURST_LINES / 10 : 1)) {
            return false;
        }
        budgetUsedUntil = now - (available - 1) * NANOS_PER_LOG_LINE;
        return true;
    }

    private void reportOmittedLines() {
        if (omittedLines > 0) {
            log.accept("[" + omittedLines + " lines are left out of the log]");
            omittedLines = 0;
        }
    }

    synchronized byte[] tail() {
        return Arrays.copyOf(tail, tail.length);
    }

    synchronized long totalBytes() {
        return totalBytes;
    }
}
