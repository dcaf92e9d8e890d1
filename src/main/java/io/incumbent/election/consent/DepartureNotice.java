package io.incumbent.election.consent;

import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.InstanceIdentity;
import java.util.Optional;

/**
 * Tells the leader through Redis that this instance will never bid again, so that its shutdown does not end a
 * ride-through. The shutdown is also recorded in PostgreSQL, but the outage may begin before the leader reads it.
 */
public final class DepartureNotice implements TransitionListener {

    private final InstanceIdentity identity;
    private final CurrentRole currentRole;
    private final Optional<ConsentCalls> calls;

    /** Whether ride-through is enabled on this instance, or a leader has been seen requesting it. */
    private volatile boolean groupRidesThrough;

    public DepartureNotice(
            InstanceIdentity identity, Timing timing, CurrentRole currentRole, Optional<ConsentCalls> calls) {
        this.identity = identity;
        this.currentRole = currentRole;
        this.calls = calls;
        this.groupRidesThrough = timing.ridesThroughDatabaseOutage();
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (event instanceof Event.RequestRead(var mailbox)
                && mailbox.flatMap(ConsentMailbox::request).isPresent()) {
            groupRidesThrough = true;
        }
    }

    /** Sends the notice if this instance has left the election, and then runs {@code done}, even after a failure. */
    public void send(Runnable done) {
        if (calls.isPresent() && groupRidesThrough && currentRole.get() instanceof Role.Stopped) {
            // read() stores the given reply before it reads the mailbox. Only that write is needed here.
            calls.get().read(Optional.of(new ConsentReply.Departure(identity.instance())), _ -> done.run());
        } else {
            done.run();
        }
    }
}
