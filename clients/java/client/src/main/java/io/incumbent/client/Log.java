package io.incumbent.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** The client's log. A log handler that throws must not end a thread that the work's safety depends on. */
final class Log {

    private static final String NAME = "io.incumbent.client";

    /** Remembered because java.util.logging also forgets its levels at shutdown. */
    private static volatile boolean infoEnabled = true;

    private Log() {}

    static void log(Level level, String message) {
        guarded(() -> write(level, message, Optional.empty()));
    }

    static void log(Level level, String message, Throwable cause) {
        guarded(() -> write(level, message, Optional.of(cause)));
    }

    private static void write(Level level, String message, Optional<Throwable> cause) {
        // Not kept in a static field, because a native image would create the logger at build time.
        var logger = System.getLogger(NAME);
        cause.ifPresentOrElse(it -> logger.log(level, message, it), () -> logger.log(level, message));
        if (!JvmShutdown.isInProgress()) {
            infoEnabled = logger.isLoggable(Level.INFO);
        } else if (level.compareTo(infoEnabled ? Level.INFO : Level.WARNING) >= 0 && hasLostItsHandlers(logger)) {
            System.err.println(String.join(" ", level.getName(), NAME, "-", message));
            if (cause.isPresent()) { // Linking a method reference here would delay the failover.
                cause.get().printStackTrace();
            }
        }
    }

    /** A shutdown hook of java.util.logging removes all handlers, including the bridge that Spring Boot installs. */
    private static boolean hasLostItsHandlers(Logger logger) {
        return logger.getClass().getName().startsWith("sun.util.logging.")
                && java.util.logging.Logger.getLogger("").getHandlers().length == 0;
    }

    private static void guarded(Runnable logging) {
        try {
            logging.run();
        } catch (RuntimeException | Error ignored) {
            // There is nowhere left to report this.
        }
    }
}
