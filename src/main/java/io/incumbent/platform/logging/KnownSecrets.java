package io.incumbent.platform.logging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The secrets that this process has read from its configuration. They are removed from all output, because a library
 * or a server can repeat a secret in any message.
 *
 * <p>The state is static, because secrets are read and errors are printed before any bean exists.
 */
public final class KnownSecrets {

    /** A shorter value would match ordinary words and numbers. */
    private static final int MIN_LENGTH = 4;

    /**
     * Development passwords that are also words in ordinary messages. Replacing them would garble those messages, and
     * would reveal the password to anyone who knows the messages.
     */
    private static final Set<String> ORDINARY_WORDS = Set.of(
            "incumbent", "postgres", "postgresql", "redis", "password", "secret", "token", "default", "true", "false");

    private static final Map<String, Set<String>> BY_ORIGIN = new HashMap<>();

    /** Sorted from longest to shortest, so that a secret that contains another one is replaced completely. */
    private static volatile List<String> secrets = List.of();

    private KnownSecrets() {}

    /** Remembers a secret. It replaces the previous one from the same origin, which is a setting or a file. */
    public static void add(String origin, String secret) {
        put(origin, Stream.of(secret));
    }

    /** Remembers each password in the URLs, both as written and decoded. A '+' may mean a space or a plus sign. */
    public static void addFromUrls(String origin, String urls) {
        put(
                origin,
                UrlCredentials.passwords(urls)
                        .flatMap(password ->
                                Stream.of(password, decode(password), decode(password.replace("+", "%2B")))));
    }

    /** Replaces each secret, unless it is only a part of a longer word or number. */
    static String redact(String text) {
        var redacted = text;
        for (var secret : secrets) {
            int start = redacted.indexOf(secret);
            while (start >= 0) {
                int end = start + secret.length();
                if (!isInsideWord(redacted, start) && !isInsideWord(redacted, end)) {
                    redacted = redacted.substring(0, start) + UrlCredentials.REDACTED + redacted.substring(end);
                }
                start = redacted.indexOf(secret, start + 1);
            }
        }
        return redacted;
    }

    private static synchronized void put(String origin, Stream<String> values) {
        var spellings = values.flatMap(
                        value -> Stream.of(value, LogText.oneLine(value), URLEncoder.encode(value, UTF_8)))
                .filter(value ->
                        value.length() >= MIN_LENGTH && !ORDINARY_WORDS.contains(value.toLowerCase(Locale.ROOT)))
                .collect(Collectors.toSet());
        if (!spellings.equals(BY_ORIGIN.put(origin, spellings))) {
            secrets = BY_ORIGIN.values().stream()
                    .flatMap(Set::stream)
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .toList();
        }
    }

    private static boolean isInsideWord(String text, int index) {
        return index > 0
                && index < text.length()
                && Character.isLetterOrDigit(text.charAt(index - 1))
                && Character.isLetterOrDigit(text.charAt(index));
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, UTF_8);
        } catch (IllegalArgumentException _) {
            return text;
        }
    }
}
