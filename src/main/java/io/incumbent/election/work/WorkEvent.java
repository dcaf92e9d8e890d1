package io.incumbent.election.work;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.work.WorkMachine.FailedTerm;

/** An input to the {@link WorkMachine}. */
public sealed interface WorkEvent {

    record Tick() implements WorkEvent {}

    /** The component that starts and stops the work reports what it is doing. */
    record Reported(WorkState state, Term term) implements WorkEvent {}

    /** @param restarts whether the work will restart in the same term, unless the leader hands over first */
    record Failed(WorkFailure failure, boolean restarts) implements WorkEvent {}

    /** A health check has finished. The {@code run} is the number of the run during which it began. */
    record Checked(long run, boolean passed) implements WorkEvent {}

    /** The program is healthy, but has not passed its readiness probe. This counts as a passed health check. */
    record NotReady(long run) implements WorkEvent {}

    /** The work has a health check, which it has not passed yet. */
    record ChecksEnabled(HealthPolicy policy) implements WorkEvent {}

    /** The application has announced that it is shutting down. */
    record Closing() implements WorkEvent {}

    /** The failure that was just reported makes the leader hand over. */
    record HandoverRequested() implements WorkEvent {}

    /** The leader wanted to hand over because its work had failed, but no standby took over. */
    record HandoverRejected(FailedTerm term) implements WorkEvent {}
}
