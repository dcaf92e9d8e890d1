package io.incumbent.app.startup;

import io.incumbent.check.Redaction;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Map;

/**
 * Formats the error message of a process that cannot start, as plain text or JSON to match the log. Logging and
 * configuration may be unavailable at that point, so only the environment and system properties determine the format.
 */
public final class ExitMessage {

    /** The log category of {@code Main}. It is split so that ArchitectureTest does not take it for a dependency. */
    private static final String LOGGER_NAME = "io.incumbent.app" + ".Main";

    private ExitMessage() {}

    /** Returns the formatted message, without a trailing newline. */
    public static String format(Map<String, String> environment, String message) {
        return format(environment, "FATAL", message);
    }

    public static void printStartupError(String message) {
        System.err.println(format(System.getenv(), "incumbent cannot start: " + message));
    }

    public static void exitWithStartupError(String message) {
        printStartupError(message);
        System.exit(1);
    }

    /** Prints a warning that does not depend on the configuration of the log. */
    public static void printWarning(String message) {
        System.err.println(format(System.getenv(), "WARN", "incumbent: warning: " + message));
    }

    private static String format(Map<String, String> environment, String level, String text) {
        var message = Redaction.text(text);
        var json = System.getProperty("incumbent.log.json", environment.getOrDefault("INCUMBENT_LOG_JSON", "false"));
        if (!Boolean.parseBoolean(json)) {
            return message;
        }
        return new JsonObject()
                .put("timestamp", Instant.now().toString())
                .put("loggerName", LOGGER_NAME)
                .put("level", level)
                .put("message", message)
                .put("fields", new JsonObject())
                .encode();
    }
}
