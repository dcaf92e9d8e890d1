package io.incumbent.webhook.signal;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The delivery status of a signal, as stored in {@code deliveries.status}. A newer version may store additional values.
 * Code that reads the column should therefore keep the raw string, and convert it to this enum only where it branches
 * on the status.
 */
public enum DeliveryStatus {
    /** The signal has not been claimed yet, or an operator has requeued it. */
    QUEUED,
    /** The signal has been claimed, and no outcome has been recorded yet. */
    PROCESSING,
    /** The signal was processed successfully. */
    COMPLETED,
    /** The last attempt failed, and the signal will be retried. */
    FAILED,
    /** The signal is dead-lettered and is only retried manually. */
    DEAD,
    /** An operator has erased the signal. Only its key remains, to recognize duplicates. */
    DELETED;

    /** Returns the status with the given name, or empty if it was introduced by a newer version. */
    public static Optional<DeliveryStatus> of(String stored) {
        return Stream.of(values())
                .filter(status -> status.name().equals(stored))
                .findFirst();
    }
}
