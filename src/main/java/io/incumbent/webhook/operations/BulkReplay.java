package io.incumbent.webhook.operations;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.signal.LocalWakeup;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Requeues completed signals in batches. A replay skips the signals that have been requeued since it began. Repeating
 * an interrupted replay continues it with its original time range, so no signal is skipped or queued twice.
 */
record BulkReplay(ConnectionPool connections, String group, AuditTrail audit, LocalWakeup wakeup) {

    private static final String ACTION = "queue-replay";

    private static final SqlStatement RETRY_LISTED =
            SqlStatement.load("webhook/manual_retry.sql", "retry_listed").uncached();

    Optional<Batch> replay(
            SignalFilter filter, Optional<String> name, Optional<BatchCursor> cursor, QueueCommand command)
            throws SQLException {
        var result = connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            var batch = cursor.isPresent()
                    ? requeue(connection, filter, cursor.get(), /* continued= */ false, command)
                    : begin(connection, filter, name.orElseGet(filter::describe), command);
            connection.commit();
            return batch;
        });
        wakeup.notifySignalsDue();
        return result;
    }

    /** Joins the replay with the same idempotency key, or else an interrupted one, or else starts a new one. */
    private Optional<Batch> begin(Connection connection, SignalFilter filter, String name, QueueCommand command)
            throws SQLException {
        var sameKeyId = audit.lockAndFindByKey(connection, ACTION, command);
        if (sameKeyId.isPresent()) {
            var start = new BatchCursor(sameKeyId.get(), SignalScan.START);
            return requeue(connection, filter, start, /* continued= */ false, command);
        }
        var interrupted = audit.findInterruptedReplay(connection, name, filter.source());
        long id = interrupted.isPresent()
                ? interrupted.get()
                : audit.addReplay(connection, ACTION, name, filter, command);
        audit.addKey(connection, id, command);
        return requeue(connection, filter, new BatchCursor(id, SignalScan.START), interrupted.isPresent(), command);
    }

    /**
     * Requeues the batch at the cursor. Returns empty if the cursor does not belong to a replay.
     *
     * @param continued whether this is the first step of a command that continues an interrupted replay
     */
    private Optional<Batch> requeue(
            Connection connection, SignalFilter filter, BatchCursor cursor, boolean continued, QueueCommand command)
            throws SQLException {
        var found = audit.lock(connection, ACTION, cursor.command());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var entry = found.get();
        if (entry.finished()) {
            return Optional.of(Batch.alreadyFinished(entry.signalCount()));
        }
        // Use the original time ranges. A range of completion times must not extend past the start of the replay.
        var completed = entry.completed().after().isPresent()
                ? entry.completed().endingBy(entry.startedAt())
                : entry.completed();
        var original = filter.withRanges(entry.received(), completed);
        var scan = new SignalScan(group, original, Optional.of(entry.startedAt()));
        var page = scan.withEarlierArrivals(connection, scan.pageAfter(connection, cursor.after()));
        int count = RETRY_LISTED
                .with("group_name", group)
                .with("signals", page.ids())
                .with("statuses", new String[] {filter.status().name()})
                .with("requested_by", command.issuedBy())
                .execute(connection);

        // The response to the last batch may be lost, and the caller then repeats the command. The replay therefore
        // finishes only in an additional, empty step, which shows that the caller has seen the last batch.
        boolean finished = cursor.after().equals(SignalScan.END);
        audit.recordProgress(connection, entry.id(), count, finished);
        var next = new BatchCursor(entry.id(), page.next().orElse(SignalScan.END));
        return Optional.of(new Batch(
                count,
                entry.signalCount() + count,
                finished ? Optional.empty() : Optional.of(next),
                continued ? Optional.of(entry.startedAt()) : Optional.empty()));
    }
}
