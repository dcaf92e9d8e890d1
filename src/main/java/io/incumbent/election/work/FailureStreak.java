package io.incumbent.election.work;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import java.time.Duration;

/**
 * The failures in a row on this instance, within one term.
 *
 * @param followsEarlierTerm whether this instance already had recent failures before that term
 * @param recoveryTime how long the work must be ready to have recovered from the latest failure
 */
public record FailureStreak(Term term, int count, boolean followsEarlierTerm, Duration recoveryTime) {

    /** This process does not know how long the runs of its predecessors lasted, so it assumes the longest time. */
    static final FailureStreak NONE = new FailureStreak(Term.NONE, 0, false, WorkFailure.RESET_TIME);

    FailureStreak plus(FailedRun run, boolean hasRecentFailures) {
        var recovery = WorkFailure.recoveryTime(run.readyFor());
        return hasRecentFailures && run.failure().term().equals(term)
                ? new FailureStreak(term, count + 1, followsEarlierTerm, recovery)
                : new FailureStreak(run.failure().term(), 1, hasRecentFailures, recovery);
    }

    FailureStreak reset() {
        return new FailureStreak(term, 0, followsEarlierTerm, recoveryTime);
    }

    boolean requiresHandover() {
        return followsEarlierTerm || count >= WorkFailure.FAILURE_LIMIT;
    }
}
