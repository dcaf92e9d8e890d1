package io.incumbent.webhook.operations;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.operations.QueueOperations.PauseState;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.signal.LocalWakeup;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Pauses and resumes delivery. The claim statement enforces the pauses, for dispatchers and pull workers alike. */
record DeliveryPauses(ConnectionPool connections, String group, AuditTrail audit, LocalWakeup wakeup) {

    private static final String FILE = "webhook/queue_operations.sql";
    private static final SqlStatement INSERT_PAUSE = SqlStatement.load(FILE, "insert_pause");
    private static final SqlStatement DELETE_PAUSES = SqlStatement.load(FILE, "delete_pauses");
    private static final SqlStatement SELECT_OLDER_INSTANCES = SqlStatement.load(FILE, "select_older_instances");

    PauseState pause(Optional<String> source, QueueCommand command) throws SQLException {
        var insert = INSERT_PAUSE
                .with("group_name", group)
                .with("source", source.orElse(""))
                .with("reason", command.reason());
        return connections.withConnection(connection -> apply(connection, insert, "queue-pause", source, command));
    }

    Optional<PauseState> resume(Optional<String> source, QueueCommand command) throws SQLException {
        var delete = DELETE_PAUSES.with("group_name", group).with("source", source);
        Optional<PauseState> state = connections.withConnection(connection -> {
            if (source.isPresent() && areAllSourcesPaused(connection)) {
                return Optional.empty();
            }
            return Optional.of(apply(connection, delete, "queue-resume", source, command));
        });
        wakeup.notifySignalsDue();
        return state;
    }

    private PauseState apply(
            Connection connection, SqlStatement change, String action, Optional<String> source, QueueCommand command)
            throws SQLException {
        connection.setAutoCommit(false);
        if (change.execute(connection) > 0) {
            long _ = audit.add(connection, action, source, Optional.empty(), command);
        }
        var state = new PauseState(
                pauses(connection),
                SELECT_OLDER_INSTANCES.with("group_name", group).query(connection, row -> row.getString(1)));
        connection.commit();
        return state;
    }

    private boolean areAllSourcesPaused(Connection connection) throws SQLException {
        return pauses(connection).stream().anyMatch(pause -> pause.source().isEmpty());
    }

    private List<DeliveryPause> pauses(Connection connection) throws SQLException {
        return DeliveryPause.statement(group).query(connection, DeliveryPause::fromRow);
    }
}
