package io.incumbent.api.http;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The text values of a request, either in its query string or in its JSON body. Each method throws a
 * {@link ProblemException} that names the field if its value is invalid.
 */
public interface RequestFields {

    /**
     * Parses a field that has at most one value.
     *
     * @param expected completes the sentence "The field must be ..."
     * @param parser returns empty for an invalid value
     */
    <T> Optional<T> one(String name, String expected, Function<String, Optional<T>> parser);

    /** Like {@link #one}, but for a parameter that can be repeated, or a field that is an array. */
    <T> List<T> all(String name, String expected, Function<String, Optional<T>> parser);

    default Optional<Instant> timestamp(String name) {
        return one(name, "a timestamp such as 2026-01-02T03:04:05Z", QueryParams::parseTimestamp);
    }
}
