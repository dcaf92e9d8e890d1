package io.incumbent.platform.time;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;

/**
 * Reads Linux's {@code CLOCK_BOOTTIME}. This clock is monotonic across threads and keeps running while the machine is
 * suspended, unlike {@link System#nanoTime()} ({@code CLOCK_MONOTONIC}). Reading it needs no system call.
 *
 * <p>In a native image, this class is initialized at run time, because a handle to native code cannot be stored in the
 * image. Its downcall is registered in {@code META-INF/native-image}.
 */
final class BootTimeTicker implements Ticker {

    private static final int CLOCK_BOOTTIME = 7;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private static final Linker LINKER = Linker.nativeLinker();

    /** {@code int clock_gettime(clockid_t, struct timespec *)}. */
    static final FunctionDescriptor CLOCK_GETTIME = FunctionDescriptor.of(
            LINKER.canonicalLayouts().get("int"),
            LINKER.canonicalLayouts().get("int"),
            LINKER.canonicalLayouts().get("void*"));

    /**
     * The downcall handle, whose first argument is the function's address. It is a constant so that the JIT compiler
     * can inline it. The function never blocks, so the call is marked critical, which skips the thread state transition
     * and lets the function write to a heap array.
     */
    @SuppressWarnings("restricted")
    private static final MethodHandle DOWNCALL = LINKER.downcallHandle(CLOCK_GETTIME, Linker.Option.critical(true));

    private final MemorySegment function;
    private final int clock;

    /** Fails if native access is denied or {@code clock_gettime} is missing. */
    BootTimeTicker() {
        this(LINKER.defaultLookup(), CLOCK_BOOTTIME);
    }

    /** Creates a ticker for the clock with the given kernel ID. */
    BootTimeTicker(SymbolLookup lookup, int clock) {
        this.function = lookup.findOrThrow("clock_gettime");
        this.clock = clock;
    }

    /**
     * @throws IllegalStateException if the clock cannot be read. No deadline can be checked in that case, and returning
     *     an earlier reading would extend the leadership validity period.
     */
    @Override
    public long nanos() {
        long nanos = read();
        if (nanos < 0) {
            throw new IllegalStateException("clock_gettime failed for clock " + clock);
        }
        return nanos;
    }

    /**
     * Returns the time in nanoseconds, or a negative value on failure. {@link BootTimeInNativeImage} replaces this
     * method in a native image.
     */
    private long read() {
        // The array is a 64-bit struct timespec: seconds, then nanoseconds. Allocating it costs 64 bytes and a few
        // nanoseconds. A thread-local buffer would not help, because most virtual threads are short-lived.
        var time = new long[2];
        try {
            int status = (int) DOWNCALL.invokeExact(function, clock, MemorySegment.ofArray(time));
            return status == 0 ? time[0] * NANOS_PER_SECOND + time[1] : -1;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
