package io.incumbent.webhook.intake.write;

import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.row.SignalRow;

/**
 * A signal that is waiting to be stored, with the recipient of the result.
 *
 * @param adapted whether the signal has been adapted to the {@link DatabaseEncoding}
 */
public record PendingSignal(SignalRow row, Completion completion, boolean adapted) {

    /** The approximate size of a signal's ID, key, digest and other short columns. */
    private static final int ROW_BYTES = 256;

    public PendingSignal(SignalRow row, Completion completion) {
        this(row, completion, /* adapted= */ false);
    }

    /** Receives the result of a write. Only the first result counts. */
    public interface Completion {

        void complete(IntakeResult result);

        void fail(Throwable failure);

        /** Returns whether the write is no longer needed, as when a sender that retries has been sent a timeout. */
        boolean isDone();
    }

    public int bodySize() {
        return row.signal().body().bytes().length;
    }

    /** Returns about how many bytes are sent in addition to the body. */
    int sizeWithoutBody() {
        return ROW_BYTES
                + row.signal().headers().map(stored -> stored.text().length()).orElse(0);
    }

    PendingSignal asUpload() {
        return new PendingSignal(row.asUpload(), completion, adapted);
    }
}
