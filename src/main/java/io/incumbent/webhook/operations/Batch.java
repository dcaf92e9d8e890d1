package io.incumbent.webhook.operations;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The result of one step of a bulk operation. The totals include the steps whose responses were lost.
 *
 * @param count the number of signals that this step has changed or, in a dry run, selected
 * @param total the number of signals that the operation has changed
 * @param pending the selected signals that have not been handled yet, by their status when they were selected
 * @param left the matching signals that were left unchanged, by the status that prevented the change
 * @param next the cursor for the next step, or empty if the operation or the dry run has finished
 * @param startedAt when the operation began
 * @param continuedFrom the start time of the unfinished operation that this first step continues
 * @param preview present in the last step of a dry run
 */
public record Batch(
        long count,
        long total,
        StatusCounts pending,
        StatusCounts left,
        Optional<BatchCursor> next,
        Instant startedAt,
        Optional<Instant> continuedFrom,
        Optional<Preview> preview) {

    /**
     * @param sample the newest of the pending signals
     * @param confirmation the cursor with which a request without {@code dryRun} changes exactly the pending signals
     */
    public record Preview(List<UUID> sample, BatchCursor confirmation) {}
}
