package io.incumbent.webhook.intake.request;

import io.incumbent.webhook.intake.json.JsonValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Looks up the values of a request by {@link Location}.
 *
 * @param headers returns all values of a header by its case-insensitive name
 * @param query returns all values of a query parameter. For the empty name, it returns the raw query string including
 *     the question mark.
 * @param body the parsed body, or empty if it is not JSON or has not been received yet
 * @param form the form fields, if the body is form data
 */
public record RequestValues(
        Function<String, List<String>> headers,
        Function<String, List<String>> query,
        Optional<JsonValue> body,
        FormData form) {

    /** A longer field counts as missing. This limits memory use, since values are copied and escaped several times. */
    public static final int MAX_FIELD_LENGTH = 65_536;

    /**
     * Returns all values at a location. The pointer of a body field may select every element of an array with a
     * wildcard. The result is then empty unless the pointer finds a string or a number in every element.
     */
    public List<String> at(Location location) {
        return switch (location) {
            case Location.Header(var name) -> headers.apply(name);
            case Location.QueryParameter(var name) -> query.apply(name);
            case Location.BodyField(var pointer) -> {
                var fields = body.map(pointer::findInEveryElement).orElse(List.of());
                var texts = fields.stream()
                        .flatMap(field -> text(field).stream())
                        .filter(text -> text.length() <= MAX_FIELD_LENGTH)
                        .map(CharSequence::toString)
                        .toList();
                yield texts.size() == fields.size() ? texts : List.of();
            }
        };
    }

    /** Returns the values at the first of the locations that has any. */
    public List<String> atFirstPresent(List<Location> alternatives) {
        for (var location : alternatives) {
            var values = at(location);
            if (!values.isEmpty()) {
                return values;
            }
        }
        return List.of();
    }

    /** Returns the first non-blank value at a location, without surrounding whitespace. */
    public Optional<String> firstNonBlank(Location location) {
        return at(location).stream()
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    /** Returns the raw query string including the question mark, or an empty string if there is none. */
    public String queryString() {
        return String.join("", query.apply(""));
    }

    private static Optional<CharSequence> text(JsonValue value) {
        return switch (value) {
            case JsonValue.JsonString(var text) -> Optional.of(text);
            case JsonValue.JsonNumber(var number) -> Optional.of(number);
            case JsonValue.JsonBoolean _, JsonValue.JsonNull _, JsonValue.JsonArray _, JsonValue.JsonObject _ ->
                Optional.empty();
        };
    }
}
