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

    /** Returns the time to store. Without one, the status ignores a failure that was not quick. */
    public Optional<Duration> storedReadyFor() {
        return failure.cause() == WorkFailure.Cause.CLOSED && !quick ? Optional.empty() : Optional.of(readyFor);
    }

    public boolean countsAgainstInstance() {
        return failure.cause() != WorkFailure.Cause.EXITED_EARLY;
    }
}
