package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The C library functions that this package calls. All calls share one function descriptor, because integers and
 * pointers are passed the same way and a function ignores extra arguments. {@code errno} is not captured, so callers
 * must detect failures from the return value.
 */
enum Libc {
    ACCESS,
    ALARM,
    CHDIR,
    CLOCK_GETTIME,
    CLOSE,
    FCNTL,
    FLOCK,
    GETEUID,
    GETGROUPLIST,
    GETPGID,
    GETPPID,
    GETPWNAM_R,
    GETPWUID_R,
    GETSID,
    ISATTY,
    KILL,
    OPEN,
    PIPE2,
    POLL,
    POSIX_SPAWN,
    POSIX_SPAWNATTR_INIT,
    POSIX_SPAWNATTR_SETFLAGS,
    POSIX_SPAWNATTR_SETSIGDEFAULT,
    POSIX_SPAWNATTR_SETSIGMASK,
    POSIX_SPAWN_FILE_ACTIONS_ADDOPEN,
    POSIX_SPAWN_FILE_ACTIONS_INIT,
    PRCTL,
    PREAD,
    PRLIMIT,
    READ,
    REALPATH,
    SETSID,
    SIGNAL,
    SYSCALL,
    TIMERFD_CREATE,
    TIMERFD_SETTIME,
    TIMER_CREATE,
    TIMER_SETTIME,
    WAITID,
    WAITPID,
    __NSS_CONFIGURE_LOOKUP;

    static final int ARGUMENT_COUNT = 6;

    private final String symbol = name().toLowerCase(Locale.ROOT);

    /** Linking costs far more than a call. It happens on first use, because a native binary cannot do it earlier. */
    @SuppressWarnings("ImmutableEnumChecker")
    private volatile @Nullable MethodHandle linked;

    /** Calls the function, and returns its result as an {@code int}. */
    int call(long... arguments) {
        var args = Arrays.copyOf(arguments, ARGUMENT_COUNT);
        try {
            return (int) (long) handle().invokeExact(args[0], args[1], args[2], args[3], args[4], args[5]);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("restricted")
    private MethodHandle handle() {
        var handle = linked;
        if (handle == null) {
            handle = Linker.nativeLinker().downcallHandle(address(), Kernel.descriptor());
            linked = handle;
        }
        return handle;
    }

    /**
     * Calls a function that returns -1 on failure.
     *
     * @param purpose completes the error message "cannot ..."
     * @throws SystemCallException if the call fails
     */
    int require(String purpose, long... arguments) {
        int result = call(arguments);
        if (result == -1) {
            throw new SystemCallException("cannot " + purpose + ": " + symbol + " failed");
        }
        return result;
    }

    /**
     * Calls a function that returns 0 or an error number.
     *
     * @throws SystemCallException if the call fails
     */
    void requireZero(long... arguments) {
        int error = call(arguments);
        if (error != 0) {
            throw new SystemCallException(symbol + " failed with errno " + error);
        }
    }

    boolean exists() {
        return Linker.nativeLinker().defaultLookup().find(symbol).isPresent();
    }

    MemorySegment address() {
        return Linker.nativeLinker().defaultLookup().findOrThrow(symbol);
    }

    /** Allocates a C string and returns its address. Each character of {@code bytes} stands for one raw byte. */
    static long cString(Arena arena, String bytes) {
        return arena.allocateFrom(bytes, StandardCharsets.ISO_8859_1).address();
    }
}
