package io.incumbent.webhook.dispatch.queue;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * Requeues dead-lettered or failed signals of this instance's election group for immediate delivery.
 *
 * <p>This works on any instance and needs no term, because it only changes when a signal is due. A signal with an
 * ordering key still waits for earlier pending signals with that key, and for one that is being processed. A call that
 * fails may still have taken effect, and is safe to repeat.
 */
public interface ManualRetry {

    /**
     * Retries one signal that is {@code DEAD} or {@code FAILED}. A {@code COMPLETED} signal can be retried too, in case
     * the target processed it incorrectly.
     *
     * @param requestedBy a one-line description of the caller, which is stored with the signal
     */
    RetryResult retry(UUID signal, String requestedBy) throws SQLException;

    /**
     * Retries the selected signals, oldest first.
     *
     * @param limit the maximum number of signals, at least 1
     * @param requestedBy a one-line description of the caller, which is stored with the signals
     */
    BulkResult retry(Selection selection, int limit, String requestedBy) throws SQLException;

    enum Retryable {
        FAILED,
        DEAD
    }

    /**
     * A filter for signals. An empty criterion matches every signal.
     *
     * @param error text that the detail of the last attempt must contain
     * @param exactError the whole detail of the last attempt, or an empty string for signals that have none
     * @param receivedAfter the inclusive lower bound of the time at which the signal was stored
     * @param receivedBefore the exclusive upper bound of the time at which the signal was stored
     * @param attemptedBefore the exclusive upper bound of the start of the last attempt. A caller that retries in
     *     batches passes its own start time, so that it terminates even if retried signals fail again.
     */
    record Selection(
            Retryable status,
            Optional<String> source,
            Optional<String> error,
            Optional<String> exactError,
            Optional<Instant> receivedAfter,
            Optional<Instant> receivedBefore,
            Optional<Instant> attemptedBefore) {}

    sealed interface RetryResult {

        record Queued() implements RetryResult {}

        /**
         * The signal is waiting for its first attempt, or an attempt is in progress.
         *
         * @param status the stored status, which may have been introduced by a newer version
         */
        record NotRetryable(String status) implements RetryResult {}

        record NotFound() implements RetryResult {}
    }

    /** @param more whether more signals match the selection than were retried */
    record BulkResult(int retried, boolean more) {}
}
