package io.incumbent.webhook.operations;

import io.incumbent.webhook.search.SignalFilter;
import java.util.Optional;

/**
 * A request for one step of a bulk operation.
 *
 * @param dryRun whether to stop once the signals are selected
 * @param cursor empty for the first request
 * @param name the caller's part of the {@link OperationName}
 * @param idempotencyKey identifies the operation, so that repeating its first request does not begin another one
 * @param maxCount the operation is rejected if it selects more signals than this
 * @param principal identifies the caller even if its address changes
 */
public record BulkRequest(
        SignalChange change,
        SignalFilter filter,
        boolean dryRun,
        Optional<BatchCursor> cursor,
        Optional<String> name,
        Optional<String> idempotencyKey,
        long maxCount,
        QueueCommand command,
        String principal) {}
