package io.incumbent.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** The client's log. A log handler that throws must not end a thread that the work's safety depends on. */
final class Log {

    private Log() {}

    /** Not kept in a static field, because a native image would create the logger at build time. */
    private static Logger logger() {
        return System.getLogger("io.incumbent.client");
    }

    static void log(Level level, String message) {
        guarded(() -> logger().log(level, message));
    }

    static void log(Level level, String message, Throwable cause) {
        guarded(() -> logger().log(level, message, cause));
    }

    private static void guarded(Runnable logging) {
        try {
            logging.run();
        } catch (RuntimeException | Error ignored) {
            // There is nowhere left to report this.
        }
    }
}
