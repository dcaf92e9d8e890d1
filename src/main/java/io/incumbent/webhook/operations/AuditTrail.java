package io.incumbent.webhook.operations;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/** Records queue commands in {@code leadership_orders}, in the transaction that carries them out. */
record AuditTrail(String group) {

    private static final Log LOG = Log.of(AuditTrail.class);

    private static final String FILE = "webhook/queue_operations.sql";
    private static final SqlStatement INSERT_COMMAND = SqlStatement.load(FILE, "insert_command");
    private static final SqlStatement LOCK_BEGINNINGS = SqlStatement.load(FILE, "lock_beginnings");
    private static final SqlStatement SELECT_BY_KEY = SqlStatement.load(FILE, "select_by_key");
    private static final SqlStatement ADD_KEY = SqlStatement.load(FILE, "add_key");
    private static final SqlStatement LOCK_COMMAND = SqlStatement.load(FILE, "lock_command");
    private static final SqlStatement SELECT_INTERRUPTED_REPLAY = SqlStatement.load(FILE, "select_interrupted_replay");
    private static final SqlStatement MARK_REPLAY = SqlStatement.load(FILE, "mark_replay");
    private static final SqlStatement RECORD_PROGRESS = SqlStatement.load(FILE, "record_progress");

    /** A recorded command. Only a replay has time ranges. */
    record Entry(
            long id, Instant startedAt, long signalCount, boolean finished, TimeRange received, TimeRange completed) {}

    /** Adds a command and returns its ID. A command with a filter stays unfinished until {@link #recordProgress}. */
    long add(
            Connection connection,
            String action,
            Optional<String> source,
            Optional<String> filter,
            QueueCommand command)
            throws SQLException {
        long id = INSERT_COMMAND
                .with("group_name", group)
                .with("action", action)
                .with("source", source)
                .with("filter", filter)
                .with("reason", command.reason())
                .with("issued_by", command.issuedBy())
                .queryOne(connection, row -> row.getLong("id"));
        LOG.info(LogMessage.of("queue command received")
                .with("action", action)
                .with("command", id)
                .with("by", command.issuedBy()));
        return id;
    }

    /** Blocks the start of other bulk operations, then finds an earlier command with the same idempotency key. */
    Optional<Long> lockAndFindByKey(Connection connection, String action, QueueCommand command) throws SQLException {
        LOCK_BEGINNINGS.with("group_name", group).execute(connection);
        return SELECT_BY_KEY
                .with("group_name", group)
                .with("action", action)
                .with("key", command.idempotencyKey())
                .queryFirst(connection, row -> row.getLong("id"));
    }

    void addKey(Connection connection, long id, QueueCommand command) throws SQLException {
        if (command.idempotencyKey().isPresent()) {
            ADD_KEY.with("id", id).with("key", command.idempotencyKey()).execute(connection);
        }
    }

    Optional<Entry> lock(Connection connection, String action, long id) throws SQLException {
        return LOCK_COMMAND
                .with("group_name", group)
                .with("action", action)
                .with("id", id)
                .queryFirst(connection, AuditTrail::readEntry);
    }

    long addReplay(Connection connection, String action, String name, SignalFilter filter, QueueCommand command)
            throws SQLException {
        long id = add(connection, action, filter.source(), Optional.of(filter.describe()), command);
        MARK_REPLAY
                .with("id", id)
                .with("name", name)
                .with("received_after", filter.received().after())
                .with("received_before", filter.received().before())
                .with("completed_after", filter.changed().after())
                .with("completed_before", filter.changed().before())
                .execute(connection);
        return id;
    }

    /** Finds a replay of the last 24 hours that had the same name and source, and did not finish. */
    Optional<Long> findInterruptedReplay(Connection connection, String name, Optional<String> source)
            throws SQLException {
        return SELECT_INTERRUPTED_REPLAY
                .with("group_name", group)
                .with("name", name)
                .with("source", source)
                .queryFirst(connection, row -> row.getLong("id"));
    }

    /** Adds to the number of signals that a command with a filter has affected, and optionally marks it finished. */
    void recordProgress(Connection connection, long id, int count, boolean finished) throws SQLException {
        RECORD_PROGRESS
                .with("id", id)
                .with("count", count)
                .with("finished", finished)
                .execute(connection);
    }

    private static Entry readEntry(ResultSet row) throws SQLException {
        return new Entry(
                row.getLong("id"),
                Sql.instant(row, "ordered_at"),
                row.getLong("signal_count"),
                row.getBoolean("finished"),
                new TimeRange(Sql.optionalInstant(row, "received_after"), Sql.optionalInstant(row, "received_before")),
                new TimeRange(
                        Sql.optionalInstant(row, "completed_after"), Sql.optionalInstant(row, "completed_before")));
    }
}
