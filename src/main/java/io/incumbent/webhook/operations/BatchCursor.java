package io.incumbent.webhook.operations;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Identifies a bulk operation between two requests, which may reach different instances.
 *
 * @param last whether all signals have been handled, so that the next request only marks the operation as finished
 */
public record BatchCursor(UUID operation, boolean last) {

    private static final Pattern FORMAT = Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(\\.last)?");

    /** Parses the result of {@link #format}. Returns empty for any other text. */
    public static Optional<BatchCursor> parse(String text) {
        var matcher = FORMAT.matcher(text);
        return matcher.matches()
                ? Optional.of(new BatchCursor(UUID.fromString(matcher.group(1)), matcher.group(2) != null))
                : Optional.empty();
    }

    public String format() {
        return operation + (last ? ".last" : "");
    }
}
