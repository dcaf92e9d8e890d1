package io.incumbent.webhook.operations;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Numbers of signals by status. A status without signals is omitted. */
public record StatusCounts(Map<String, Long> byStatus) {

    static StatusCounts of(Stream<String> statuses) {
        return new StatusCounts(statuses.collect(groupingBy(status -> status, TreeMap::new, counting())));
    }

    static StatusCounts parse(String json) {
        var object = new JsonObject(json);
        var counts = new TreeMap<String, Long>();
        object.fieldNames().forEach(status -> counts.put(status, object.getLong(status)));
        return new StatusCounts(counts);
    }

    public JsonObject toJson() {
        return new JsonObject(new TreeMap<>(byStatus));
    }

    public long total() {
        return byStatus.values().stream().mapToLong(Long::longValue).sum();
    }

    StatusCounts only(Predicate<String> statuses) {
        var kept = new TreeMap<>(byStatus);
        kept.keySet().removeIf(statuses.negate());
        return new StatusCounts(kept);
    }

    StatusCounts plus(StatusCounts other) {
        return add(other, 1);
    }

    StatusCounts minus(StatusCounts other) {
        return add(other, -1);
    }

    private StatusCounts add(StatusCounts other, int factor) {
        var sum = new TreeMap<>(byStatus);
        other.byStatus.forEach((status, count) -> sum.merge(status, factor * count, Long::sum));
        sum.values().removeIf(count -> count == 0);
        return new StatusCounts(sum);
    }
}
