package io.incumbent.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A field of a {@link JsonBody}, before validation.
 *
 * <p>Each {@code as} method returns an empty result if the field is missing or null, and throws a
 * {@link ProblemException} that names the field if its type or value is wrong.
 */
public final class JsonField {

    private final String name;
    private final Optional<JsonNode> value;

    JsonField(String name, Optional<JsonNode> value) {
        this.name = name;
        this.value = value;
    }

    public Optional<Integer> asInteger(int min, int max) {
        return asLong(min, max).map(Long::intValue);
    }

    /** Also accepts a value such as 30.0, because some JSON libraries write integers that way. */
    public Optional<Long> asLong(long min, long max) {
        return convert(
                "an integer from " + min + " to " + max,
                node -> Optional.of(node)
                        .filter(number -> number.canConvertToExactIntegral() && number.canConvertToLong())
                        .map(JsonNode::longValue)
                        .filter(number -> number >= min && number <= max));
    }

    public Optional<Duration> asSeconds(int min, int max) {
        return asInteger(min, max).map(Duration::ofSeconds);
    }

    public Optional<Boolean> asBoolean() {
        return convert("true or false", node -> node.isBoolean() ? Optional.of(node.booleanValue()) : Optional.empty());
    }

    /** Accepts a string of any length and content. */
    public Optional<String> asString() {
        return convert("a string", JsonField::text);
    }

    /** Accepts a non-empty string without control characters. */
    public Optional<String> asSingleLine(int maxLength) {
        var expected = "a single-line string of 1 to " + maxLength + " characters";
        return convert(expected, node -> text(node).filter(line -> LogText.isStorable(line, 1, maxLength)));
    }

    /** Accepts a string that the parser accepts. */
    <T> Optional<T> asParsed(String expected, Function<String, Optional<T>> parser) {
        return convert(expected, node -> text(node).flatMap(parser));
    }

    /** Accepts an array of strings that the parser accepts. */
    <T> Optional<List<T>> asParsedArray(String expected, Function<String, Optional<T>> parser) {
        return convert("an array in which each element is " + expected, node -> {
            var parsed = node.valueStream()
                    .flatMap(element -> text(element).flatMap(parser).stream())
                    .toList();
            return node.isArray() && parsed.size() == node.size() ? Optional.of(parsed) : Optional.empty();
        });
    }

    /** Accepts a non-empty array whose elements all match the pattern. */
    public Optional<List<String>> asNames(Pattern pattern) {
        return convert(
                "a non-empty array of names, such as [\"shop\"]",
                node -> Optional.of(node)
                        .filter(array -> array.isArray() && !array.isEmpty())
                        .map(array -> array.valueStream().map(JsonNode::asText).toList())
                        .filter(names -> names.stream().allMatch(pattern.asMatchPredicate())));
    }

    /**
     * Returns the exception that rejects this field.
     *
     * @param expected completes the sentence "The field must be ..."
     */
    public ProblemException invalid(String expected) {
        var received = value.map(node -> LogText.sanitizeValue(node.isTextual() ? node.textValue() : node.toString()));
        return new ProblemException(Problem.badField(name, expected, received));
    }

    private <T> Optional<T> convert(String expected, Function<JsonNode, Optional<T>> converter) {
        return value.map(node -> converter.apply(node).orElseThrow(() -> invalid(expected)));
    }

    private static Optional<String> text(JsonNode node) {
        return Optional.ofNullable(node.textValue());
    }
}
