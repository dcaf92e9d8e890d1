package io.incumbent.webhook.intake.row;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Sha256;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * The idempotency key of a signal.
 *
 * @param onBodyMismatch what happens if a signal with this key and a different body is already stored
 * @param window how long the key is valid if it was derived from the body. It is empty for other keys, which are valid
 *     for as long as the signal is retained.
 * @param fingerprint how a resend is recognized. It is set only for a generated key, which differs for each resend.
 */
public record SignalKey(
        String text, OnBodyMismatch onBodyMismatch, Optional<Duration> window, Optional<Fingerprint> fingerprint) {

    private static final String GENERATED_PREFIX = "request:";

    /** How to handle a request that has the key of a stored signal but a different body. */
    public enum OnBodyMismatch {
        /** Apply {@code incumbent.signals.key-conflict}, which rejects the request by default. */
        CONFLICT,
        /** Store the request as a separate signal. */
        STORE,
        /** Acknowledge the request as a duplicate. */
        DROP
    }

    private SignalKey(String text, OnBodyMismatch onBodyMismatch, Optional<Duration> window) {
        this(text, onBodyMismatch, window, Optional.empty());
    }

    /** Returns a key that must not be reused for a different body, such as one that the client chose. */
    public static SignalKey explicit(String text) {
        return new SignalKey(text, OnBodyMismatch.CONFLICT, Optional.empty());
    }

    /**
     * Returns the key for a provider's event ID.
     *
     * @param bodyMayDiffer whether the provider documents both that the ID is unique and that the body can change
     *     between retries. If not, a request is a duplicate only if its body is also the same.
     */
    public static SignalKey ofEventId(String id, boolean bodyMayDiffer) {
        var onBodyMismatch = bodyMayDiffer ? OnBodyMismatch.DROP : OnBodyMismatch.STORE;
        return new SignalKey(KeyText.of(id), onBodyMismatch, Optional.empty());
    }

    /** Returns a key that matches identical bodies within the window. */
    public static SignalKey ofBody(byte[] bodyDigest, Duration window) {
        return new SignalKey(KeyText.ofDigest(bodyDigest), OnBodyMismatch.CONFLICT, Optional.of(window));
    }

    /** Returns a key that matches only the copies that a load balancer has made of one request. */
    public static SignalKey ofRequestId(String requestId, byte[] contentDigest) {
        var hash = ByteBuffer.wrap(Sha256.of((requestId + " " + KeyText.ofDigest(contentDigest)).getBytes(UTF_8)));
        return generated(new UUID(hash.getLong(), hash.getLong()));
    }

    /** Returns a key that matches no other request, provided that the ID is unique. */
    public static SignalKey generated(UUID id) {
        return explicit(GENERATED_PREFIX + id);
    }

    /**
     * Returns the key for a body whose event ID is already stored with a different body. It depends only on the ID and
     * the body, so every instance computes the same key for a retry.
     */
    public SignalKey qualifiedBy(byte[] bodyDigest) {
        return new SignalKey(KeyText.of(text + " " + KeyText.ofDigest(bodyDigest)), onBodyMismatch, window);
    }

    public SignalKey hashed() {
        return new SignalKey(KeyText.hash(text), onBodyMismatch, window, fingerprint);
    }

    public SignalKey withFingerprint(Fingerprint newFingerprint) {
        return new SignalKey(text, onBodyMismatch, window, Optional.of(newFingerprint));
    }

    public boolean isDerivedFromBody() {
        return window.isPresent();
    }
}
