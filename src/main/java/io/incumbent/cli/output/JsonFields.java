package io.incumbent.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.time.Instant;

/** Formats single fields of a JSON response. A missing value is shown as {@link #NONE}. */
public final class JsonFields {

    public static final String NONE = "-";

    private JsonFields() {}

    public static String elapsedSince(JsonNode node, String name) {
        try {
            var elapsed = Duration.between(Instant.parse(text(node, name)), Instant.now());
            return DurationText.of(Duration.ofSeconds(Math.max(0, elapsed.toSeconds())));
        } catch (RuntimeException e) {
            return NONE;
        }
    }

    /** Returns a field that holds fractional seconds, rounded to milliseconds. */
    static Duration seconds(JsonNode node, String name) {
        return Duration.ofMillis(Math.round(node.path(name).asDouble() * 1000));
    }

    /** Returns a timestamp without fractional seconds. */
    static String time(JsonNode node, String name) {
        return text(node, name).replaceAll("\\.\\d+", "");
    }

    public static String text(JsonNode node, String name) {
        var value = node.path(name);
        return value.isMissingNode() || value.isNull() ? NONE : value.asText();
    }
}
