package io.incumbent.webhook.intake.json;

import io.incumbent.platform.auth.Sha256;

/**
 * A parsed body.
 *
 * @param value the root value. If the body was too large to parse completely, its deepest containers are empty.
 */
public record JsonDocument(JsonValue value, Portability portability) {

    /** How consistently other JSON parsers handle the body, from best to worst. */
    public enum Portability {
        /** All parsers agree on the value. */
        PORTABLE,
        /** Parsers can disagree on the value, because of a repeated field name, NUL or an unpaired surrogate. */
        AMBIGUOUS,
        /** Many parsers fail, because of a byte order mark, a very long number, deep nesting or too many values. */
        UNSUPPORTED
    }

    /** Returns whether the body can be embedded in a JSON response without making the whole response unreadable. */
    public boolean isEmbeddable() {
        return portability != Portability.UNSUPPORTED;
    }

    /**
     * Returns the SHA-256 digest that identifies the body. Only a portable body has a canonical form, so any other body
     * is equal only to the same bytes.
     *
     * @param body the bytes that this document was parsed from
     */
    public byte[] digest(byte[] body) {
        return portability == Portability.PORTABLE ? value.digest() : Sha256.of(body);
    }
}
