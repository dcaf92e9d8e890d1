package io.incumbent.webhook.operations;

import io.incumbent.webhook.query.DeliveryPause;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The operator commands for the queue of this instance's group. They need no term, and each is committed together with
 * its entry in the audit trail. A call that fails may still have taken effect.
 *
 * <p>A retry only changes when a signal is due. A signal with an ordering key still waits for earlier pending signals
 * with that key, and for one that is being processed.
 */
public interface QueueOperations {

    /** Pauses one source, or all of them. */
    PauseState pause(Optional<String> source, QueueCommand command) throws SQLException;

    /**
     * Resumes one source or all sources. Resuming all sources does not affect a source that was paused individually.
     *
     * @return the new state, or empty if nothing was changed because a source was given and all sources are paused
     */
    Optional<PauseState> resume(Optional<String> source, QueueCommand command) throws SQLException;

    /** Retries one signal that is {@code FAILED}, {@code DEAD} or {@code COMPLETED}. */
    ChangeResult retry(UUID signal, ExpectedState expected, QueueCommand command) throws SQLException;

    /** Deletes one signal, unless it is being delivered. Deleting it again succeeds and changes nothing. */
    ChangeResult delete(UUID signal, ExpectedState expected, QueueCommand command) throws SQLException;

    /**
     * Performs the next step of a bulk operation.
     *
     * @throws UnknownOperationException if the cursor does not belong to the request
     * @throws TooManySignalsException if more signals were selected than the request allows
     * @throws OverlappingReplayException if the request differs from an unfinished replay only in its status
     */
    Batch step(BulkRequest request) throws SQLException;

    /** The pauses after a command. This record is serialized directly in HTTP responses. */
    @RegisterForReflection
    record PauseState(List<DeliveryPause> pauses) {}

    /** The state in which the caller has seen a signal. An empty component matches any state. */
    record ExpectedState(Optional<String> status, Optional<Integer> attempt) {

        public static final ExpectedState ANY = new ExpectedState(Optional.empty(), Optional.empty());

        boolean matches(String actualStatus, int actualAttempt) {
            return status.orElse(actualStatus).equals(actualStatus) && attempt.orElse(actualAttempt) == actualAttempt;
        }
    }

    sealed interface ChangeResult {

        record Changed() implements ChangeResult {}

        /** The signal is not in the expected state, or the change does not apply to its current status. */
        record Left(String status) implements ChangeResult {}

        record NotFound() implements ChangeResult {}
    }

    final class UnknownOperationException extends RuntimeException {

        UnknownOperationException() {
            super("The operation has expired, or its cursor or idempotency key was sent with other filters."
                    + " Start it again.");
        }
    }

    final class OverlappingReplayException extends RuntimeException {

        OverlappingReplayException(String status) {
            super("An unfinished replay has the same filters, but the status " + status
                    + ". This one would deliver its signals again, so nothing was changed. To continue that replay,"
                    + " use its status. In the CLI, a command without --status has the status ANY.");
        }
    }

    final class TooManySignalsException extends RuntimeException {

        TooManySignalsException(long selected, long maxCount) {
            super("%d signals match, which is more than the limit of %d. Nothing was changed."
                    .formatted(selected, maxCount));
        }
    }
}
