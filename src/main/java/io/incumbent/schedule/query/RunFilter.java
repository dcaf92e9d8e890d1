package io.incumbent.schedule.query;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Selects runs. An empty component matches everything.
 *
 * @param from matches runs that were due at or after this time
 * @param to matches runs that were due before this time
 * @param after the last run of the previous page
 */
public record RunFilter(
        Optional<String> job,
        Set<ResultCode> results,
        Optional<Instant> from,
        Optional<Instant> to,
        Optional<RunPosition> after) {

    public static final RunFilter NONE =
            new RunFilter(Optional.empty(), Set.of(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Returns whether all matching runs are in the small index that omits the successful ones. */
    boolean matchesOnlyUnusualRuns() {
        return !results.isEmpty() && !results.contains(ResultCode.SUCCEEDED) && !results.contains(ResultCode.QUEUED);
    }
}
