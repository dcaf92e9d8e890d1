package io.incumbent.platform.os;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The OS signals that are ignored or blocked, which a program inherits from the process that executes it. Both sets
 * have the layout of a {@code sigset_t}, in which bit n - 1 represents signal n.
 */
public record SignalState(long ignored, long blocked) {

    // glibc reserves these two real-time signals for its own use.
    private static final int SIGCANCEL = 32;
    private static final int SIGSETXID = 33;

    /** Returns the settings of this process and its initial thread. */
    public static SignalState current() {
        try {
            var status = Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1);
            return new SignalState(field(status, "SigIgn:"), field(status, "SigBlk:"))
                    .without(SIGCANCEL)
                    .without(SIGSETXID);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parses the named signal set. It is empty if the kernel does not report it, as in some sandboxes. */
    private static long field(List<String> status, String name) {
        for (var line : status) {
            if (line.startsWith(name)) {
                return Long.parseUnsignedLong(line.substring(name.length()).strip(), /* radix= */ 16);
            }
        }
        return 0;
    }

    /** Returns a copy in which the signal is neither ignored nor blocked. */
    public SignalState without(int signal) {
        return new SignalState(ignored & ~bit(signal), blocked & ~bit(signal));
    }

    boolean ignores(int signal) {
        return (ignored & bit(signal)) != 0;
    }

    private static long bit(int signal) {
        return 1L << (signal - 1);
    }
}
