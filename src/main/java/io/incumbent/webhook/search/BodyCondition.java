package io.incumbent.webhook.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.incumbent.webhook.intake.json.JsonPointer;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Requires a value in a JSON body. It matches a string with exactly this text. If the text is itself a JSON number,
 * {@code true}, {@code false} or {@code null}, it also matches that value, and numbers are compared numerically.
 */
public record BodyCondition(JsonPointer pointer, String value) {

    /** Completes the sentence "It must be ...". */
    public static final String SYNTAX = "a JSON pointer and a value, such as /data/object/customer=cus_007";

    /** The exponent is limited, so that PostgreSQL can represent the number. */
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]{1,4})?");

    private static final Pattern KEYWORD = Pattern.compile("true|false|null");

    /** Matches what JSON can write with a short escape, and what has a meaning in a LIKE pattern. */
    private static final Pattern SPECIAL_CHARACTERS = Pattern.compile("[\"\\\\/%]+");

    /** Matches a token that can only be a field name, and has no meaning in a regular expression. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_][-A-Za-z0-9_]*");

    /** Parses {@code pointer=value}. Returns empty for any other text. */
    public static Optional<BodyCondition> parse(String text) {
        var parts = text.split("=", 2);
        return parts.length == 2 && text.startsWith("/")
                ? JsonPointer.parse(parts[0]).map(pointer -> new BodyCondition(pointer, parts[1]))
                : Optional.empty();
    }

    /** Returns the tokens of a pointer as a PostgreSQL array literal. */
    static String toPath(JsonPointer pointer) {
        return pointer.tokens().stream()
                .map(token -> '"' + token.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(joining(",", "{", "}"));
    }

    /** Returns the value if it is a JSON value other than a string. */
    Optional<String> literal() {
        return Optional.of(value).filter(NUMBER.asMatchPredicate().or(KEYWORD.asMatchPredicate()));
    }

    /** Returns a LIKE pattern that every matching body satisfies, unless the body contains Unicode escapes. */
    byte[] likePattern() {
        var text = NUMBER.matcher(value).matches() ? "" : value;
        return ("%" + SPECIAL_CHARACTERS.matcher(text).replaceAll("%").replace("_", "\\_") + "%").getBytes(UTF_8);
    }

    /**
     * Like {@link #likePattern}, but a regular expression for a number. All of its spellings, such as 150, 150.0 and
     * 1.5e2, have the same significant digits.
     */
    Optional<String> numberPattern() {
        if (!NUMBER.matcher(value).matches()) {
            return Optional.empty();
        }
        var digits =
                new BigDecimal(value).stripTrailingZeros().unscaledValue().abs().toString();
        var name = pointer.tokens().getLast();
        var field = PLAIN_NAME.matcher(name).matches() ? '"' + name + "\"\\s*:\\s*\"?-?" : "";
        return Optional.of(field + "[0.]*" + String.join("\\.?", digits.split("", 0)) + "[0.]*[^0-9.]");
    }

    @Override
    public String toString() {
        return pointer + "=" + value;
    }
}
