package io.incumbent.webhook.operations;

import java.time.Instant;
import java.util.Optional;

/**
 * The result of one step of a bulk operation.
 *
 * @param count the number of signals that this step replayed, deleted or counted
 * @param next where the next step continues, or empty if the operation has finished
 * @param continuedFrom when the interrupted replay began that this first step continues, if there is one
 */
public record Batch(int count, Optional<BatchCursor> next, Optional<Instant> continuedFrom) {}
