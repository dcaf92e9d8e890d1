package io.incumbent.run;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.os.Kernel;
import io.quarkus.runtime.ImageMode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/** Handles the OS signals that {@code incumbent run} receives, other than the usual SIGTERM and SIGINT. */
public final class ProgramSignals {

    private static final Log LOG = Log.of(ProgramSignals.class);

    private static final int SIGHUP = 1;
    private static final int SIGQUIT = 3;
    private static final int SIGUSR1 = 10;
    private static final int SIGUSR2 = 12;
    private static final int SIGWINCH = 28;

    /** Programs commonly use these signals to reload their configuration or reopen their log files. */
    private static final Map<String, Integer> FORWARDED_SIGNALS =
            Map.of("HUP", SIGHUP, "USR1", SIGUSR1, "USR2", SIGUSR2);

    /** The signal numbers that HotSpot accepts in {@code _JAVA_SR_SIGNUM} as a replacement for SIGUSR2: 13 to 64. */
    private static final String OTHER_SIGNAL = "1[3-9]|[2-5][0-9]|6[0-4]";

    /** Matches the flight recorder's sampler thread in any JDK version. The kernel keeps 15 characters of its name. */
    private static final String SAMPLER_THREAD = "(?s)JFR (Thread )?Samp.*";

    private final IntPredicate forwarder;
    private final boolean hadTerminal = hasTerminal();
    private final AtomicBoolean sigusr2Reserved = new AtomicBoolean();

    /** @param forwarder sends a signal number to the program, and returns false if no program is running */
    ProgramSignals(IntPredicate forwarder) {
        this.forwarder = forwarder;
    }

    /** Ignores the forwarded signals until {@link #install} is called, so that they do not terminate this process. */
    public static void ignoreForwardedSignals() {
        handleForwardedSignals(_ -> {});
    }

    /** Skips SIGUSR2 if Java Flight Recorder already uses it, because profiling needs the JVM's own handler. */
    private static void handleForwardedSignals(IntConsumer handler) {
        FORWARDED_SIGNALS.forEach((name, number) -> {
            if (number != SIGUSR2 || !flightRecorderUsesSigusr2()) {
                SystemSignals.handle(name, () -> handler.accept(number));
            }
        });
    }

    /**
     * Installs the handlers. SIGQUIT and SIGWINCH trigger a shutdown, because the container images of some web servers
     * use them as their stop signal.
     */
    void install() {
        handleForwardedSignals(this::forward);
        var _ = checkSigusr2Reserved(); // Warns now if a recording is already running.
        if (ImageMode.current() == ImageMode.NATIVE_RUN) {
            SystemSignals.handle("QUIT", () -> System.exit(Kernel.SIGNAL_EXIT_BASE + SIGQUIT));
        } else {
            // The JVM does not let Java code handle SIGQUIT, so the C function alarm() is installed as its handler. It
            // takes the signal number, 3, as its delay, so SIGQUIT turns into a SIGALRM three seconds later.
            SystemSignals.handle("ALRM", ProgramSignals::onQuit);
            Kernel.convertToAlarm(SIGQUIT);
        }
        SystemSignals.handle("WINCH", () -> {
            if (!hasTerminal()) { // In a terminal, SIGWINCH only means that the window was resized.
                System.exit(Kernel.SIGNAL_EXIT_BASE + SIGWINCH);
            }
        });
    }

    /** Exits, unless the SIGQUIT came from a tool such as jcmd, which creates an attach file before it signals. */
    private static void onQuit() {
        var attachFile = "/.attach_pid" + ProcessHandle.current().pid();
        if (!new File("/proc/self/cwd" + attachFile).exists() && !new File("/tmp" + attachFile).exists()) {
            System.exit(Kernel.SIGNAL_EXIT_BASE + SIGQUIT);
        }
    }

    /**
     * Forwards a signal to the program. If no program is running, the signal is ignored, except that a SIGHUP caused by
     * closing the terminal stops this process.
     */
    private void forward(int number) {
        if (number == SIGUSR2 && checkSigusr2Reserved()) {
            return;
        }
        boolean forwarded = forwarder.test(number);
        if (!forwarded && number == SIGHUP && hadTerminal && !hasTerminal()) {
            System.exit(Kernel.SIGNAL_EXIT_BASE + SIGHUP);
        }
    }

    /**
     * Returns whether the flight recorder uses SIGUSR2, and logs a warning the first time that it does. A Java handler
     * cannot tell who sent a signal, so SIGUSR2 is no longer forwarded once a recording begins, which can be any time.
     */
    private boolean checkSigusr2Reserved() {
        if (!sigusr2Reserved.get() && flightRecorderUsesSigusr2() && !sigusr2Reserved.getAndSet(true)) {
            LOG.warn("SIGUSR2 is not forwarded to the program because Java Flight Recorder uses it in this JVM."
                    + " To use both, start Incumbent with _JAVA_SR_SIGNUM=40 in its environment.");
        }
        return sigusr2Reserved.get();
    }

    /**
     * Returns whether Java Flight Recorder has started sampling, for which HotSpot sends itself SIGUSR2 many times per
     * second to suspend threads. This looks for the sampler thread, because the flight recorder's API is not part of
     * every runtime, and a recording without sampling sends no signals.
     */
    private static boolean flightRecorderUsesSigusr2() {
        if (System.getenv().getOrDefault("_JAVA_SR_SIGNUM", "").matches(OTHER_SIGNAL)) {
            return false;
        }
        var threads = new File("/proc/self/task").listFiles();
        return threads != null && Arrays.stream(threads).anyMatch(ProgramSignals::isSampler);
    }

    private static boolean isSampler(File thread) {
        try {
            return Files.readString(thread.toPath().resolve("comm"), StandardCharsets.ISO_8859_1)
                    .matches(SAMPLER_THREAD);
        } catch (IOException _) {
            return false; // The thread has exited.
        }
    }

    /**
     * Returns whether this process has a controlling terminal. In /proc/self/stat, the fifth field after the
     * parenthesized command name is {@code tty_nr}, which is 0 without a terminal.
     */
    private static boolean hasTerminal() {
        try {
            var line = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
            return !line.matches("(?s).*\\) \\w( -?\\d+){3} 0 .*");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
