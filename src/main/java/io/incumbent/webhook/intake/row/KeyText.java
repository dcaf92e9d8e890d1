package io.incumbent.webhook.intake.row;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.intake.json.JsonValue;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Converts any value that a sender supplies to text that can be used as an idempotency key or ordering key. PostgreSQL
 * cannot store NUL or unpaired surrogates in a text column, and it limits the size of an index entry.
 */
public final class KeyText {

    public static final int MAX_LENGTH = 255;

    private static final int CHUNK_LENGTH = 8192;

    private KeyText() {}

    /** Returns the value itself if it is short and printable, and otherwise its SHA-256 hash. */
    public static String of(CharSequence value) {
        return fromChunks(chunks -> {
            for (int start = 0; start < value.length(); ) {
                int end = Math.min(value.length(), start + CHUNK_LENGTH);
                if (end < value.length() && Character.isLowSurrogate(value.charAt(end))) {
                    end++; // Do not split a surrogate pair.
                }
                chunks.accept(value.subSequence(start, end).toString());
                start = end;
            }
        });
    }

    /** Uses the text of a string, and the canonical form of any other value. */
    public static String of(JsonValue value) {
        return value instanceof JsonValue.JsonString(var text) ? of(text) : fromChunks(value::writeTo);
    }

    /** Text that can be read repeatedly. It is passed in chunks, because a value can be as large as a body. */
    private interface ChunkedText {
        void forEachChunk(Consumer<String> action);
    }

    private static String fromChunks(ChunkedText text) {
        var prefix = new StringBuilder(); // Holds the whole text, unless that is longer than MAX_LENGTH.
        var hasLoneSurrogate = new AtomicBoolean();
        text.forEachChunk(chunk -> {
            if (prefix.length() <= MAX_LENGTH) {
                prefix.append(chunk);
            }
            // codePoints() combines each valid pair, so any surrogate that remains is unpaired.
            if (chunk.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
                hasLoneSurrogate.set(true);
            }
        });
        if (!hasLoneSurrogate.get()
                && prefix.length() <= MAX_LENGTH
                && prefix.chars().noneMatch(Character::isISOControl)) {
            return prefix.toString();
        }
        var digest = Sha256.newDigest();
        text.forEachChunk(chunk -> digest.update(hasLoneSurrogate.get() ? codeUnits(chunk) : chunk.getBytes(UTF_8)));
        return ofDigest(digest.digest());
    }

    /** Returns the hash of a key that the database's encoding cannot represent. */
    public static String hash(String key) {
        return ofDigest(Sha256.of(key.getBytes(UTF_8)));
    }

    static String ofDigest(byte[] digest) {
        return "sha256:" + HexFormat.of().formatHex(digest);
    }

    /** Returns the UTF-16 code units. A charset would replace every unpaired surrogate with the same character. */
    private static byte[] codeUnits(String value) {
        var bytes = ByteBuffer.allocate(value.length() * Character.BYTES);
        bytes.asCharBuffer().put(value);
        return bytes.array();
    }
}
