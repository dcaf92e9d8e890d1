package io.incumbent.webhook.intake.source;

import io.incumbent.webhook.intake.json.JsonValue;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.request.RequestValues;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Locates the provider's event ID, which is used to detect duplicates. IDs are stored, so their format must not change.
 *
 * @param alternatives the alternative ways to build the ID, each a list of locations. The first alternative whose
 *     locations are all present is used.
 */
public record EventId(List<List<Location>> alternatives) {

    /**
     * Parses a list of alternatives separated by {@code |}, each of which is a space-separated list of locations.
     *
     * @param key the configuration key to report in an error
     * @throws ConfigurationException if a location is invalid
     */
    static EventId parse(String key, String text) {
        return new EventId(Stream.of(text.split("\\|", -1))
                .map(alternative -> Stream.of(alternative.strip().split(" +", -1))
                        .map(location -> Location.parse(key, location))
                        .toList())
                .toList());
    }

    /** Returns the event ID of a request, or empty if it has none. */
    public Optional<String> find(RequestValues request) {
        for (var locations : alternatives) {
            var values = new ArrayList<String>();
            for (var location : locations) {
                valueAt(location, request)
                        .filter(value -> !hasPlaceholder(value))
                        .ifPresent(values::add);
            }
            if (values.size() == locations.size()) {
                return Optional.of(String.join(" ", values));
            }
        }
        return Optional.empty();
    }

    /** Detects an unexpanded placeholder such as <code>{{timenow}}</code>, which gives different events the same ID. */
    public static boolean hasPlaceholder(String id) {
        int start = id.indexOf("{{");
        return start >= 0 && id.indexOf("}}", start) >= 0;
    }

    /**
     * Returns the ID at one location. If the body is a batch of events, a body field has one value for each event. The
     * ID is then a hash of all the values, and there is none if any event lacks one.
     */
    private static Optional<String> valueAt(Location location, RequestValues request) {
        if (!(location instanceof Location.BodyField)) {
            return request.firstNonBlank(location);
        }
        var ids = request.at(location);
        if (ids.isEmpty() || ids.stream().anyMatch(String::isBlank)) {
            return Optional.empty();
        }
        if (ids.size() == 1) {
            return Optional.of(ids.getFirst().strip());
        }
        var batch = ids.stream().<JsonValue>map(JsonValue.JsonString::new).toList();
        var hash = new JsonValue.JsonArray(batch).digest();
        return Optional.of("batch:" + HexFormat.of().formatHex(hash));
    }
}
