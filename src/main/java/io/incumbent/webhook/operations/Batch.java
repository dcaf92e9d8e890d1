package io.incumbent.webhook.operations;

import java.time.Instant;
import java.util.Optional;

/**
 * The result of one step of a bulk operation.
 *
 * @param count the number of signals that this step replayed or deleted
 * @param total the number of signals in all steps so far, including the steps whose responses were lost
 * @param next where the next step continues, or empty if the operation has finished
 * @param continuedFrom the start time of an earlier, interrupted replay, if this is a first step that resumes one
 */
public record Batch(int count, long total, Optional<BatchCursor> next, Optional<Instant> continuedFrom) {

    /** Returns the result of a step that arrives after its operation has finished. */
    static Batch alreadyFinished(long total) {
        return new Batch(0, total, Optional.empty(), Optional.empty());
    }
}
