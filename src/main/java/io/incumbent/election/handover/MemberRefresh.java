package io.incumbent.election.handover;

import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.platform.time.Deadline;
import java.util.List;

/**
 * Makes a new leader send its next poll early, because it cannot ride through a PostgreSQL outage before it has read
 * the other instances.
 */
public record MemberRefresh(GroupPoller poller) implements TransitionListener {

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (step.role() instanceof Role.Leader && !(before instanceof Role.Leader)) {
            poller.requestPollsAt(List.of(new Deadline(now)));
        }
    }
}
