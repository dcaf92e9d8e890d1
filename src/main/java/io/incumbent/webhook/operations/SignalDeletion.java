package io.incumbent.webhook.operations;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.operations.QueueOperations.DeleteResult;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.incumbent.webhook.signal.LocalWakeup;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Erases signals. Their rows keep the status {@code DELETED} and their keys until the retention period ends. */
record SignalDeletion(ConnectionPool connections, String group, AuditTrail audit, LocalWakeup wakeup) {

    private static final String ACTION = "queue-delete";

    private static final SqlStatement ERASE =
            SqlStatement.load("webhook/queue_operations.sql", "erase").uncached();
    private static final SqlStatement UNBLOCK_NEXT = SqlStatement.load("webhook/claimed_signals.sql", "unblock_next");

    private static final String SELECT_STATUS = "SELECT status FROM deliveries WHERE signal = ? AND group_name = ?";

    /** The locking clause makes Pgpool-II send the query to the primary. */
    private static final String SELECT_CLOCK = "SELECT clock_timestamp() AS at FOR KEY SHARE";

    /** The statuses that allow deletion. A {@code PROCESSING} signal is erased only if its claim has expired. */
    private static final List<String> DELETABLE = List.of("QUEUED", "PROCESSING", "COMPLETED", "FAILED", "DEAD");

    private record Erased(String source, Optional<String> orderingKey) {}

    DeleteResult delete(UUID signal, QueueCommand command) throws SQLException {
        var result = connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            if (erase(connection, new UUID[] {signal}, DELETABLE) == 0) {
                var status = Sql.queryFirst(connection, SELECT_STATUS, row -> row.getString(1), signal, group);
                if (status.isEmpty()) {
                    return DeleteResult.NOT_FOUND;
                }
                return status.get().equals(DeliveryStatus.DELETED.name())
                        ? DeleteResult.DELETED
                        : DeleteResult.IN_PROGRESS;
            }
            long id = audit.add(connection, ACTION, Optional.empty(), Optional.of("id=" + signal), command);
            audit.recordProgress(connection, id, 1, /* finished= */ true);
            connection.commit();
            return DeleteResult.DELETED;
        });
        wakeup.notifySignalsDue();
        return result;
    }

    Optional<Batch> delete(SignalFilter filter, long maxCount, Optional<BatchCursor> cursor, QueueCommand command)
            throws SQLException {
        Optional<Batch> result = connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            long auditId = cursor.isPresent() ? cursor.get().command() : findOrBegin(connection, filter, command);
            var entry = audit.lock(connection, ACTION, auditId);
            if (entry.isEmpty()) {
                return Optional.empty();
            }
            long deletedBefore = entry.get().signalCount();
            if (entry.get().finished()) {
                return Optional.of(Batch.alreadyFinished(deletedBefore));
            }
            var page = page(connection, filter, cursor);
            if (deletedBefore + page.matches().size() > maxCount) {
                throw new TooManySignalsException(maxCount, deletedBefore);
            }
            int count = erase(connection, page.ids(), List.of(filter.status().name()));
            audit.recordProgress(connection, auditId, count, page.next().isEmpty());
            connection.commit();
            return Optional.of(new Batch(
                    count,
                    deletedBefore + count,
                    page.next().map(after -> new BatchCursor(auditId, after)),
                    Optional.empty()));
        });
        wakeup.notifySignalsDue();
        return result;
    }

    private long findOrBegin(Connection connection, SignalFilter filter, QueueCommand command) throws SQLException {
        var existing = audit.lockAndFindByKey(connection, ACTION, command);
        if (existing.isPresent()) {
            return existing.get();
        }
        long id = audit.add(connection, ACTION, filter.source(), Optional.of(filter.describe()), command);
        audit.addKey(connection, id, command);
        return id;
    }

    /** Counts one page for a dry run. A deletion given the returned time skips signals whose status changed later. */
    QueueOperations.Count count(SignalFilter filter, Optional<BatchCursor> cursor) throws SQLException {
        return connections.withConnection(connection -> {
            var now = Sql.queryOne(connection, SELECT_CLOCK, row -> Sql.instant(row, "at"));
            var changed = filter.changed().endingBy(now);
            var page = page(connection, filter.withRanges(filter.received(), changed), cursor);
            return new QueueOperations.Count(
                    page.matches().size(),
                    page.next().map(after -> new BatchCursor(/* command= */ 0, after)),
                    changed.before().orElseThrow());
        });
    }

    private SignalScan.Page page(Connection connection, SignalFilter filter, Optional<BatchCursor> cursor)
            throws SQLException {
        return new SignalScan(group, filter, Optional.empty())
                .pageAfter(connection, cursor.map(BatchCursor::after).orElse(SignalScan.START));
    }

    /** Erases the signals that still have one of the statuses, and unblocks the signals that were waiting for them. */
    private int erase(Connection connection, UUID[] signals, List<String> statuses) throws SQLException {
        var erased = ERASE.with("group_name", group)
                .with("signals", signals)
                .with("statuses", statuses.toArray(String[]::new))
                .query(connection, row -> new Erased(row.getString("source"), Sql.optionalString(row, "ordering_key")));
        var keys = erased.stream()
                .filter(signal -> signal.orderingKey().isPresent())
                .distinct()
                .toList();
        UNBLOCK_NEXT
                .with("group_name", group)
                .with("sources", keys.stream().map(Erased::source).toArray(String[]::new))
                .with(
                        "ordering_keys",
                        keys.stream().flatMap(key -> key.orderingKey().stream()).toArray(String[]::new))
                .execute(connection);
        return erased.size();
    }
}
