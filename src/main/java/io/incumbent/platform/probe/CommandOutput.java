package io.incumbent.platform.probe;

import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.os.OrphanReaper;
import io.incumbent.platform.os.Pipe;
import io.incumbent.platform.os.SystemCallException;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads the output of a command, and keeps only its last line. It never waits for the end of the output, because a
 * background process may hold the pipe open. It does not use {@link Process#getInputStream}, because the JDK buffers
 * without limit what such a process writes after the command has exited.
 */
public final class CommandOutput implements AutoCloseable {

    /** This is much more than is logged, so that a secret is complete when it is redacted. */
    private static final int MAX_LINE_BYTES = 4096;

    private static final Duration BUSY_POLL_INTERVAL = Duration.ofMillis(1);
    private static final Duration IDLE_POLL_INTERVAL = Duration.ofMillis(20);

    private final Pipe pipe;
    private final InputStream input;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private boolean lineEnded;

    public CommandOutput() throws IOException {
        try {
            pipe = Pipe.open();
        } catch (SystemCallException e) {
            throw new IOException(e.getMessage(), e);
        }
        try {
            input = new FileInputStream(fileOf(pipe.readEnd()));
        } catch (IOException e) {
            pipe.close();
            throw e;
        }
    }

    private static File fileOf(int descriptor) {
        return new File("/proc/self/fd/" + descriptor);
    }

    /** Starts the command, with its standard output and standard error connected to this object. */
    public Process start(ProcessBuilder command) throws IOException {
        return OrphanReaper.startChild(command.redirectOutput(ProcessBuilder.Redirect.appendTo(fileOf(pipe.writeEnd())))
                .redirectErrorStream(true));
    }

    /** Reads until the command has exited or the timeout has elapsed, and returns whether it has exited. */
    public boolean readUntilExit(Process process, Duration timeout, Ticker ticker)
            throws IOException, InterruptedException {
        var deadline = Deadline.after(timeout, ticker.nanos());
        var pollInterval = BUSY_POLL_INTERVAL;
        while (true) {
            boolean exited = process.waitFor(pollInterval);
            var bytes = new byte[input.available()];
            int count = input.read(bytes);
            for (int i = 0; i < count; i++) {
                append(bytes[i]);
            }
            if (exited || deadline.hasPassed(ticker.nanos())) {
                return exited;
            }
            pollInterval = count > 0 ? BUSY_POLL_INTERVAL : IDLE_POLL_INTERVAL;
        }
    }

    /** A line replaces the previous one at its first visible character, so blank lines do not count. */
    private void append(byte next) {
        if (next == '\n' || next == '\r') {
            lineEnded = true;
            return;
        }
        if (lineEnded && Byte.toUnsignedInt(next) > ' ') {
            line.reset();
            lineEnded = false;
        }
        if (!lineEnded && line.size() < MAX_LINE_BYTES) {
            line.write(next);
        }
    }

    /** Returns the last line that is not blank, redacted and shortened for the log. */
    public Optional<String> lastLine() {
        var text = LogText.excerpt(LogText.withoutCredentials(line.toString(StandardCharsets.UTF_8)));
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    @Override
    public void close() throws IOException {
        pipe.close();
        input.close();
    }
}
