package io.incumbent.election.work;

import io.incumbent.election.Term;
import io.incumbent.election.WorkState;
import java.time.Duration;

/**
 * The work from one start to the next. Work that becomes healthy again also begins a new run.
 *
 * @param reported the state according to the component that starts and stops the work
 * @param age how long the run has lasted
 * @param readyFor how long the work has been ready in this run
 */
public record WorkRun(Term term, WorkState reported, Duration age, Duration readyFor, boolean unhealthy) {

    static WorkRun begin(Term term, WorkState reported) {
        return new WorkRun(term, reported, Duration.ZERO, Duration.ZERO, false);
    }

    public WorkState state() {
        return unhealthy && reported.isActive() ? WorkState.FAILED : reported;
    }

    /** Returns whether the work is still ready, and has been for the given time. */
    public boolean hasBeenReadyFor(Duration time) {
        return isReady() && readyFor.compareTo(time) >= 0;
    }

    private boolean isReady() {
        return state() == WorkState.RUNNING || state() == WorkState.OVERDUE;
    }

    WorkRun after(Duration elapsed) {
        return new WorkRun(term, reported, age.plus(elapsed), isReady() ? readyFor.plus(elapsed) : readyFor, unhealthy);
    }

    WorkRun with(WorkState next) {
        return new WorkRun(term, next, age, readyFor, unhealthy);
    }

    WorkRun asUnhealthy() {
        return new WorkRun(term, reported, age, readyFor, true);
    }
}
