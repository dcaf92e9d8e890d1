package io.incumbent.webhook.intake.write;

import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.row.SignalRow;

/** A signal that is waiting to be stored, with the recipient of the result. */
public record PendingSignal(SignalRow row, Completion completion) {

    /** Receives the result of a write. Only the first result counts. */
    public interface Completion {

        void complete(IntakeResult result);

        void fail(Throwable failure);

        /** Returns whether there is already a result, for example because the request has timed out. */
        boolean isDone();
    }

    public int bodySize() {
        return row.signal().body().bytes().length;
    }
}
