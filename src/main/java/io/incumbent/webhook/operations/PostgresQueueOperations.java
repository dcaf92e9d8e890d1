package io.incumbent.webhook.operations;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.search.SignalScan;
import io.incumbent.webhook.signal.LocalWakeup;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Implements the queue commands in PostgreSQL. A pause is only stored here, and the claim statement enforces it. */
@Singleton
public class PostgresQueueOperations implements QueueOperations {

    private static final String FILE = "webhook/queue_operations.sql";
    private static final SqlStatement INSERT_PAUSE = SqlStatement.load(FILE, "insert_pause");
    private static final SqlStatement DELETE_PAUSES = SqlStatement.load(FILE, "delete_pauses");

    private final ConnectionPool connections;
    private final String group;
    private final AuditTrail audit;
    private final LocalWakeup wakeup;
    private final BulkOperations bulk;

    public PostgresQueueOperations(
            ConnectionPool connections, InstanceIdentity identity, SignalScan scan, LocalWakeup wakeup) {
        this.connections = connections;
        this.group = identity.group();
        this.audit = new AuditTrail(group);
        this.wakeup = wakeup;
        this.bulk = new BulkOperations(connections, group, scan, audit);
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
        var delete = DELETE_PAUSES.with("group_name", group).with("source", source.orElse(""));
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
    public ChangeResult retry(UUID signal, ExpectedState expected, QueueCommand command) throws SQLException {
        return changeOne(SignalChange.REPLAY, signal, expected, command);
    }

    @Override
    public ChangeResult delete(UUID signal, ExpectedState expected, QueueCommand command) throws SQLException {
        var result = changeOne(SignalChange.DELETE, signal, expected, command);
        return result.equals(new ChangeResult.Left("DELETED")) ? new ChangeResult.Changed() : result;
    }

    private ChangeResult changeOne(SignalChange change, UUID signal, ExpectedState expected, QueueCommand command)
            throws SQLException {
        return connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            var updates = new SignalUpdates(connection, group);
            var found = updates.lock(signal);
            if (found.isEmpty()) {
                return new ChangeResult.NotFound();
            }
            var state = found.get();
            boolean applies =
                    change.appliesTo(state.status()) || (change == SignalChange.DELETE && state.claimExpired());
            if (!applies || !expected.matches(state.status(), state.attempt())) {
                return new ChangeResult.Left(state.status());
            }
            updates.change(change, command, signal);
            var filter = "id=%s status=%s".formatted(signal, state.status());
            long id = audit.add(connection, change.action, Optional.empty(), Optional.of(filter), command);
            audit.recordProgress(connection, id, 1, /* finished= */ true);
            connection.commit();
            wakeup.notifySignalsDue();
            return new ChangeResult.Changed();
        });
    }

    @Override
    public Batch step(BulkRequest request) throws SQLException {
        var batch = bulk.step(request);
        if (!request.dryRun()) {
            wakeup.notifySignalsDue();
        }
        return batch;
    }
}
