package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Monitors the oldest snapshot, which prevents PostgreSQL from removing dead rows. PostgreSQL hides the transaction
 * start times of other roles, so the age is measured from when this class first observed the snapshot.
 */
@Singleton
class OldestSnapshot {

    private static final Log LOG = Log.of(OldestSnapshot.class);

    private static final Duration WARNING_AGE = Duration.ofMinutes(5);
    private static final Duration OBSERVATION_TTL = Duration.ofMinutes(1);

    private static final SqlStatement SELECT_OLDEST_HOLDER =
            SqlStatement.load("webhook/maintenance.sql", "select_oldest_holder");

    /**
     * The result of a check. The next check passes {@code nextXid} to the query. If an older transaction ID is still in
     * use by then, a snapshot has stayed open between the checks, and the query sets its {@code outlasted} column.
     *
     * @param nextXid PostgreSQL's next transaction ID when the oldest snapshot was first observed
     * @param since when the oldest snapshot was first observed
     */
    private record Observation(Optional<String> nextXid, long since, long observedAt, String holder) {
        Duration age() {
            return Duration.ofNanos(observedAt - since);
        }
    }

    private final Ticker ticker;
    private volatile Observation latest = new Observation(Optional.empty(), 0, 0, "");

    OldestSnapshot(MeterRegistry registry, Ticker ticker) {
        this.ticker = ticker;
        registry.gauge(
                "incumbent.dispatch.snapshot.age",
                this,
                snapshot -> snapshot.age().toSeconds());
    }

    /**
     * Returns the age of the oldest snapshot. Returns zero if no snapshot has stayed open between two checks, or if
     * there has been no recent check because this instance is not claiming signals.
     */
    Duration age() {
        return ticker.nanos() - latest.observedAt() < OBSERVATION_TTL.toNanos() ? latest.age() : Duration.ZERO;
    }

    /** Queries the database for the oldest snapshot, and logs a warning when it becomes too old. */
    void refresh(Connection connection) throws SQLException {
        var previous = latest;
        long now = ticker.nanos();
        Sql.RowMapper<Observation> reader = row -> row.getBoolean("outlasted")
                ? new Observation(previous.nextXid(), previous.since(), now, row.getString("holder"))
                : new Observation(Optional.of(row.getString("next_xid")), now, now, "");
        latest = SELECT_OLDEST_HOLDER
                .with("previous_next_xid", previous.nextXid())
                .queryOne(connection, reader);
        if (latest.age().compareTo(WARNING_AGE) >= 0 && previous.age().compareTo(WARNING_AGE) < 0) {
            LOG.warn(LogMessage.of("a long-running snapshot prevents vacuum from removing dead rows; the queue"
                            + " tables will grow until it ends")
                    .with("minutes", latest.age().toMinutes())
                    .with("holder", LogText.quoted(latest.holder())));
        }
    }
}
