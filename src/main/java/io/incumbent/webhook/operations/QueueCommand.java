package io.incumbent.webhook.operations;

import java.util.Optional;

/**
 * Who issued a queue command, and why.
 *
 * @param issuedBy a one-line description of the caller
 * @param idempotencyKey identifies a bulk operation, so that repeating its first request does not begin another one
 */
public record QueueCommand(String issuedBy, Optional<String> reason, Optional<String> idempotencyKey) {

    public QueueCommand(String issuedBy, Optional<String> reason) {
        this(issuedBy, reason, Optional.empty());
    }
}
