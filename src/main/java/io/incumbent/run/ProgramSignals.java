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

    private final IntPredicate forwarder;
    private final boolean hadTerminal = hasTerminal();
    private final AtomicBoolean sigusr2Reserved = new AtomicBoolean();

    /**
     * Creates the handlers without installing them.
     *
     * @param forwarder sends a signal number to the program, and returns false if no program is running
     */
    ProgramSignals(IntPredicate forwarder) {
        this.forwarder = forwarder;
    }

    /** Ignores the forwarded signals until {@link #install} is called, so that they do not terminate this process. */
    public static void ignoreForwardedSignals() {
        handleForwardedSignals(_ -> {});
    }

    /** If the flight recorder already uses SIGUSR2, the JVM's handler stays in place so that profiling works. */
    private static void handleForwardedSignals(IntConsumer handler) {
        FORWARDED_SIGNALS.forEach((name, number) -> {
            if (number != SIGUSR2 || !FlightRecorderSignal.isSigusr2()) {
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
        var _ = checkSigusr2Reserved();
        if (ImageMode.current() == ImageMode.NATIVE_RUN) {
            SystemSignals.handle("QUIT", () -> System.exit(Kernel.SIGNAL_EXIT_BASE + SIGQUIT));
        } else {
            // The JVM does not let Java code handle SIGQUIT. With alarm() as its native handler, the signal number
            // becomes the delay, so SIGQUIT turns into a SIGALRM three seconds later.
            SystemSignals.handle("ALRM", ProgramSignals::onQuit);
            Kernel.convertToAlarm(SIGQUIT);
        }
        SystemSignals.handle("WINCH", () -> {
            if (!hasTerminal()) { // In a terminal, SIGWINCH only means that the window was resized.
                System.exit(Kernel.SIGNAL_EXIT_BASE + SIGWINCH);
            }
        });
    }

    /**
     * Exits, unless the SIGQUIT came from a tool such as jcmd, which creates an attach file before it sends the signal.
     */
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
     * Returns whether the flight recorder uses SIGUSR2, and logs a warning the first time that it does. A recording can
     * begin at any time, and a Java handler cannot tell who sent a signal.
     */
    private boolean checkSigusr2Reserved() {
        if (!sigusr2Reserved.get() && FlightRecorderSignal.isSigusr2() && !sigusr2Reserved.getAndSet(true)) {
            LOG.warn("SIGUSR2 is not forwarded to the program because Java Flight Recorder uses it in this JVM."
                    + " To use both, start Incumbent with _JAVA_SR_SIGNUM=40 in its environment.");
        }
        return sigusr2Reserved.get();
    }

    /**
     * Returns whether this process has a controlling terminal. In /proc/self/stat, {@code tty_nr} is the fifth field
     * after the parenthesized command name.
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
