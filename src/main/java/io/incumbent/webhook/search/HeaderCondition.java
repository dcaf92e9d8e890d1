package io.incumbent.webhook.search;

import io.incumbent.webhook.intake.request.Location;
import java.util.Locale;
import java.util.Optional;

/**
 * Requires a stored header with exactly this value.
 *
 * @param name the name in lowercase
 */
public record HeaderCondition(String name, String value) {

    /** Completes the sentence "It must be ...". */
    public static final String SYNTAX = "a header name and a value, such as X-GitHub-Event=push";

    /** Parses {@code name=value} or {@code name: value}. Returns empty for any other text. */
    public static Optional<HeaderCondition> parse(String text) {
        var parts = text.split("[=:]", 2);
        var name = parts[0].strip();
        return parts.length == 2 && Location.HEADER_NAME.matcher(name).matches()
                ? Optional.of(new HeaderCondition(name.toLowerCase(Locale.ROOT), parts[1].strip()))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return name + "=" + value;
    }
}
