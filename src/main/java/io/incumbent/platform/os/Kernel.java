package io.incumbent.platform.os;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The boot-time clock, signal numbers, and the raw command line and environment of this process. */
public final class Kernel {

    public static final int SIGKILL = 9;
    public static final int SIGTERM = 15;
    public static final int SIGCHLD = 17;
    public static final int SIGCONT = 18;

    /** By shell convention, a process that is killed by signal n has the exit code 128 + n. */
    public static final int SIGNAL_EXIT_BASE = 128;

    static final int CLOCK_BOOTTIME = 7;
    static final long NANOS_PER_SECOND = 1_000_000_000;

    // The layout of struct timespec on 64-bit Linux.
    private static final int TIMESPEC_LONGS = 2;
    private static final int TV_SEC = 0;
    private static final int TV_NSEC = 1;

    private Kernel() {}

    /** Returns whether this is Linux with {@code /proc} mounted, which process supervision depends on. */
    public static boolean isAvailable() {
        return "Linux".equals(System.getProperty("os.name")) && new File("/proc/self").exists();
    }

    /** Returns the descriptor that all {@link Libc} calls share. It must be registered in the native image metadata. */
    public static FunctionDescriptor descriptor() {
        var longLayout = Linker.nativeLinker().canonicalLayouts().get("long");
        return FunctionDescriptor.of(
                longLayout, Collections.nCopies(Libc.ARGUMENT_COUNT, longLayout).toArray(MemoryLayout[]::new));
    }

    /**
     * Turns OS signal n, which Java code may be unable to handle, into a SIGALRM n seconds later. This installs {@code
     * alarm} as the native handler, which receives the signal number as its argument and treats it as the delay.
     */
    public static void convertToAlarm(int signal) {
        Libc.SIGNAL.require(
                "install a signal handler", signal, Libc.ALARM.address().address());
    }

    /** Returns the nanoseconds since boot, including time spent suspended. All processes share this clock. */
    public static long now() {
        try (var arena = Arena.ofConfined()) {
            var time = arena.allocate(ValueLayout.JAVA_LONG, TIMESPEC_LONGS);
            Libc.CLOCK_GETTIME.require("read the boot-time clock", CLOCK_BOOTTIME, time.address());
            return time.getAtIndex(ValueLayout.JAVA_LONG, TV_SEC) * NANOS_PER_SECOND
                    + time.getAtIndex(ValueLayout.JAVA_LONG, TV_NSEC);
        }
    }

    /** Reads a list in {@code /proc/self} without locale-dependent decoding. See also {@link StartupMemory}. */
    public static List<String> readProcSelf(String name, Charset charset) {
        try (var file = new FileInputStream("/proc/self/" + name)) {
            return splitNulTerminated(new String(file.readAllBytes(), charset));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Splits a sequence of NUL-terminated strings, which is the format that the kernel uses for lists. */
    public static List<String> splitNulTerminated(String text) {
        var entries = new ArrayList<>(List.of(text.split("\0", -1)));
        entries.removeLast();
        return entries;
    }

    /**
     * Returns whether the text contains decoding errors that {@link #readProcSelf} can recover from. They occur if the
     * locale does not match the data, for example because {@code LANG} is unset.
     */
    public static boolean hasDecodingErrors(Object text) {
        return text.toString().contains("\uFFFD") && new File("/proc/self").exists();
    }
}
