package io.incumbent.webhook.operations;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The position of a bulk operation between two requests, which may reach different instances.
 *
 * @param command the ID of the operation in the audit trail, or 0 if the operation only counts
 * @param after the last signal ID that has been scanned
 */
public record BatchCursor(long command, UUID after) {

    private static final Pattern FORMAT =
            Pattern.compile("([0-9]{1,18})\\.([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    /** Parses the result of {@link #format}. Returns empty for any other text. */
    public static Optional<BatchCursor> parse(String text) {
        var matcher = FORMAT.matcher(text);
        return matcher.matches()
                ? Optional.of(new BatchCursor(Long.parseLong(matcher.group(1)), UUID.fromString(matcher.group(2))))
                : Optional.empty();
    }

    public String format() {
        return command + "." + after;
    }
}
