package io.incumbent.webhook.intake.row;

import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import java.util.Optional;

/**
 * A signal that has been authenticated, parsed and assigned a key, and is ready to be stored.
 *
 * @param bodyDigest the 32-byte SHA-256 digest of the canonical body, which must not be modified
 * @param orderingKey the ordering key, or empty if the signal can be processed concurrently with any other
 * @param contentType the Content-Type header as received
 * @param trace the trace context, or empty if it was absent or malformed
 * @param headers the other headers to store, or empty if the source is not configured
 * @param json whether the body is JSON that can be embedded in an API response
 * @param standbyMayStore whether an instance other than the leader may store the signal
 */
@SuppressWarnings("ArrayRecordComponent") // Signals are never compared with each other.
public record NewSignal(
        String source,
        SignalKey key,
        byte[] bodyDigest,
        Optional<String> orderingKey,
        Optional<String> contentType,
        Optional<TraceContext> trace,
        Optional<StoredHeaders> headers,
        boolean json,
        boolean standbyMayStore,
        SignalBody body) {

    public NewSignal withKey(SignalKey newKey) {
        return new NewSignal(
                source, newKey, bodyDigest, orderingKey, contentType, trace, headers, json, standbyMayStore, body);
    }

    NewSignal withBody(SignalBody newBody) {
        return new NewSignal(
                source, key, bodyDigest, orderingKey, contentType, trace, headers, json, standbyMayStore, newBody);
    }

    /** Returns a signal with the given ordering key, unless this one already has an ordering key. */
    public NewSignal withDefaultOrderingKey(String defaultKey) {
        var ordering = Optional.of(orderingKey.orElse(defaultKey));
        return new NewSignal(
                source, key, bodyDigest, ordering, contentType, trace, headers, json, standbyMayStore, body);
    }
}
