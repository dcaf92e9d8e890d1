package io.incumbent.webhook.intake.json;

import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A JSON pointer (RFC 6901).
 *
 * @param tokens the unescaped reference tokens, each of which is a field name or an array index
 */
public record JsonPointer(String text, List<String> tokens) {

    /** The token with which {@link #findInEveryElement} selects all elements of an array. */
    public static final String EVERY_ELEMENT = "*";

    /** Limits the memory for one result. It is far more than providers send in a batch. */
    private static final int MAX_ELEMENTS = 50_000;

    /** Matches tokens that each start with a slash, and contain a tilde only as {@code ~0} or {@code ~1}. */
    private static final Pattern SYNTAX = Pattern.compile("(?:/(?:[^~/]|~[01])*+)*+");

    private static final Pattern ARRAY_INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");

    /** @throws ConfigurationException if the text is invalid. The error reports the given configuration key. */
    public static JsonPointer of(String key, String text) {
        return parse(text)
                .orElseThrow(() -> new ConfigurationException(
                        key + " is '" + text + "', but it must be a JSON pointer (RFC 6901), for example"
                                + " /data/id. Within a field name, write ~ as ~0 and / as ~1."));
    }

    /** Returns the pointer, or empty if the text is invalid. */
    public static Optional<JsonPointer> parse(String text) {
        if (!SYNTAX.matcher(text).matches()) {
            return Optional.empty();
        }
        var tokens = Arrays.stream(text.split("/", -1))
                .skip(1)
                .map(token -> token.replace("~1", "/").replace("~0", "~"))
                .toList();
        return Optional.of(new JsonPointer(text, tokens));
    }

    /**
     * Returns the value that this pointer refers to, or empty if it is missing or null. If a field name is repeated,
     * the last field is used, as in most JSON parsers.
     */
    public Optional<JsonValue> find(JsonValue root) {
        var found = Optional.of(root);
        for (var token : tokens) {
            found = found.flatMap(value -> child(value, token));
        }
        return found.filter(value -> !(value instanceof JsonValue.JsonNull));
    }

    /**
     * Returns all values that this pointer refers to, where the token {@code *} selects every element of an array. The
     * result is empty if any element lacks the value, or if there are more than {@link #MAX_ELEMENTS}.
     */
    public List<JsonValue> findInEveryElement(JsonValue root) {
        var found = new ArrayList<JsonValue>();
        return collect(root, 0, found) ? found : List.of();
    }

    /** Searches depth first, so that only the results are in memory. Returns false to discard all results. */
    private boolean collect(JsonValue value, int depth, List<JsonValue> found) {
        if (depth == tokens.size()) {
            found.add(value);
            return found.size() <= MAX_ELEMENTS;
        }
        var token = tokens.get(depth);
        var selected = value instanceof JsonValue.JsonArray(var elements) && token.equals(EVERY_ELEMENT)
                ? elements
                : child(value, token).map(List::of).orElse(List.of());
        return !selected.isEmpty() && selected.stream().allMatch(child -> collect(child, depth + 1, found));
    }

    private static Optional<JsonValue> child(JsonValue parent, String token) {
        if (parent instanceof JsonValue.JsonArray(var values)
                && ARRAY_INDEX.matcher(token).matches()) {
            int index = Integer.parseInt(token);
            return index < values.size() ? Optional.of(values.get(index)) : Optional.empty();
        }
        return parent instanceof JsonValue.JsonObject(var fields) ? lastFieldNamed(token, fields) : Optional.empty();
    }

    private static Optional<JsonValue> lastFieldNamed(String name, List<JsonValue.Field> sortedFields) {
        int index = Collections.binarySearch(sortedFields, new JsonValue.Field(name, new JsonValue.JsonNull()));
        if (index < 0) {
            return Optional.empty();
        }
        while (index + 1 < sortedFields.size()
                && name.contentEquals(sortedFields.get(index + 1).name())) {
            index++;
        }
        return Optional.of(sortedFields.get(index).value());
    }

    @Override
    public String toString() {
        return text;
    }
}
