package io.incumbent.webhook.intake.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Sha256;
import java.util.List;
import java.util.function.Consumer;

/**
 * A JSON value with a canonical form, which is the same for all equivalent JSON texts. The canonical form is only used
 * for hashing. It must never change, because the hashes are stored and retries of existing signals would turn into
 * conflicts.
 *
 * <p>The form follows RFC 8785: there is no whitespace, fields are sorted by the UTF-16 code units of their names, and
 * strings are escaped in only one way. The exception is numbers, which keep their exact value. RFC 8785 treats them as
 * doubles, so 9007199254740993 would equal 9007199254740992 and two different amounts of money could be mistaken for
 * duplicates.
 */
public sealed interface JsonValue {

    /** Passes the canonical form to the consumer, in chunks that never split a surrogate pair. */
    default void writeTo(Consumer<String> chunks) {
        CanonicalWriter.write(this, chunks);
    }

    /** Returns the SHA-256 hash of the canonical form. */
    default byte[] digest() {
        var digest = Sha256.newDigest();
        writeTo(chunk -> digest.update(chunk.getBytes(UTF_8)));
        return digest.digest();
    }

    default String canonical() {
        var text = new StringBuilder();
        writeTo(text::append);
        return text.toString();
    }

    /** A string, which can contain NUL and unpaired surrogates. */
    record JsonString(CharSequence value) implements JsonValue {}

    /** A number in the form produced by {@link CanonicalNumber}, or as it was written if it is very long. */
    record JsonNumber(String canonical) implements JsonValue {}

    record JsonBoolean(boolean value) implements JsonValue {}

    record JsonNull() implements JsonValue {}

    record JsonArray(List<JsonValue> values) implements JsonValue {}

    /** An object whose fields are sorted by name. Fields with the same name keep their order. */
    record JsonObject(List<Field> fields) implements JsonValue {}

    record Field(CharSequence name, JsonValue value) implements Comparable<Field> {
        @Override
        public int compareTo(Field other) {
            return CharSequence.compare(name, other.name);
        }
    }
}
