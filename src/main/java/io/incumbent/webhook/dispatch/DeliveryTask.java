package io.incumbent.webhook.dispatch;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Tracks one signal from the time it is claimed until its outcome is recorded.
 *
 * <p>Sending and requeuing both update one atomic state, so a signal is never both sent and requeued. A requeue does
 * not count as an attempt, so it is allowed only while no request can have been sent.
 *
 * <p>The atomic state also prevents a task from reporting two outcomes. A requeued signal is claimed again with the
 * same attempt number, so a second report would wrongly end the new claim.
 */
final class DeliveryTask implements DeliveryHandler.SendPermission {

    private enum SendState {
        CLAIMED,
        SENDING,
        ENDED
    }

    private final ClaimedSignal signal;
    private final Ticker ticker;
    private final BooleanSupplier sendingAllowed;
    private final AtomicReference<SendState> sendState = new AtomicReference<>(SendState.CLAIMED);
    private volatile Deadline deadline;
    private volatile boolean isClaimLost;

    /**
     * @param deadline when the claim expires, measured from before the claim statement was sent
     * @param sendingAllowed false while the dispatcher is paused, or may no longer act under the claim's term
     */
    DeliveryTask(ClaimedSignal signal, Deadline deadline, Ticker ticker, BooleanSupplier sendingAllowed) {
        this.signal = signal;
        this.deadline = deadline;
        this.ticker = ticker;
        this.sendingAllowed = sendingAllowed;
    }

    ClaimedSignal signal() {
        return signal;
    }

    ClaimHandle handle() {
        return signal.handle();
    }

    /**
     * Returns whether the signal may be sent, and marks it as being sent so that the task can no longer be canceled.
     * The deadline is checked last, in case the thread was paused during the other checks.
     */
    @Override
    public boolean maySend() {
        if (isClaimLost || !sendingAllowed.getAsBoolean()) {
            return false;
        }
        boolean sending =
                sendState.compareAndSet(SendState.CLAIMED, SendState.SENDING) || sendState.get() == SendState.SENDING;
        return sending && !deadline.hasPassed(ticker.nanos());
    }

    /** Prevents the signal from being sent. Returns false if sending has started or the task has already ended. */
    boolean cancelBeforeSend() {
        return sendState.compareAndSet(SendState.CLAIMED, SendState.ENDED);
    }

    /** Records that the handler has finished. Returns false if the task already has an outcome. */
    boolean markFinished() {
        return sendState.compareAndSet(SendState.CLAIMED, SendState.ENDED)
                || sendState.compareAndSet(SendState.SENDING, SendState.ENDED);
    }

    /** Records that this task continues an open request from an earlier claim, so it must not be canceled. */
    void markSent() {
        sendState.set(SendState.SENDING);
    }

    /** Returns whether the task was canceled or the handler has finished. */
    boolean hasOutcome() {
        return sendState.get() == SendState.ENDED;
    }

    boolean mayHaveBeenSent() {
        return sendState.get() == SendState.SENDING;
    }

    Deadline deadline() {
        return deadline;
    }

    void extend(Deadline newDeadline) {
        deadline = newDeadline;
    }

    /** Records that another owner has taken over the claim. */
    void markClaimLost() {
        isClaimLost = true;
    }

    boolean isClaimLost() {
        return isClaimLost;
    }
}
