package io.incumbent.election.work;

import io.incumbent.election.Term;
import io.incumbent.election.WorkState;
import java.time.Duration;

/**
 * The work from one start to the next. Work that becomes healthy again also begins a new run.
 *
 * @param number counts the runs of this instance
 * @param reported the state according to the component that starts and stops the work
 * @param age the time since the start
 * @param readyFor how long the work has been ready in this run
 */
public record WorkRun(
        long number, Term term, WorkState reported, Duration age, Duration readyFor, Stage stage, Verdict verdict) {

    static final WorkRun NONE =
            new WorkRun(0, Term.NONE, WorkState.STOPPED, Duration.ZERO, Duration.ZERO, Stage.READY, Verdict.NONE);

    /** How far a program with a health check has come in this run. Other work is always ready. */
    public enum Stage {
        UNCHECKED,
        /** The program has yet to pass its readiness probe. */
        NOT_READY,
        READY
    }

    /** Whether the run has failed. Each run fails at most once. */
    public enum Verdict {
        NONE,
        /**
         * The program stopped before it passed a health check, but did not fail. The term's next run inherits the age,
         * so that a restart does not reset the start timeout.
         */
        RECYCLED_WHILE_STARTING,
        /** The application is shutting down, so it may fail its health checks before the work has stopped. */
        CLOSING,
        /** The work has failed, and is ending on its own. */
        ENDING,
        /** The work has ended with a failure, and no standby has taken over. */
        ENDED_WITHOUT_STANDBY,
        /** The work has failed its health checks, and the leader is looking for a standby. */
        UNHEALTHY,
        /** The work has failed its health checks, and no standby has taken over. */
        UNHEALTHY_WITHOUT_STANDBY
    }

    /** Returns whether the work is a program that has yet to pass its first health check. */
    public boolean awaitsCheck() {
        return stage == Stage.UNCHECKED;
    }

    public boolean awaitsReadiness() {
        return stage != Stage.READY;
    }

    public WorkState state() {
        if (!reported.isActive()) {
            return reported;
        }
        if (isUnhealthy()) {
            return WorkState.FAILED;
        }
        return awaitsReadiness() ? WorkState.STARTING : reported;
    }

    boolean isUnhealthy() {
        return verdict == Verdict.UNHEALTHY || verdict == Verdict.UNHEALTHY_WITHOUT_STANDBY;
    }

    /** Returns whether the work is still ready, and has been for the given time. */
    boolean hasBeenReadyFor(Duration time) {
        return isReady() && readyFor.compareTo(time) >= 0;
    }

    private boolean isReady() {
        return acceptsTraffic() && verdict == Verdict.NONE;
    }

    /** Unhealthy or overdue work keeps its traffic, because no other replica may serve until it has stopped. */
    boolean acceptsTraffic() {
        return !awaitsReadiness() && (reported == WorkState.RUNNING || reported == WorkState.OVERDUE);
    }

    WorkRun next(Term nextTerm, WorkState state, boolean needsCheck) {
        var inheritedAge = verdict == Verdict.RECYCLED_WHILE_STARTING && nextTerm.equals(term) ? age : Duration.ZERO;
        var firstStage = needsCheck ? Stage.UNCHECKED : Stage.READY;
        return new WorkRun(number + 1, nextTerm, state, inheritedAge, Duration.ZERO, firstStage, Verdict.NONE);
    }

    WorkRun after(Duration elapsed) {
        var ready = isReady() ? readyFor.plus(elapsed) : readyFor;
        return new WorkRun(number, term, reported, age.plus(elapsed), ready, stage, verdict);
    }

    WorkRun with(Stage next) {
        return new WorkRun(number, term, reported, age, readyFor, next, verdict);
    }

    WorkRun with(WorkState next) {
        return new WorkRun(number, term, next, age, readyFor, stage, verdict);
    }

    WorkRun with(Verdict next) {
        return new WorkRun(number, term, reported, age, readyFor, stage, next);
    }
}
