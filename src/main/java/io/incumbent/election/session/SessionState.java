package io.incumbent.election.session;

import io.incumbent.election.WorkState;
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
 * @param overdue whether the work has exceeded the stop timeout, and its deadline is still extended
 * @param restartAt the earliest time for the next start, or empty if the work may start immediately
 */
record SessionState(
        SortedMap<Long, Session> sessions,
        Grant grant,
        boolean draining,
        boolean available,
        boolean overdue,
        Optional<Deadline> restartAt) {

    static final SessionState INITIAL =
            new SessionState(Collections.emptySortedMap(), new Grant.None(), false, false, false, Optional.empty());

    /**
     * An attached session.
     *
     * @param readyUntil until when the session counts as ready to start work, or empty if it does not
     * @param woken whether it has been sent {@link Response.Wake} since its latest request
     * @param strict whether the client announces every stop, so that a close without an announcement is a crash
     */
    record Session(Optional<Deadline> readyUntil, boolean woken, boolean strict) {

        boolean isReady(long now) {
            return Deadline.isPending(readyUntil, now);
        }

        Session withoutExpiredReadiness(long now) {
            return isReady(now) ? this : new Session(Optional.empty(), woken, strict);
        }
    }

    WorkState work() {
        if (!(grant instanceof Grant.Active active)) {
            return WorkState.STOPPED;
        }
        if (!active.isStopping()) {
            return WorkState.RUNNING;
        }
        return overdue ? WorkState.OVERDUE : WorkState.STOPPING;
    }

    /** Returns whether a session may be working, in which case the term and the lease must not be released. */
    boolean isActive() {
        return grant instanceof Grant.Active;
    }
}
