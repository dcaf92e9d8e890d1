package io.incumbent.election.loop;

import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.WorkState;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;

/** Reports the work of an application that only has a health check. Such an application works for the whole term. */
public record UnmanagedApplication(WorkMonitor work) implements TransitionListener {

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (step.role() instanceof Role.Leader leader) {
            work.reportState(WorkState.RUNNING, leader.record().term());
        } else {
            work.reportState(WorkState.STOPPED, Term.NONE);
        }
    }
}
