package io.incumbent.webhook.signal;

/** The raw body of a signal. The array is shared rather than copied, so callers must not modify it. */
@SuppressWarnings("ArrayRecordComponent") // Bodies are never compared with each other.
public record SignalBody(byte[] bytes) {

    /** Returns only the size, because the content must never appear in a log. */
    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
