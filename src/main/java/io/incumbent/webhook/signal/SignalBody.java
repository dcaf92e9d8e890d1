package io.incumbent.webhook.signal;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The raw body of a signal. The array is shared rather than copied, so callers must not modify it. */
@SuppressWarnings("ArrayRecordComponent") // Bodies are never compared with each other.
public record SignalBody(byte[] bytes) {

    /** Decodes the body as UTF-8. */
    public String text() {
        return new String(bytes, UTF_8);
    }

    /** Returns only the size, because the content must never appear in a log. */
    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
