package io.incumbent.webhook.operations;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.webhook.signal.LocalWakeup;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/** Implements the queue commands in PostgreSQL, with one class for each kind of command. */
@Singleton
class PostgresQueueOperations implements QueueOperations {

    private final DeliveryPauses pauses;
    private final BulkReplay replay;
    private final SignalDeletion deletion;

    PostgresQueueOperations(ConnectionPool connections, InstanceIdentity identity, LocalWakeup wakeup) {
        var group = identity.group();
        var audit = new AuditTrail(group);
        this.pauses = new DeliveryPauses(connections, group, audit, wakeup);
        this.replay = new BulkReplay(connections, group, audit, wakeup);
        this.deletion = new SignalDeletion(connections, group, audit, wakeup);
    }

    @Override
    public PauseState pause(Optional<String> source, QueueCommand command) throws SQLException {
        return pauses.pause(source, command);
    }

    @Override
    public Optional<PauseState> resume(Optional<String> source, QueueCommand command) throws SQLException {
        return pauses.resume(source, command);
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
