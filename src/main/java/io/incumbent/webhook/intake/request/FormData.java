package io.incumbent.webhook.intake.request;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The fields of an {@code application/x-www-form-urlencoded} body. Query string decoders are not suitable for it,
 * because they stop at {@code #} or after a number of fields. The signature check would then miss the rest of
 * the body, which would be delivered unverified.
 *
 * @param fields the names and values, with each byte as one character. Decoded text could take six times the memory.
 */
public record FormData(Map<String, List<String>> fields) {

    public static final FormData EMPTY = new FormData(Map.of());

    /** Limits the memory that an unauthenticated request can use. */
    static final int MAX_FIELDS = 10_000;

    /** Parses a body. A body with too many fields is treated as having none, so that it is never partly verified. */
    public static FormData parse(byte[] body) {
        var fields = new HashMap<String, List<String>>();
        int count = 0;
        int start = 0;
        while (start < body.length) {
            int end = indexOf(body, '&', start, body.length);
            if (end > start) {
                if (++count > MAX_FIELDS) {
                    return EMPTY;
                }
                int equalsSign = indexOf(body, '=', start, end);
                fields.computeIfAbsent(decode(body, start, equalsSign), _ -> new ArrayList<>(1))
                        .add(decode(body, Math.min(equalsSign + 1, end), end));
            }
            start = end + 1;
        }
        return new FormData(fields);
    }

    public Optional<byte[]> first(String name) {
        return Optional.ofNullable(fields.get(name))
                .map(values -> values.getFirst().getBytes(ISO_8859_1));
    }

    /**
     * Concatenates the name and value of every field, sorted by name and then by value, as Twilio does for its
     * signature. A pair that occurs more than once is included once.
     */
    public byte[] sortedPairs() {
        var text = new StringBuilder();
        new TreeMap<>(fields)
                .forEach((name, values) ->
                        new TreeSet<>(values).forEach(value -> text.append(name).append(value)));
        return text.toString().getBytes(ISO_8859_1);
    }

    /** Returns the index of the character, or {@code end} if the range does not contain it. */
    private static int indexOf(byte[] bytes, char wanted, int start, int end) {
        int index = start;
        while (index < end && bytes[index] != wanted) {
            index++;
        }
        return index;
    }

    /** Decodes a name or value. A percent sign that does not start an escape sequence is kept. */
    private static String decode(byte[] bytes, int start, int end) {
        var decoded = new ByteArrayOutputStream(end - start);
        int i = start;
        while (i < end) {
            if (bytes[i] == '%'
                    && i + 2 < end
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2])) {
                decoded.write(HexFormat.fromHexDigit(bytes[i + 1]) * 16 + HexFormat.fromHexDigit(bytes[i + 2]));
                i += 3;
            } else {
                decoded.write(bytes[i] == '+' ? ' ' : bytes[i]);
                i++;
            }
        }
        return decoded.toString(ISO_8859_1);
    }
}
