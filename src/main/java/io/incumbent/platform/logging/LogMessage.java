package io.incumbent.platform.logging;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable log message that consists of text and {@code key=value} fields. Each field appears in the text where it
 * was added, and is also kept as data for the JSON log:
 *
 * <pre>{@code
 * // schedule changed name=nightly old="0 2 * * *": missed runs are skipped
 * LogMessage.of("schedule changed")
 *         .with("name", name)
 *         .withQuoted("old", expression)
 *         .append(": missed runs are skipped");
 * }</pre>
 *
 * <p>The text is never parsed, so untrusted input cannot add or override a field. Line breaks and other unprintable
 * characters are replaced with spaces.
 */
public final class LogMessage {

    private final String text;
    private final Map<String, String> fields;

    private LogMessage(String text, Map<String, String> fields) {
        this.text = text;
        this.fields = fields;
    }

    public static LogMessage of(String text) {
        return new LogMessage(text, Map.of());
    }

    /** Returns a copy that ends with a space and {@code key=value}. */
    public LogMessage with(String key, @Nullable Object value) {
        return withField(key, value, "");
    }

    /** Returns a copy that ends with a space and {@code key="value"}. Use it for values that may contain spaces. */
    public LogMessage withQuoted(String key, @Nullable Object value) {
        return withField(key, value, "\"");
    }

    /** Returns a copy that ends with the given text, for example to continue a sentence after a field. */
    public LogMessage append(String suffix) {
        return new LogMessage(text + suffix, fields);
    }

    /** Returns a copy that ends with the text of another message and includes its fields. */
    public LogMessage append(LogMessage suffix) {
        var merged = new LinkedHashMap<>(fields);
        suffix.fields.forEach(merged::putIfAbsent);
        return new LogMessage(text + suffix.text, merged);
    }

    /** Returns the complete message, including its fields, as a single line. */
    public String text() {
        return LogText.toPrintable(text);
    }

    /** Returns the fields in the order in which they were added. If a key was added twice, its first value is used. */
    public Map<String, String> fields() {
        return Collections.unmodifiableMap(fields);
    }

    private LogMessage withField(String key, @Nullable Object value, String quote) {
        var valueText = LogText.toPrintable(String.valueOf(value));
        var extended = new LinkedHashMap<>(fields);
        extended.putIfAbsent(key, valueText);
        return new LogMessage(text + " " + key + "=" + quote + valueText + quote, extended);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogMessage message && text.equals(message.text) && fields.equals(message.fields);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns {@link #text()}. Log formatters rely on this. */
    @Override
    public String toString() {
        return text();
    }
}
