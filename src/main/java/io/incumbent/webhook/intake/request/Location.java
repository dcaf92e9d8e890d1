package io.incumbent.webhook.intake.request;

import io.incumbent.webhook.intake.json.JsonPointer;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The place in a request that contains a value, such as a signature or an event ID. */
public sealed interface Location {

    /** The syntax of a header name (RFC 9110, section 5.1), without "|", which separates alternative locations. */
    Pattern HEADER_NAME = Pattern.compile("[-!#$%&'*+.^_`~0-9A-Za-z]+");

    record Header(String name) implements Location {}

    record QueryParameter(String name) implements Location {}

    /** A field of a JSON body. The token {@code *} in the pointer selects every element of an array. */
    record BodyField(JsonPointer pointer) implements Location {}

    /**
     * Parses a header name, a query parameter ({@code ?name}) or a JSON pointer.
     *
     * @param key the configuration key to report in an error
     * @throws ConfigurationException if the text is none of these
     */
    static Location parse(String key, String text) {
        if (text.startsWith("/")) {
            return new BodyField(JsonPointer.of(key, text));
        }
        if (text.startsWith("?") && text.length() > 1) {
            return new QueryParameter(text.substring(1));
        }
        if (!HEADER_NAME.matcher(text).matches()) {
            throw new ConfigurationException(key + " contains '" + text + "', which is not a location. Use a header"
                    + " name, a query parameter such as ?name, or a JSON pointer such as /data/id.");
        }
        return new Header(text);
    }

    /** Parses alternative locations that are separated by {@code |}. */
    static List<Location> parseAlternatives(String key, String text) {
        return Stream.of(text.split("\\|", -1))
                .map(alternative -> parse(key, alternative.strip()))
                .toList();
    }

    /** Returns whether this location is the header with the given case-insensitive name. */
    default boolean isHeader(String headerName) {
        return this instanceof Header(var name) && name.equalsIgnoreCase(headerName);
    }

    /** Returns whether this location is the query parameter with the given case-insensitive name. */
    default boolean isQueryParameter(String parameterName) {
        return this instanceof QueryParameter(var name) && name.equalsIgnoreCase(parameterName);
    }

    /** Describes this location for an error message. */
    default String describe() {
        return switch (this) {
            case Header(var name) -> "the " + name + " header";
            case QueryParameter(var name) -> "the query parameter '" + name + "'";
            case BodyField(var pointer) -> "the body field " + pointer;
        };
    }
}
