package io.incumbent.webhook.intake.json;

import java.util.function.Consumer;

/** Writes the canonical form of a value in chunks, because it can be eight times as long as the body. */
final class CanonicalWriter {

    private static final int CHUNK_LENGTH = 8192;

    private final StringBuilder out = new StringBuilder();
    private final Consumer<String> chunks;

    private CanonicalWriter(Consumer<String> chunks) {
        this.chunks = chunks;
    }

    static void write(JsonValue value, Consumer<String> chunks) {
        var writer = new CanonicalWriter(chunks);
        writer.append(value);
        chunks.accept(writer.out.toString());
    }

    private void append(JsonValue value) {
        flushIfFull();
        switch (value) {
            case JsonValue.JsonString string -> quote(string.value());
            case JsonValue.JsonNumber number -> out.append(number.canonical());
            case JsonValue.JsonBoolean bool -> out.append(bool.value());
            case JsonValue.JsonNull _ -> out.append("null");
            case JsonValue.JsonArray array -> {
                out.append('[');
                var separator = "";
                for (var item : array.values()) {
                    out.append(separator);
                    append(item);
                    separator = ",";
                }
                out.append(']');
            }
            case JsonValue.JsonObject object -> {
                out.append('{');
                var separator = "";
                for (var field : object.fields()) {
                    out.append(separator);
                    quote(field.name());
                    out.append(':');
                    append(field.value());
                    separator = ",";
                }
                out.append('}');
            }
        }
    }

    private void quote(CharSequence value) {
        out.append('"');
        int copiedUpTo = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                out.append(value, copiedUpTo, i).append('\\').append(escape(c));
                copiedUpTo = i + 1;
                flushIfFull();
            } else if (i - copiedUpTo >= CHUNK_LENGTH && !Character.isLowSurrogate(c)) { // Never split a pair.
                out.append(value, copiedUpTo, i);
                copiedUpTo = i;
                flushIfFull();
            }
        }
        // Appending a String is a bulk copy, unlike appending a range of characters.
        out.append(value.subSequence(copiedUpTo, value.length())).append('"');
    }

    private void flushIfFull() {
        if (out.length() >= CHUNK_LENGTH) {
            chunks.accept(out.toString());
            out.setLength(0);
        }
    }

    private static String escape(char c) {
        return switch (c) {
            case '"', '\\' -> String.valueOf(c);
            case '\b' -> "b";
            case '\t' -> "t";
            case '\n' -> "n";
            case '\f' -> "f";
            case '\r' -> "r";
            default -> String.format("u%04x", (int) c);
        };
    }
}
