package io.incumbent.webhook.operations;

import io.incumbent.webhook.query.DeliveryPause;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The operator commands for the queue of this instance's group. They need no term, and each is committed together with
 * its entry in the audit trail. A call that fails may still have taken effect, and is safe to repeat.
 *
 * <p>A bulk operation handles one batch per call: the one at the cursor, or the first if there is no cursor.
 */
public interface QueueOperations {

    /** Pauses one source, or all of them. */
    PauseState pause(Optional<String> source, QueueCommand command) throws SQLException;

    /**
     * Ends the pause of one source, or every pause.
     *
     * @return the new state, or empty if nothing was changed because a source was given and all sources are paused
     */
    Optional<PauseState> resume(Optional<String> source, QueueCommand command) throws SQLException;

    /**
     * Replays one batch. Returns empty if the cursor does not belong to a replay.
     *
     * @param name lets a repeated command resume an interrupted replay. It defaults to a description of the filter.
     */
    Optional<Batch> replay(
            SignalFilter filter, Optional<String> name, Optional<BatchCursor> cursor, QueueCommand command)
            throws SQLException;

    /** Deletes one signal. Deleting it again succeeds and changes nothing. */
    DeleteResult delete(UUID signal, QueueCommand command) throws SQLException;

    /**
     * Deletes one batch. Returns empty if the cursor does not belong to a deletion.
     *
     * @throws TooManySignalsException if all batches together would exceed {@code maxCount}
     */
    Optional<Batch> delete(SignalFilter filter, long maxCount, Optional<BatchCursor> cursor, QueueCommand command)
            throws SQLException;

    /** Counts the signals that a bulk deletion would delete in one batch. */
    Count count(SignalFilter filter, Optional<BatchCursor> cursor) throws SQLException;

    /** The pauses after a command. This record is serialized directly in HTTP responses. */
    @RegisterForReflection
    record PauseState(List<DeliveryPause> pauses) {}

    /**
     * The number of matching signals in one batch.
     *
     * @param changedBefore the upper bound for {@link SignalFilter#changed} in later counts and in the deletion, so
     *     that they skip signals whose status has changed since the counting began
     */
    record Count(int count, Optional<BatchCursor> next, Instant changedBefore) {}

    enum DeleteResult {
        DELETED,
        IN_PROGRESS,
        NOT_FOUND
    }

    /** Thrown instead of deleting a batch that would take a bulk deletion beyond its confirmed count. */
    final class TooManySignalsException extends RuntimeException {

        TooManySignalsException(long confirmed, long deleted) {
            super(("More signals match than the %d that were confirmed, so the deletion stopped after %d."
                            + " Start it again.")
                    .formatted(confirmed, deleted));
        }
    }
}
