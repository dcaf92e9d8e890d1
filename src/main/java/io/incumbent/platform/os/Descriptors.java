package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;

/** System calls on files and raw file descriptors. */
public final class Descriptors {

    public static final int O_RDONLY = 0;
    public static final int O_WRONLY = 1;
    public static final int O_RDWR = 2;
    public static final int O_APPEND = 0x400;
    static final int O_CLOEXEC = 0x80000;

    private static final int O_NOCTTY = 0x100;
    private static final int O_NONBLOCK = 0x800;
    private static final int F_GETFD = 1;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;
    private static final int F_OK = 0;
    private static final int X_OK = 1;
    private static final int PATH_MAX = 4096;
    private static final short POLLIN = 1;
    private static final int NO_TIMEOUT = -1;
    private static final long POLL_RETRY_NANOS = 100_000_000;

    private Descriptors() {}

    /** Opens a file for reading and writing, with close-on-exec. Returns empty if that fails. */
    public static OptionalInt open(Path path) {
        try (var arena = Arena.ofConfined()) {
            int descriptor = Libc.OPEN.call(arena.allocateFrom(path.toString()).address(), O_RDWR | O_CLOEXEC);
            return descriptor < 0 ? OptionalInt.empty() : OptionalInt.of(descriptor);
        }
    }

    /** Takes an exclusive {@code flock} without waiting, and returns whether that succeeded. */
    public static boolean tryLock(int descriptor) {
        return Libc.FLOCK.call(descriptor, LOCK_EX | LOCK_NB) == 0;
    }

    /** Returns whether the descriptor is open and stays open when a program is executed. */
    public static boolean isInheritable(int descriptor) {
        return Libc.FCNTL.call(descriptor, F_GETFD) == 0;
    }

    /** Sets close-on-exec. Returns false if the descriptor is not open, which is the only possible failure. */
    public static boolean closeOnExec(int descriptor) {
        return Libc.FCNTL.call(descriptor, F_SETFD, FD_CLOEXEC) == 0;
    }

    public static boolean isTerminal(int descriptor) {
        return Libc.ISATTY.call(descriptor) == 1;
    }

    /** Blocks until a read would return data, the end of the input, or an error. */
    public static void awaitReadable(int descriptor) {
        try (var arena = Arena.ofConfined()) {
            // A struct pollfd holds the descriptor, and one short each for the requested and the returned events.
            var request = arena.allocateFrom(ValueLayout.JAVA_INT, descriptor, 0);
            request.set(ValueLayout.JAVA_SHORT, Integer.BYTES, POLLIN);
            while (Libc.POLL.call(request.address(), 1, NO_TIMEOUT) < 0) {
                LockSupport.parkNanos(POLL_RETRY_NANOS); // An OS signal has interrupted the call.
            }
        }
    }

    /**
     * Reads up to {@code length} bytes of a file. Returns no bytes if the file is unreadable or is a pipe. The path
     * holds raw bytes, one per character.
     */
    public static byte[] read(String path, long offset, int length) {
        try (var arena = Arena.ofConfined()) {
            var buffer = arena.allocate(length);
            int descriptor = Libc.OPEN.call(Libc.cString(arena, path), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
            if (descriptor < 0) {
                return new byte[0];
            }
            int count = Libc.PREAD.call(descriptor, buffer.address(), length, offset);
            var _ = Libc.CLOSE.call(descriptor);
            return buffer.asSlice(0, Math.max(count, 0)).toArray(ValueLayout.JAVA_BYTE);
        }
    }

    /** Returns whether a file exists. The path holds raw bytes, one per character. */
    public static boolean exists(String path) {
        return isAccessible(path, F_OK);
    }

    /** Returns whether this process may execute a file. The path holds raw bytes, one per character. */
    public static boolean isExecutable(String path) {
        return isAccessible(path, X_OK);
    }

    /**
     * Returns the absolute path of a file without symbolic links, or empty if it cannot be resolved. Both paths hold
     * raw bytes, one per character.
     */
    public static Optional<String> realPath(String path) {
        try (var arena = Arena.ofConfined()) {
            var resolved = arena.allocate(PATH_MAX);
            return Libc.REALPATH.call(Libc.cString(arena, path), resolved.address()) == 0
                    ? Optional.empty()
                    : Optional.of(resolved.getString(0, StandardCharsets.ISO_8859_1));
        }
    }

    /** Changes the working directory of this process. The path holds raw bytes, one per character. */
    public static void changeDirectory(String path) {
        try (var arena = Arena.ofConfined()) {
            Libc.CHDIR.require("enter the directory " + path, Libc.cString(arena, path));
        }
    }

    private static boolean isAccessible(String path, int mode) {
        try (var arena = Arena.ofConfined()) {
            return Libc.ACCESS.call(Libc.cString(arena, path), mode) == 0;
        }
    }
}
