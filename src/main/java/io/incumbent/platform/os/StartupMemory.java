package io.incumbent.platform.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The arguments and the environment variables with which this process was started. The kernel shows this memory to
 * other processes as {@code cmdline} and {@code environ} in {@code /proc}. All strings hold one raw byte per character.
 */
public final class StartupMemory {

    // The positions of arg_start and env_start in /proc/self/stat, counted from the field after the command name.
    private static final int ARG_START = 45;
    private static final int ENV_START = 47;

    /** Null until values have been erased. */
    private static @Nullable List<String> originalVariables;

    private StartupMemory() {}

    /** Returns the variables as {@code NAME=value}, including erased values, without locale-dependent decoding. */
    public static synchronized List<String> variables(Charset charset) {
        return originalVariables == null
                ? Kernel.readProcSelf("environ", charset)
                : originalVariables.stream()
                        .map(variable -> new String(variable.getBytes(ISO_8859_1), charset))
                        .toList();
    }

    /**
     * Zeroes the values of the matching variables. {@link #variables} and {@link System#getenv} still return them.
     *
     * @throws IOException if a sandbox hides the address or the memory
     */
    public static synchronized void eraseVariables(Predicate<String> secret) throws IOException {
        var _ = System.getenv(); // The first call makes the runtime's own copy.
        originalVariables = variables(ISO_8859_1);
        overwriteValues("environ", ENV_START, secret, '\0');
    }

    /**
     * Replaces the text after the equal sign of each matching argument with asterisks.
     *
     * @throws IOException if a sandbox hides the address or the memory
     */
    public static void maskArguments(Predicate<String> secret) throws IOException {
        overwriteValues("cmdline", ARG_START, secret, '*');
    }

    /** Zeroes the given arguments if the command line ends with them. */
    public static void eraseArguments(List<String> lastArguments) {
        var arguments = join(Kernel.readProcSelf("cmdline", ISO_8859_1));
        var ending = join(lastArguments);
        if (arguments.endsWith(ending)) {
            var kept = arguments.substring(0, arguments.length() - ending.length());
            try {
                overwrite(ARG_START, arguments, kept + "\0".repeat(ending.length()));
            } catch (IOException _) {
                // Some sandboxes hide the address or the memory. The command line then stays as it is.
            }
        }
    }

    private static void overwriteValues(String file, int field, Predicate<String> secret, char filler)
            throws IOException {
        var entries = Kernel.readProcSelf(file, ISO_8859_1);
        var changed = entries.stream()
                .map(entry -> secret.test(entry) ? fillValue(entry, filler) : entry)
                .toList();
        if (!changed.equals(entries)) {
            overwrite(field, join(entries), join(changed));
        }
    }

    private static String fillValue(String entry, char filler) {
        int start = entry.indexOf('=') + 1;
        return entry.substring(0, start) + String.valueOf(filler).repeat(entry.length() - start);
    }

    private static void overwrite(int field, String expected, String replacement) throws IOException {
        var stat = Files.readString(Path.of("/proc/self/stat"), ISO_8859_1);
        var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        if (fields.length <= field) {
            throw new IOException("/proc/self/stat does not show the address");
        }
        long start = Long.parseLong(fields[field]);
        try (var memory = new RandomAccessFile("/proc/self/mem", "rw")) {
            var actual = new byte[expected.length()];
            memory.seek(start);
            memory.readFully(actual);
            if (!new String(actual, ISO_8859_1).equals(expected)) {
                throw new IOException("/proc/self/stat shows a wrong address");
            }
            memory.seek(start);
            memory.write(replacement.getBytes(ISO_8859_1));
        }
    }

    private static String join(List<String> entries) {
        return String.join("\0", entries) + "\0";
    }
}
