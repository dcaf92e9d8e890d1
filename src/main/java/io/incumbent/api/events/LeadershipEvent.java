package io.incumbent.api.events;

import io.incumbent.api.status.StatusJson;
import io.incumbent.election.LeadershipState;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;

/**
 * A change in the leadership state, as this instance observed it.
 *
 * @param number the sequence number, which increases by one with each change
 * @param at when the change was observed, according to the wall clock of this instance
 */
record LeadershipEvent(long number, LeadershipState state, Instant at) {

    /** Returns whether the given state has the same role, term, leader and instance as this event. */
    boolean matches(LeadershipState current) {
        return state.role() == current.role()
                && state.term().equals(current.term())
                && state.leader().equals(current.leader())
                && state.instance().equals(current.instance());
    }

    /**
     * Returns the data of the event as JSON.
     *
     * @param asOf when the event is sent
     * @param trustedFor how long the client may act on the event, measured from {@code asOf}
     * @param detailed whether the client may see details
     */
    JsonObject toJson(Instant asOf, Duration trustedFor, boolean detailed) {
        var json = StatusJson.leadership(state, trustedFor, asOf, detailed);
        return detailed ? json.put("at", at) : json;
    }
}
