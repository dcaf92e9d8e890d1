package io.incumbent.platform.logging;

import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jboss.logging.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Writes log messages through JBoss Logging. A {@link LogMessage} is passed as the only parameter of the log record,
 * where {@link LogFilter} picks up its fields. A plain string is logged without fields.
 *
 * <p>Building a message allocates memory, so guard DEBUG statements on hot paths with {@link #isDebugEnabled()}.
 */
public final class Log {

    private static final String ROOT_PACKAGE = "io.incumbent.";

    /** Parent packages that exist only to organize the source tree. They are omitted from log categories. */
    private static final List<String> GROUPING_PACKAGES =
            List.of(ROOT_PACKAGE + "election.", ROOT_PACKAGE + "platform.", ROOT_PACKAGE + "webhook.");

    /** The packages whose category differs from their name. Operators rely on a category even if its code moves. */
    private static final Map<String, String> RENAMED_PACKAGES = Map.of(
            "election.monitoring", "coordinator",
            "webhook.intake.buffer", "intake",
            "webhook.intake.rejection", "intake",
            "webhook.intake.schedule", "intake",
            "webhook.intake.write", "intake",
            "webhook.retention", "intake");

    private static volatile Level progressLevel = Level.INFO;

    private final Logger logger;

    private Log(String name) {
        this.logger = Logger.getLogger(category(name));
    }

    /** Returns a log that uses the {@linkplain #category category} of a class. */
    public static Log of(Class<?> type) {
        return new Log(type.getName());
    }

    /** Returns a log that uses the {@linkplain #category category} of the package that contains a class. */
    public static Log ofPackage(Class<?> type) {
        return new Log(type.getPackageName());
    }

    /**
     * Returns the log category for a class or package name. Unless the package is in {@link #RENAMED_PACKAGES}, that is
     * the name without its grouping package: {@code io.incumbent.webhook.intake} becomes {@code io.incumbent.intake}.
     * Operators set log levels by category, so the documented categories must not change.
     */
    public static String category(String name) {
        for (var renamed : RENAMED_PACKAGES.entrySet()) {
            var prefix = ROOT_PACKAGE + renamed.getKey();
            if (name.startsWith(prefix)) {
                return ROOT_PACKAGE + renamed.getValue() + name.substring(prefix.length());
            }
        }
        for (var prefix : GROUPING_PACKAGES) {
            if (name.startsWith(prefix)) {
                return ROOT_PACKAGE + name.substring(prefix.length());
            }
        }
        return name;
    }

    /** Raises {@link #progress} to WARN, for {@code incumbent run}, which hides INFO by default. */
    public static void logProgressAsWarnings() {
        progressLevel = Level.WARN;
    }

    public boolean isDebugEnabled() {
        return logger.isDebugEnabled();
    }

    public boolean isInfoEnabled() {
        return logger.isInfoEnabled();
    }

    public void debug(String text) {
        log(Level.DEBUG, text, null);
    }

    public void debug(String text, Throwable cause) {
        log(Level.DEBUG, text, cause);
    }

    public void debug(LogMessage message) {
        log(Level.DEBUG, message);
    }

    public void debug(LogMessage message, Throwable cause) {
        log(Level.DEBUG, message, cause);
    }

    public void info(String text) {
        log(Level.INFO, text, null);
    }

    public void info(LogMessage message) {
        log(Level.INFO, message);
    }

    /** Logs a normal event that {@code incumbent run} shows unless {@code --quiet} is set. */
    public void progress(String text) {
        log(progressLevel, text, null);
    }

    public void progress(LogMessage message) {
        log(progressLevel, message);
    }

    public void warn(String text) {
        log(Level.WARN, text, null);
    }

    public void warn(LogMessage message) {
        log(Level.WARN, message);
    }

    public void error(LogMessage message) {
        log(Level.ERROR, message);
    }

    public void error(LogMessage message, Throwable cause) {
        log(Level.ERROR, message, cause);
    }

    public void error(String text) {
        log(Level.ERROR, text, null);
    }

    public void fatal(String text) {
        log(Level.FATAL, text, null);
    }

    public void fatal(String text, Throwable cause) {
        log(Level.FATAL, text, cause);
    }

    public void fatal(LogMessage message) {
        log(Level.FATAL, message);
    }

    public void log(Level level, LogMessage message) {
        log(level, message, null);
    }

    /** Logs a message, followed by the stack trace of {@code cause} unless it is null. */
    public void log(Level level, LogMessage message, @Nullable Throwable cause) {
        logger.logf(Log.class.getName(), level, cause, "%s", message);
    }

    private void log(Level level, String text, @Nullable Throwable cause) {
        if (logger.isEnabled(level)) {
            log(level, LogMessage.of(text), cause);
        }
    }
}
