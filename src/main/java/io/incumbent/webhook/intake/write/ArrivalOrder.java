package io.incumbent.webhook.intake.write;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalColumns;
import io.incumbent.webhook.intake.row.SignalRow;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Restores the arrival order of signals that are stored late. After a PostgreSQL outage, each instance stores its own
 * buffer, so a later signal can reach the database before an earlier one. {@link LateSignals} are the other case.
 */
@Singleton
class ArrivalOrder {
    private static final String FILE = "webhook/arrival_order.sql";
    private static final SqlStatement LOCK_SOURCES = SqlStatement.load(FILE, "lock_sources");
    private static final SqlStatement BACKDATE = SqlStatement.load(FILE, "backdate");
    private static final SqlStatement DELAY = SqlStatement.load(FILE, "delay");
    private static final SqlStatement REORDER = SqlStatement.load(FILE, "reorder");

    private final String group;

    ArrivalOrder(InstanceIdentity identity) {
        this.group = identity.group();
    }

    /**
     * Serializes the transactions that store a source's ordered signals, so that each sees what earlier ones stored.
     * The lock is needed even before an outage is detected: while one commit stalls, another instance must not commit a
     * later signal without a delay.
     *
     * @param shared whether the transaction moves no signal, and only has to be seen by those that do
     */
    SqlStatement lock(List<String> sources, boolean shared) {
        var inLockOrder = sources.stream().distinct().sorted().toArray(String[]::new);
        return LOCK_SOURCES
                .with("group_name", group)
                .with("sources", inLockOrder)
                .with("shared", shared);
    }

    /** Gives each signal the earliest of its times of arrival, because a resend can be stored before the original. */
    void backdate(Connection connection, List<SignalArrival> arrivals) throws SQLException {
        if (arrivals.isEmpty()) {
            return;
        }
        var earliest = List.copyOf(arrivals.stream()
                .sorted(Comparator.comparing(SignalArrival::time))
                .collect(Collectors.toMap(SignalArrival::id, arrival -> arrival, (first, _) -> first))
                .values());
        BACKDATE.with("signals", Sql.column(earliest, UUID[]::new, SignalArrival::id))
                .with(
                        "arrival_times",
                        Sql.column(
                                earliest,
                                String[]::new,
                                arrival -> arrival.time().toString()))
                .execute(connection);
    }

    /**
     * Delays the delivery of the rows that have an ordering key, and sorts each key's queue by time of arrival.
     *
     * @param rows rows of one source
     * @param delay how long the signals wait for earlier ones that may still be in the buffers of other instances
     * @param since the earliest time of arrival that this transaction has written
     */
    void delayAndReorder(Connection connection, List<SignalRow> rows, Duration delay, Instant since)
            throws SQLException {
        var keys = rows.stream()
                .flatMap(row -> row.signal().orderingKey().stream())
                .distinct()
                .toList();
        DELAY.with("signals", SignalColumns.ids(rows))
                .with("delay_ms", delay)
                .then(reorder(rows.getFirst().signal().source(), keys, since))
                .execute(connection);
    }

    /** Returns the statement that sorts the signals that have arrived since the given time, for each ordering key. */
    SqlStatement reorder(String source, List<String> orderingKeys, Instant since) {
        return REORDER.with("group_name", group)
                .with("source", source)
                .with("ordering_keys", orderingKeys.toArray(String[]::new))
                .with("since", since);
    }
}
