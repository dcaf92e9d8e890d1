package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;

/** The two descriptors of an anonymous pipe. Both have close-on-exec set. */
public record Pipe(int readEnd, int writeEnd) {

    /** @throws SystemCallException if too many files are open */
    public static Pipe open() {
        try (var arena = Arena.ofConfined()) {
            var ends = arena.allocate(ValueLayout.JAVA_INT, 2);
            Libc.PIPE2.require("create a pipe", ends.address(), Descriptors.O_CLOEXEC);
            return new Pipe(ends.getAtIndex(ValueLayout.JAVA_INT, 0), ends.getAtIndex(ValueLayout.JAVA_INT, 1));
        }
    }

    /** Closes both ends. It must be called only once, because the kernel reuses descriptor numbers. */
    public void close() {
        var _ = Libc.CLOSE.call(readEnd);
        var _ = Libc.CLOSE.call(writeEnd);
    }
}
