package io.incumbent.run.process;

import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.OpenFileLimit;
import io.incumbent.platform.os.SignalState;
import io.incumbent.platform.os.SystemCallException;
import io.quarkus.runtime.ImageMode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The process attributes that Incumbent changes for itself, as they were when it was started. The program gets these
 * original values. Other attributes, such as the umask and the remaining limits, reach the program by inheritance.
 */
public record InheritedState(long openFileLimit, SignalState signals) {

    private static @Nullable InheritedState atStartup;

    /**
     * Records the attributes, and then raises the soft limit on open files for this process. Later calls return the
     * same result. The first call must happen before any signal handlers are installed.
     */
    public static synchronized InheritedState capture() {
        if (atStartup == null) {
            // These two signals are never passed on as ignored or blocked, because stopping the program depends on
            // SIGTERM, and the supervisor depends on SIGCHLD.
            var signals = SignalState.current().without(Kernel.SIGTERM).without(Kernel.SIGCHLD);
            atStartup = new InheritedState(originalOpenFileLimit(), signals);
            try {
                OpenFileLimit.raise();
            } catch (SystemCallException e) {
                System.err.println("incumbent: " + e.getMessage()); // Logging is not set up yet.
            }
        }
        return atStartup;
    }

    /**
     * Returns the soft limit that this process was started with. Unless it has {@code -XX:-MaxFDLimit}, a JVM raises
     * the soft limit to the hard limit. The best estimate is then the parent's soft limit, if the hard limits match.
     */
    private static long originalOpenFileLimit() {
        var own = OpenFileLimit.current();
        boolean isOriginal = own.soft() < own.hard()
                || ImageMode.current() == ImageMode.NATIVE_RUN
                || Kernel.readProcSelf("cmdline", StandardCharsets.ISO_8859_1).stream()
                        .takeWhile(argument -> !argument.equals("run")) // The rest may be the program's options.
                        .anyMatch("-XX:-MaxFDLimit"::equals);
        if (isOriginal) {
            return own.soft();
        }
        return OpenFileLimit.ofParent()
                .filter(parent -> parent.hard() == own.hard())
                .orElse(own)
                .soft();
    }
}
