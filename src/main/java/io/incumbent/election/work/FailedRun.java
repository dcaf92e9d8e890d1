package io.incumbent.election.work;

import io.incumbent.election.WorkFailure;
import java.time.Duration;
import java.util.Optional;

/**
 * A failure, together with the facts about its run.
 *
 * @param number counts the failures of this instance
 * @param quick whether the work failed within {@link WorkFailure#STABLE_RUN_TIME} of its start
 * @param readyFor how long the work had been ready
 */
public record FailedRun(long number, WorkFailure failure, boolean quick, Duration readyFor) {

    /**
     * Returns the time to store, or empty if the status must ignore this failure. That is the case if a session that
     * may be unable to announce a stop was closed after a long run.
     */
    public Optional<Duration> storedReadyFor() {
        return failure.cause() == WorkFailure.Cause.CLOSED && !quick ? Optional.empty() : Optional.of(readyFor);
    }

    public boolean countsAgainstInstance() {
        return failure.cause() != WorkFailure.Cause.EXITED_EARLY;
    }
}
