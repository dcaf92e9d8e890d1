package io.incumbent.webhook.search;

import static java.util.stream.Collectors.toMap;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The signals with one status that a statement has found. The three lists are comma-separated, have the same order, and
 * are empty for a count. A bulk operation passes them back to PostgreSQL without parsing them.
 *
 * @param status the stored status, which may have been introduced by a newer version
 * @param arrivals the positions of the signals in the order of arrival
 */
public record Matches(String status, long count, String signals, String attempts, String arrivals) {

    public static Map<String, Long> countByStatus(List<Matches> matches) {
        return matches.stream().collect(toMap(Matches::status, Matches::count, Long::sum, TreeMap::new));
    }

    Stream<UUID> ids() {
        return Stream.of(signals.split(",", 0)).map(UUID::fromString);
    }
}
