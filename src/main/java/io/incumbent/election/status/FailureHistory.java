package io.incumbent.election.status;

import io.incumbent.election.WorkFailure;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds the failures of a group's work from which it has not recovered. All lists start with the latest failure. */
record FailureHistory(WorkSnapshot snapshot) {

    private static final Duration MAX_AGE = Duration.ofHours(24);

    /** Returns the failures of the last day. */
    List<Failure> recent() {
        var oldest = snapshot.now().minus(MAX_AGE);
        return snapshot.failures().stream()
                .filter(failure -> failure.failedAt().isAfter(oldest))
                .toList();
    }

    /** Returns the failures since the work last recovered or had a long run. */
    List<Failure> inARow() {
        var streak = new ArrayList<Failure>();
        for (var failure : recent()) {
            // An older session client cannot announce a stop, so a close after a long run may be intended, and is
            // recorded without a ready time. Earlier releases record none either. A failure without a ready time
            // counts only if it was quick.
            boolean inconclusive = failure.readyFor().isEmpty() && !failure.quick();
            boolean isLatest = streak.isEmpty();
            boolean recovered =
                    isLatest ? hasRecoveredFromLatest(failure) : wasReadySince(failure, WorkFailure.RESET_TIME);
            if (inconclusive || recovered) {
                break;
            }
            streak.add(failure);
            if (readyFor(failure).compareTo(WorkFailure.RESET_TIME) >= 0) {
                break; // This failure followed a long run, so it is the first of the streak.
            }
        }
        return streak;
    }

    private boolean hasRecoveredFromLatest(Failure latest) {
        return isForgotten(latest) || wasReadySince(latest, WorkFailure.recoveryTime(readyFor(latest)));
    }

    private static Duration readyFor(Failure failure) {
        return failure.readyFor().orElse(Duration.ZERO);
    }

    /** Returns whether the work has been ready for the given time, without interruption, since a failure. */
    boolean wasReadySince(Failure failure, Duration time) {
        return failure.readyAfterward().compareTo(time) >= 0
                || unreportedReadyTime(failure).compareTo(time) >= 0;
    }

    /**
     * Estimates the ready time after a failure if none was reported, as with a leader of an earlier release or a crash
     * that was recorded long after it happened.
     */
    private Duration unreportedReadyTime(Failure failure) {
        var holder = snapshot.holder();
        if (holder.isPresent() && holder.get().state().isEmpty()) {
            return holder.get().ledFor(); // The leader reports no work at all.
        }
        // A leader of an earlier release may report that the work is stable, but not for how long it has been ready.
        // The recorded ready time then stays below that of a stable run.
        if (snapshot.stableAt().isPresent() && failure.readyAfterward().compareTo(WorkFailure.STABLE_RUN_TIME) < 0) {
            return Duration.between(failure.failedAt(), snapshot.stableAt().get());
        }
        return Duration.ZERO;
    }

    private boolean isForgotten(Failure failure) {
        return failure.failedAt().plus(WorkFailure.FORGET_AFTER).isBefore(snapshot.now());
    }
}
