package io.incumbent.platform.os;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Changes the command line that other processes see for this one. */
public final class ProcessTitle {

    /** The position of {@code arg_end} in {@code /proc/self/stat}, counted from the field after the command name. */
    private static final int ARG_END = 46;

    private ProcessTitle() {}

    /** Zeroes the given arguments if the command line ends with them. They hold one raw byte per character. */
    public static void erase(List<String> lastArguments) {
        var expected = (String.join("\0", lastArguments) + "\0").getBytes(StandardCharsets.ISO_8859_1);
        try (var memory = new RandomAccessFile("/proc/self/mem", "rw")) {
            var stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
            var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            if (fields.length <= ARG_END) {
                return;
            }
            long start = Long.parseLong(fields[ARG_END]) - expected.length;
            var actual = new byte[expected.length];
            memory.seek(start);
            memory.readFully(actual);
            if (Arrays.equals(actual, expected)) {
                memory.seek(start);
                memory.write(new byte[expected.length]);
            }
        } catch (IOException _) {
            // Some sandboxes hide the address or the memory. The command line then stays as it is.
        }
    }
}
