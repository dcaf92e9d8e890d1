package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * How long a claim lasts unless it is extended.
 *
 * @param standard the duration for the sources that are not in {@code bySource}
 */
public record ClaimLeases(Duration standard, Map<String, Duration> bySource) {

    /** Returns leases that have the same duration for all sources. */
    public static ClaimLeases uniform(Duration duration) {
        return new ClaimLeases(duration, Map.of());
    }

    public Duration of(ClaimedSignal signal) {
        return bySource.getOrDefault(signal.source(), standard);
    }

    public Duration shortest() {
        return bySource.values().stream().reduce(standard, ComparableUtils::min);
    }

    SqlStatement bindLeasesTo(SqlStatement statement) {
        var overrides = List.copyOf(bySource.entrySet());
        return statement
                .with("lease_ms", standard)
                .with("lease_sources", Sql.column(overrides, String[]::new, Map.Entry::getKey))
                .with(
                        "source_leases_ms",
                        Sql.column(
                                overrides,
                                Long[]::new,
                                lease -> lease.getValue().toMillis()));
    }
}
