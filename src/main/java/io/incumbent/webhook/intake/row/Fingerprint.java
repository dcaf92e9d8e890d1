package io.incumbent.webhook.intake.row;

import io.incumbent.webhook.intake.source.Resends;
import java.nio.ByteBuffer;

/**
 * What a request without an idempotency key has in common with its resends.
 *
 * @param digest the SHA-256 digest of the canonical body and the query string, which must not be modified
 */
public record Fingerprint(String source, ByteBuffer digest, Resends resends) {}
