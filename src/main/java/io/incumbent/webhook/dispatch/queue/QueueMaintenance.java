package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Unblocks signals that are stuck behind their ordering key, and determines when the next signal is due. Maintenance
 * runs mainly while the queue is idle.
 *
 * <p>A signal can arrive while the outcome of its predecessor with the same ordering key is being recorded. Neither
 * transaction sees the other, so the new signal stays blocked ({@code held}) although no pending signal precedes it.
 * This is rare, because intake does not block a signal behind a delivery that it expects to complete.
 */
@Singleton
public class QueueMaintenance {

    private static final SqlStatement UNBLOCK_STUCK_SIGNALS =
            SqlStatement.load("webhook/maintenance.sql", "unblock_stuck_signals");
    private static final SqlStatement SELECT_NEXT_DUE = SqlStatement.load("webhook/maintenance.sql", "select_next_due");

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration INTERVAL_UNDER_LOAD = Duration.ofMinutes(1);

    private final ConnectionPool connections;
    private final String group;
    private final Ticker ticker;
    private Deadline nextRun;
    private Deadline nextRunUnderLoad;

    QueueMaintenance(ConnectionPool connections, InstanceIdentity identity, Ticker ticker) {
        this.connections = connections;
        this.group = identity.group();
        this.ticker = ticker;
        this.nextRun = new Deadline(ticker.nanos());
        this.nextRunUnderLoad = Deadline.after(INTERVAL_UNDER_LOAD, ticker.nanos());
    }

    /**
     * Reserves a run for the caller and returns zero, or returns the time until maintenance may run again. Runs are
     * rate-limited because each one visits every ordering key that has pending signals.
     *
     * @param underLoad whether more signals are due than can be claimed
     */
    public synchronized Duration tryReserveRun(boolean underLoad) {
        long now = ticker.nanos();
        var remaining = (underLoad ? nextRunUnderLoad : nextRun).remaining(now);
        if (remaining.isZero()) {
            nextRun = Deadline.after(INTERVAL, now);
            nextRunUnderLoad = Deadline.after(INTERVAL_UNDER_LOAD, now);
        }
        return remaining;
    }

    /**
     * @param unblocked the number of signals that were unblocked
     * @param nextDue the time until the next signal is due, zero if one has just become due, or empty if none waits
     */
    public record Result(int unblocked, Optional<Duration> nextDue) {}

    public Result run() throws SQLException {
        return connections.withConnection(connection -> new Result(
                UNBLOCK_STUCK_SIGNALS.with("group_name", group).queryOne(connection, row -> row.getInt(1)),
                SELECT_NEXT_DUE
                        .with("group_name", group)
                        .queryFirst(connection, row -> Duration.ofMillis(row.getLong(1)))));
    }
}
