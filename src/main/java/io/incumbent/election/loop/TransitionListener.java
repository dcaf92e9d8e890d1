package io.incumbent.election.loop;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/** Observes every step of the election, in order, on the election thread. */
public interface TransitionListener {

    /** Called when this instance has registered and is about to start bidding. */
    default void onJoined() {}

    /** Returns the time by which this listener needs to be called again, even if no event arrives. */
    default Optional<Deadline> wakeAt(Role role, long now) {
        return Optional.empty();
    }

    /** Returns false to delay the bids of an eligible instance, which then only queries the lease. */
    default boolean allowsBid(long now) {
        return true;
    }

    /** Called after the new role has been published and the commands of the step have been started. */
    void onTransition(Role before, Event event, Step step, long now);
}
