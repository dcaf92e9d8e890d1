package io.incumbent.webhook.intake;

import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;

/**
 * The idempotency key of a signal.
 *
 * @param onBodyMismatch what happens if a signal with this key and a different body is already stored
 * @param window how long the key is valid if it was derived from the body. It is empty for other keys, which are valid
 *     for as long as the signal is retained.
 */
record SignalKey(String text, OnBodyMismatch onBodyMismatch, Optional<Duration> window) {

    private static final String GENERATED_PREFIX = "request:";

    /** How to handle a request that has the key of a stored signal but a different body. */
    enum OnBodyMismatch {
        /** Apply {@code incumbent.signals.key-conflict}, which rejects the request by default. */
        CONFLICT,
        /** Store the request as a separate signal. */
        STORE,
        /** Acknowledge the request as a duplicate. */
        DROP
    }

    /** Returns a key that the client chose, and therefore must not reuse for a different body. */
    static SignalKey explicit(String text) {
        return new SignalKey(text, OnBodyMismatch.CONFLICT, Optional.empty());
    }

    /** Returns the key for a provider's event ID. A request is a duplicate only if its body is also the same. */
    static SignalKey ofEventId(String id) {
        return new SignalKey(KeyText.of(id), OnBodyMismatch.STORE, Optional.empty());
    }

    /**
     * Returns the key for the event ID of a provider that documents both that the ID is unique and that the body can
     * change between retries. A request is a duplicate regardless of its body.
     */
    static SignalKey ofEventIdWithVaryingBody(String id) {
        return new SignalKey(KeyText.of(id), OnBodyMismatch.DROP, Optional.empty());
    }

    /** Returns the key for a request that has none. If the window is zero, the key never matches another request. */
    static SignalKey ofBody(byte[] bodyDigest, Duration window) {
        return window.isPositive()
                ? new SignalKey(format(bodyDigest), OnBodyMismatch.CONFLICT, Optional.of(window))
                : unique();
    }

    /** Returns a key that matches no other request. */
    static SignalKey unique() {
        return explicit(GENERATED_PREFIX + UUID.randomUUID());
    }

    /**
     * Returns the key for a body whose event ID is already stored with a different body. It depends only on the ID and
     * the body, so every instance computes the same key for a retry.
     */
    SignalKey qualifiedBy(byte[] bodyDigest) {
        return new SignalKey(KeyText.of(text + " " + format(bodyDigest)), onBodyMismatch, window);
    }

    private static String format(byte[] digest) {
        return "sha256:" + HexFormat.of().formatHex(digest);
    }

    /** Returns whether this key was created by {@link #unique}. */
    boolean isGenerated() {
        return text.startsWith(GENERATED_PREFIX);
    }

    boolean isDerivedFromBody() {
        return window.isPresent();
    }

    MatchedBy matchedBy() {
        return isDerivedFromBody() ? MatchedBy.BODY : MatchedBy.KEY;
    }
}
