package io.incumbent.webhook.operations;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.signal.LocalWakeup;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Implements the queue commands in PostgreSQL. A pause is only stored here, and the claim statement enforces it. */
@Singleton
class PostgresQueueOperations implements QueueOperations {

    private static final String FILE = "webhook/queue_operations.sql";
    private static final SqlStatement INSERT_PAUSE = SqlStatement.load(FILE, "insert_pause");
    private static final SqlStatement DELETE_PAUSES = SqlStatement.load(FILE, "delete_pauses");

    private final ConnectionPool connections;
    private final String group;
    private final AuditTrail audit;
    private final LocalWakeup wakeup;
    private final BulkReplay replay;
    private final SignalDeletion deletion;

    PostgresQueueOperations(ConnectionPool connections, InstanceIdentity identity, LocalWakeup wakeup) {
        this.connections = connections;
        this.group = identity.group();
        this.audit = new AuditTrail(group);
        this.wakeup = wakeup;
        this.replay = new BulkReplay(connections, group, audit, wakeup);
        this.deletion = new SignalDeletion(connections, group, audit, wakeup);
    }

    @Override
    public PauseState pause(Optional<String> source, QueueCommand command) throws SQLException {
        var insert = INSERT_PAUSE
                .with("group_name", group)
                .with("source", source.orElse(""))
                .with("reason", command.reason());
        return connections.withConnection(
                connection -> changePauses(connection, insert, "queue-pause", source, command));
    }

    @Override
    public Optional<PauseState> resume(Optional<String> source, QueueCommand command) throws SQLException {
        var delete = DELETE_PAUSES.with("group_name", group).with("source", source);
        Optional<PauseState> state = connections.withConnection(connection -> {
            if (source.isPresent() && areAllSourcesPaused(connection)) {
                return Optional.empty(); // One source cannot be exempted from a pause of all sources.
            }
            return Optional.of(changePauses(connection, delete, "queue-resume", source, command));
        });
        wakeup.notifySignalsDue();
        return state;
    }

    private PauseState changePauses(
            Connection connection, SqlStatement change, String action, Optional<String> source, QueueCommand command)
            throws SQLException {
        connection.setAutoCommit(false);
        if (change.execute(connection) > 0) {
            long _ = audit.add(connection, action, source, Optional.empty(), command);
        }
        var state = new PauseState(pauses(connection));
        connection.commit();
        return state;
    }

    private boolean areAllSourcesPaused(Connection connection) throws SQLException {
        return pauses(connection).stream().anyMatch(pause -> pause.source().isEmpty());
    }

    private List<DeliveryPause> pauses(Connection connection) throws SQLException {
        return DeliveryPause.statement(group).query(connection, DeliveryPause::fromRow);
    }

    @Override
    public Optional<Batch> replay(
            SignalFilter filter, Optional<String> name, Optional<BatchCursor> cursor, QueueCommand command)
            throws SQLException {
        return replay.replay(filter, name, cursor, command);
    }

    @Override
    public DeleteResult delete(UUID signal, QueueCommand command) throws SQLException {
        return deletion.delete(signal, command);
    }

    @Override
    public Optional<Batch> delete(
            SignalFilter filter, long maxCount, Optional<BatchCursor> cursor, QueueCommand command)
            throws SQLException {
        return deletion.delete(filter, maxCount, cursor, command);
    }

    @Override
    public Count count(SignalFilter filter, Optional<BatchCursor> cursor) throws SQLException {
        return deletion.count(filter, cursor);
    }
}
