package io.incumbent.webhook.operations;

import static java.util.function.Predicate.not;

import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Retries and deletes signals in the caller's transaction. A signal is locked before its state is checked, so a
 * concurrent claim or outcome is never overwritten.
 */
record SignalUpdates(Connection connection, String group) {

    private static final String FILE = "webhook/signal_changes.sql";
    private static final SqlStatement LOCK_ONE = SqlStatement.load(FILE, "lock_one");
    private static final SqlStatement LOCK_UNCHANGED =
            SqlStatement.load(FILE, "lock_unchanged").uncached();
    private static final SqlStatement SELECT_STATUSES = SqlStatement.load(FILE, "select_statuses");
    private static final SqlStatement REQUEUE =
            SqlStatement.load(FILE, "requeue").uncached();
    private static final SqlStatement ERASE = SqlStatement.load(FILE, "erase").uncached();
    private static final SqlStatement UNBLOCK_NEXT = SqlStatement.load("webhook/claimed_signals.sql", "unblock_next");

    /** @param claimExpired whether the signal is {@code PROCESSING}, but its delivery is no longer in progress */
    record Locked(String status, int attempt, boolean claimExpired) {}

    private record OrderingKey(String source, String key) {}

    Optional<Locked> lock(UUID signal) throws SQLException {
        return LOCK_ONE.with("group_name", group)
                .with("signal", signal)
                .queryFirst(
                        connection,
                        row -> new Locked(
                                row.getString("status"), row.getInt("attempt"), row.getBoolean("claim_expired")));
    }

    /** Changes the signals that are still in the given state, and returns the current statuses of the others. */
    StatusCounts changeIfUnchanged(SignalChange change, List<SelectedSignal> signals, QueueCommand command)
            throws SQLException {
        var unchanged = Set.copyOf(LOCK_UNCHANGED
                .with("signals", signals.stream().map(SelectedSignal::signal).toArray(UUID[]::new))
                .with("statuses", signals.stream().map(SelectedSignal::status).toArray(String[]::new))
                .with(
                        "attempts",
                        signals.stream().mapToInt(SelectedSignal::attempt).toArray())
                .query(connection, row -> row.getObject("signal", UUID.class)));
        change(change, command, unchanged.toArray(UUID[]::new));
        var others = signals.stream().map(SelectedSignal::signal).filter(not(unchanged::contains));
        return StatusCounts.of(
                SELECT_STATUSES
                        .with("signals", others.toArray(UUID[]::new))
                        .query(connection, row -> row.getString(1))
                        .stream());
    }

    /** Changes signals that this transaction has locked. */
    void change(SignalChange change, QueueCommand command, UUID... signals) throws SQLException {
        if (change == SignalChange.DELETE) {
            erase(signals);
        } else {
            REQUEUE.with("signals", signals)
                    .with("requested_by", command.issuedBy())
                    .execute(connection);
        }
    }

    /** Erases the signals, and unblocks the next signal of each ordering key. */
    private void erase(UUID[] signals) throws SQLException {
        var keys = ERASE.with("signals", signals)
                .query(connection, row -> new OrderingKey(row.getString("source"), row.getString("ordering_key")));
        UNBLOCK_NEXT
                .with("group_name", group)
                .with("sources", keys.stream().map(OrderingKey::source).toArray(String[]::new))
                .with("ordering_keys", keys.stream().map(OrderingKey::key).toArray(String[]::new))
                .execute(connection);
    }
}
