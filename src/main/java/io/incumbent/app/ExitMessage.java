package io.incumbent.app;

import io.incumbent.check.Redaction;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Map;

/**
 * Formats the error message of a process that cannot start, as plain text or JSON to match the log. Logging and
 * configuration may be unavailable at that point, so only the environment and system properties determine the format.
 */
final class ExitMessage {

    private static final String JSON_LOG_VARIABLE = "INCUMBENT_LOG_JSON";
    private static final String JSON_LOG_PROPERTY = "incumbent.log.json";

    private ExitMessage() {}

    /** Returns the formatted message, without a trailing newline. */
    static String format(Map<String, String> environment, String message) {
        return format(environment, "FATAL", message);
    }

    /** Formats a warning that is printed before logging is configured. */
    static String formatWarning(Map<String, String> environment, String message) {
        return format(environment, "WARN", "incumbent: warning: " + message);
    }

    private static String format(Map<String, String> environment, String level, String text) {
        var message = Redaction.text(text);
        return Boolean.parseBoolean(
                        System.getProperty(JSON_LOG_PROPERTY, environment.getOrDefault(JSON_LOG_VARIABLE, "false")))
                ? new JsonObject()
                        .put("timestamp", Instant.now().toString())
                        .put("loggerName", Main.class.getName())
                        .put("level", level)
                        .put("message", message)
                        .put("fields", new JsonObject())
                        .encode()
                : message;
    }
}
