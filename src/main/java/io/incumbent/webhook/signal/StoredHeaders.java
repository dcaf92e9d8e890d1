package io.incumbent.webhook.signal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The request headers that are stored with a signal, exactly as they were received, and its query string.
 *
 * @param text one line per header, in the form {@code name: value}, with one character per byte
 */
public record StoredHeaders(String text) {

    /** The header in which the query string is stored and delivered. */
    public static final String QUERY = "Incumbent-Query";

    /** Request headers that are never stored: credentials, those for a single HTTP exchange, and a forged query. */
    private static final Set<String> EXCLUDED = Set.of(
            "authorization",
            "connection",
            "content-encoding",
            "content-length",
            "content-type",
            "cookie",
            "expect",
            "host",
            "incumbent-query",
            "keep-alive",
            "proxy-authorization",
            "set-cookie",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    public static boolean isAllowed(String name) {
        return !EXCLUDED.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Serializes the given headers, preserving their order. */
    public static StoredHeaders of(List<Map.Entry<String, String>> headers) {
        var text = new StringBuilder();
        for (var header : headers) {
            text.append(header.getKey()).append(": ").append(header.getValue()).append('\n');
        }
        return new StoredHeaders(text.toString());
    }

    /** Returns the stored form of a value that was sent in UTF-8. */
    public static String encode(String value) {
        return new String(value.getBytes(UTF_8), ISO_8859_1);
    }

    /** The reverse of {@link #encode}. */
    public static String decode(String stored) {
        return new String(stored.getBytes(ISO_8859_1), UTF_8);
    }

    public StoredHeaders onlyAscii() {
        return new StoredHeaders(text.lines()
                .filter(US_ASCII.newEncoder()::canEncode)
                .map(line -> line + "\n")
                .collect(Collectors.joining()));
    }

    /** Returns the headers by name. The values of a repeated header are joined with commas, as HTTP allows. */
    public Map<String, String> values() {
        var values = new LinkedHashMap<String, String>();
        text.lines().forEach(line -> {
            int colon = line.indexOf(": ");
            values.merge(line.substring(0, colon), line.substring(colon + 2), (first, second) -> first + ", " + second);
        });
        return values;
    }
}
