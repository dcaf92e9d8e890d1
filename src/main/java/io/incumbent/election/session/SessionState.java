package io.incumbent.election.session;

import io.incumbent.platform.time.Deadline;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The state of the {@link SessionMachine}.
 *
 * @param sessions the attached sessions, in the order in which they connected
 * @param draining whether a handover keeps the work stopped
 * @param available whether the instance has reported that a session is able to work
 */
record SessionState(SortedMap<Long, Session> sessions, Grant grant, boolean draining, boolean available) {

    static final SessionState INITIAL = new SessionState(Collections.emptySortedMap(), new Grant.None(), false, false);

    /**
     * An attached session.
     *
     * @param readyUntil until when the session counts as ready to start work, or empty if it does not
     * @param woken whether it has been sent {@link Response.Wake} since its latest request
     */
    record Session(Optional<Deadline> readyUntil, boolean woken) {}

    /** Returns whether a session may be working, in which case nothing may be released. */
    boolean isActive() {
        return grant instanceof Grant.Active;
    }
}
