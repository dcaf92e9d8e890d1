package io.incumbent.run.lifecycle;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.ProgramFailover;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import java.time.Duration;
import java.util.Optional;

/** An input to {@link ProgramLifecycle}. */
public sealed interface ProgramEvent {

    /**
     * A leadership snapshot, taken after all earlier commands were executed. It also serves as the timer tick.
     *
     * @param trust the validity period, or empty if this instance is not the verified leader
     * @param otherLeader whether another instance is known to be the leader
     * @param waitsAfterPromotion whether the election is waiting because PostgreSQL has been promoted
     */
    record Observed(Optional<Trust> trust, boolean otherLeader, boolean waitsAfterPromotion) implements ProgramEvent {

        Optional<Trust> trustIn(Term term) {
            return trust.filter(current -> current.term().equals(term));
        }
    }

    /**
     * The leadership validity period of this instance.
     *
     * @param until the end of the period on the supervisor's clock. The state machine only passes this value on.
     */
    record Trust(Term term, Duration remaining, long until) {}

    /** Another component has asked to drain, resume, stop or kill the program. */
    record Requested(Goal goal) implements ProgramEvent {}

    /** The running program is unhealthy, and no standby has taken over. */
    record Unhealthy() implements ProgramEvent {}

    /** Follows {@link Exited} if the program was unhealthy at the time. */
    record StoppedUnhealthy(Term term, int exitCode) implements ProgramEvent {}

    /**
     * No standby is about to take over from a failed program.
     *
     * @param canElect whether the group could elect a leader if this instance exited
     */
    record NoSuccessor(boolean canElect) implements ProgramEvent {

        /** Returns the event, or empty while a handover may still succeed. */
        public static Optional<NoSuccessor> of(WorkMonitor work, LeadershipState leadership, ProgramFailover failover) {
            if (leadership.hasStoreOutage()) {
                return Optional.of(new NoSuccessor(/* canElect= */ false));
            }

            return work.awaitsHandover() ? Optional.empty() : Optional.of(new NoSuccessor(failover.mayRejoin()));
        }
    }

    /** The response to {@link ProgramCommand.TestLogin}. */
    record LoginTested(boolean passed) implements ProgramEvent {}

    /** The response to {@link ProgramCommand.OfferTerm}, whether or not a standby has taken over. */
    record OfferEnded(Term term) implements ProgramEvent {}

    /** The response to {@link ProgramCommand.CountFailures}. */
    record FailuresCounted(Term term, RecentFailures failures) implements ProgramEvent {}

    /** The response to {@link ProgramCommand.RecordRun} or {@link ProgramCommand.ReadRuns}. */
    record RunsChecked(RunDecision decision) implements ProgramEvent {}

    /** A {@code RecordRun} or {@code ReadRuns} command failed. The run may have been recorded nevertheless. */
    record CheckFailed(String cause) implements ProgramEvent {}

    /** The response to {@link ProgramCommand.RecordResult}. */
    record ResultRecorded() implements ProgramEvent {}

    /**
     * All of the program's processes are gone, or the program could not be started.
     *
     * @param deadlineExpired whether the supervisor killed the program because the validity period ended
     * @param jobFinished whether a job's first process exited on its own, even if other processes were stopped later
     * @param leftoversKilled whether processes that outlived the job's first process were stopped
     */
    record Exited(int exitCode, boolean deadlineExpired, boolean jobFinished, boolean leftoversKilled)
            implements ProgramEvent {

        public Exited(int exitCode, boolean deadlineExpired) {
            this(exitCode, deadlineExpired, /* jobFinished= */ false, /* leftoversKilled= */ false);
        }
    }
}
