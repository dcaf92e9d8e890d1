package io.incumbent.webhook.operations;

import java.util.Optional;

/**
 * Who issued a queue command, and why.
 *
 * @param issuedBy a one-line description of the caller
 */
public record QueueCommand(String issuedBy, Optional<String> reason) {}
