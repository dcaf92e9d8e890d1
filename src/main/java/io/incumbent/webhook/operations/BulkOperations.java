package io.incumbent.webhook.operations;

import static java.util.stream.Collectors.partitioningBy;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.webhook.operations.Operation.Phase;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.operations.QueueOperations.UnknownOperationException;
import io.incumbent.webhook.search.Matches;
import io.incumbent.webhook.search.SignalScan;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.commons.lang3.function.FailableFunction;

/**
 * Retries or deletes many signals in short steps. An operation first records the matching signals with their state,
 * which is where a dry run stops. It then changes them in their order of arrival, and leaves alone those whose state is
 * no longer the recorded one.
 *
 * <p>Each step commits its changes together with the progress. Any instance can therefore continue an operation, and a
 * step that is repeated, late or concurrent with another handles no signal twice.
 *
 * @param batchSize the most signals that one step changes
 * @param selectionSize the most signals that one step selects
 */
record BulkOperations(
        ConnectionPool connections, String group, SignalScan scan, AuditTrail audit, int batchSize, int selectionSize) {

    /** Limits how long a step holds row locks. */
    static final int BATCH_SIZE = 1_000;

    private static final int MAX_SELECTED_PER_STEP = 10_000;
    private static final int SAMPLE_SIZE = 10;

    /** @param count the number of signals that a step has selected or changed */
    private record Step(Operation operation, long count) {}

    BulkOperations(ConnectionPool connections, String group, SignalScan scan, AuditTrail audit) {
        this(connections, group, scan, audit, BATCH_SIZE, MAX_SELECTED_PER_STEP);
    }

    Batch step(BulkRequest request) throws SQLException {
        var opened = inTransaction(request, table -> new OperationLookup(table, request).open());
        var operation = opened.operation();
        var step = operation.isSelecting()
                ? select(operation, request)
                : new Step(operation, operation.pending().total());
        Optional<Batch.Preview> preview = Optional.empty();
        if (step.operation().isSelecting()) {
            step = new Step(step.operation(), request.dryRun() ? step.count() : 0);
        } else if (request.dryRun()) {
            var sample = inTransaction(request, table -> table.newestSignals(operation, SAMPLE_SIZE));
            preview = Optional.of(new Batch.Preview(sample, new BatchCursor(operation.id(), /* last= */ false)));
        } else {
            var selected = step.operation();
            step = inTransaction(request, table -> change(table, selected, request));
        }
        return toBatch(step, opened.continuedFrom(), preview);
    }

    private Step select(Operation operation, BulkRequest request) throws SQLException {
        var scanned = operation.phase() == Phase.SELECTING ? selectMatches(operation, request) : new Step(operation, 0);
        return scanned.operation().phase() == Phase.TAKING_OVER
                ? inTransaction(request, table -> takeOver(table, scanned, request))
                : scanned;
    }

    /** Scans outside of any transaction, so that a slow search holds no lock. */
    private Step selectMatches(Operation operation, BulkRequest request) throws SQLException {
        var filter = request.filter().unchangedSince(operation.startedAt());
        var found = takesOverOnly(operation, request)
                ? new SignalScan.Result(List.of(), Optional.empty())
                : scan.find(filter, operation.scanBefore(), selectionSize);
        var applicable = found.matches().stream()
                .collect(partitioningBy(it -> request.change().appliesTo(it.status())));
        var selected = applicable.getOrDefault(true, List.of());
        var added = new StatusCounts(Matches.countByStatus(selected));
        var skipped = new StatusCounts(Matches.countByStatus(applicable.getOrDefault(false, List.of())));
        return inTransaction(request, table -> {
            var current = lock(table, operation.id());
            if (!current.equals(operation)) {
                return new Step(current, 0); // Another request has made this step in the meantime.
            }
            var updated = current.afterSelecting(added, skipped, found.next());
            for (var matches : selected) {
                table.addSignals(updated, matches);
            }
            table.save(updated);
            return new Step(updated, added.total());
        });
    }

    /** The signals that the predecessor of a replay has handled can match again, and must not be delivered twice. */
    private static boolean takesOverOnly(Operation operation, BulkRequest request) {
        return operation.predecessor().isPresent() && request.change() == SignalChange.REPLAY;
    }

    /** Adds the predecessor's remaining signals. The filter would miss some, if its relative times have moved on. */
    private Step takeOver(OperationTable table, Step scanned, BulkRequest request) throws SQLException {
        var current = lock(table, scanned.operation().id());
        if (current.phase() != Phase.TAKING_OVER) {
            return new Step(current, scanned.count()); // Another request has finished the selection.
        }
        var batch = table.takeOverSignals(current, selectionSize);
        // A scan of all statuses has already counted the signals to which the change does not apply.
        var skipped =
                takesOverOnly(current, request) || request.filter().status().isPresent()
                        ? batch.changed()
                        : batch.changed().only(request.change()::appliesTo);
        var updated = current.afterTakingOver(batch.added(), skipped, batch.nextArrival());
        table.save(updated);
        return new Step(updated, scanned.count() + batch.added().total());
    }

    private Step change(OperationTable table, Operation selected, BulkRequest request) throws SQLException {
        if (selected.phase() == Phase.SELECTED) {
            table.lockBeginnings();
        }
        var before = lock(table, selected.id());
        if (before.pending().total() > request.maxCount()) {
            throw new TooManySignalsException(before.pending().total(), request.maxCount());
        }
        var operation = before.phase() == Phase.SELECTED ? confirm(table, before, request) : before;
        if (operation.phase() == Phase.CHANGING) {
            operation = changeBatch(table, operation, request);
        }
        table.save(operation);
        return new Step(operation, operation.changed() - before.changed());
    }

    private Operation confirm(OperationTable table, Operation operation, BulkRequest request) throws SQLException {
        if (operation.predecessor().isEmpty() && operation.pending().total() == 0) {
            return operation.finished();
        }
        table.supersedeOthers(operation, request);
        table.makeResumable(operation, OperationName.of(request));
        return operation.changingAs(audit.add(
                table.connection(),
                request.change().action,
                request.filter().source(),
                Optional.of(operation.filter() + (operation.predecessor().isPresent() ? " continued" : "")),
                request.command()));
    }

    private Operation changeBatch(OperationTable table, Operation operation, BulkRequest request) throws SQLException {
        var signals = table.takeSignals(operation, batchSize);
        var skipped = new SignalUpdates(table.connection(), group)
                .changeIfUnchanged(request.change(), signals, request.command());
        long lastArrival =
                signals.stream().mapToLong(SelectedSignal::arrival).max().orElse(operation.nextArrival());
        var updated = operation.afterChanging(
                StatusCounts.of(signals.stream().map(SelectedSignal::status)), skipped, lastArrival);

        // If the response to the last batch is lost, the caller repeats its command, and a new replay would deliver
        // everything once more. A replay therefore finishes only when the caller shows that it has seen that response.
        boolean acknowledged = request.change() != SignalChange.REPLAY
                || request.cursor().filter(BatchCursor::last).isPresent();
        boolean finished = acknowledged && updated.pending().total() == 0;
        audit.recordProgress(
                table.connection(), updated.command().orElseThrow(), updated.changed() - operation.changed(), finished);
        return finished ? updated.finished() : updated;
    }

    private static Batch toBatch(Step step, Optional<Instant> continuedFrom, Optional<Batch.Preview> preview) {
        var operation = step.operation();
        boolean last =
                operation.phase() == Phase.CHANGING && operation.pending().total() == 0;
        boolean done = preview.isPresent() || operation.phase() == Phase.FINISHED;
        return new Batch(
                step.count(),
                operation.changed(),
                operation.pending(),
                operation.left(),
                done ? Optional.empty() : Optional.of(new BatchCursor(operation.id(), last)),
                operation.startedAt(),
                continuedFrom,
                preview);
    }

    private static Operation lock(OperationTable table, UUID id) throws SQLException {
        return table.lock(id).orElseThrow(UnknownOperationException::new);
    }

    private <T> T inTransaction(BulkRequest request, FailableFunction<OperationTable, T, SQLException> work)
            throws SQLException {
        return connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            var result = work.apply(new OperationTable(connection, group, request.change()));
            connection.commit();
            return result;
        });
    }
}
