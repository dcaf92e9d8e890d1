package io.incumbent.webhook.operations;

import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Records queue commands in {@code leadership_orders}, in the transaction that carries them out. */
record AuditTrail(String group) {

    private static final Log LOG = Log.of(AuditTrail.class);

    private static final String FILE = "webhook/queue_operations.sql";
    private static final SqlStatement INSERT_COMMAND = SqlStatement.load(FILE, "insert_command");
    private static final SqlStatement RECORD_PROGRESS = SqlStatement.load(FILE, "record_progress");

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

    /** Adds to the number of signals that a command with a filter has affected, and optionally marks it finished. */
    void recordProgress(Connection connection, long id, long count, boolean finished) throws SQLException {
        RECORD_PROGRESS
                .with("id", id)
                .with("count", count)
                .with("finished", finished)
                .execute(connection);
    }
}
