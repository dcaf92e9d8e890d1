package io.incumbent.webhook.operations;

import io.incumbent.webhook.operations.Operation.Phase;
import io.incumbent.webhook.operations.QueueOperations.OverlappingReplayException;
import io.incumbent.webhook.operations.QueueOperations.UnknownOperationException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/**
 * Finds the bulk operation that a request belongs to, or else begins one. A command that is repeated after an
 * interruption begins a new operation, which takes over the remaining signals of its <em>predecessor</em>.
 */
record OperationLookup(OperationTable table, BulkRequest request) {

    /** @param continuedFrom the start time of the unfinished operation that a first request has found by name */
    record Opened(Operation operation, Optional<Instant> continuedFrom) {}

    Opened open() throws SQLException {
        if (request.cursor().isPresent()) {
            var operation = table.lock(request.cursor().get().operation())
                    .filter(found -> found.command().isPresent() || hasSameFilter(found))
                    .orElseThrow(UnknownOperationException::new);
            return new Opened(operation, Optional.empty());
        }
        var now = table.lockBeginnings();
        var repeated = table.lockByKey(request.idempotencyKey());
        if (repeated.isPresent()) {
            return reopen(repeated.get());
        }
        if (request.idempotencyKey().isPresent() || request.dryRun()) {
            return begin(request.idempotencyKey(), now);
        }
        // The caller may be repeating its request instead of sending the cursor, so its identity serves as the key.
        // The line break keeps this from matching an Idempotency-Key header.
        var caller = Optional.of(
                request.command().issuedBy() + "\n" + request.command().reason().orElse(""));
        var own = table.lockUnfinished(request, caller)
                .filter(found -> found.phase() == Phase.CHANGING || hasSameFilter(found));
        return own.isPresent() ? new Opened(own.get(), own.map(Operation::startedAt)) : begin(caller, now);
    }

    /** The response to the original first request may have been lost, so this one names the predecessor too. */
    private Opened reopen(Operation operation) throws SQLException {
        if (!hasSameFilter(operation)) {
            throw new UnknownOperationException();
        }
        var predecessor = operation.predecessor().isPresent()
                ? table.lock(operation.predecessor().get())
                : Optional.<Operation>empty();
        return new Opened(operation, predecessor.map(Operation::startedAt));
    }

    private Opened begin(Optional<String> key, Instant now) throws SQLException {
        var name = OperationName.of(request);
        var predecessor = table.lockPredecessor(name, request);
        if (predecessor.isPresent()) {
            table.makeResumable(predecessor.get(), Optional.empty()); // It must not expire during the selection.
        } else if (request.change() == SignalChange.REPLAY) {
            // The CLI and the API have different default statuses, so this may be meant to continue the other one.
            var overlapping = name.flatMap(OperationName::overlapping);
            if (table.lockPredecessor(overlapping, request).isPresent()) {
                throw new OverlappingReplayException(overlapping.orElseThrow().status());
            }
        }
        var operation = table.insert(request, now, key, predecessor.map(Operation::id));
        if (!request.dryRun()) {
            table.makeResumable(operation, name);
        }
        return new Opened(operation, predecessor.map(Operation::startedAt));
    }

    private boolean hasSameFilter(Operation operation) {
        return request.filter().unchangedSince(operation.startedAt()).describe().equals(operation.filter());
    }
}
