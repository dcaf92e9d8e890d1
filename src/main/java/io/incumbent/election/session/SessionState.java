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
 * @param stopLimit whether the stop timeout applies to the current stop
 * @param restartAt the earliest time for the next start, or empty if the work may start immediately
 */
record SessionState(
        SortedMap<Long, Session> sessions,
        Grant grant,
        boolean draining,
        boolean available,
        StopLimit stopLimit,
        Optional<Deadline> restartAt) {

    static final SessionState INITIAL = new SessionState(
            Collections.emptySortedMap(), new Grant.None(), false, false, StopLimit.ENFORCED, Optional.empty());

    enum StopLimit {
        ENFORCED,
        /**
         * A failback is not urgent, so a session that is slow to stop keeps getting its deadline extended. This
         * prevents two replicas of the application from being active at once.
         */
        WAIVED,
        /** The stop timeout was waived, and has passed. */
        EXCEEDED
    }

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
        return stopLimit == StopLimit.EXCEEDED ? WorkState.OVERDUE : WorkState.STOPPING;
    }

    /** Returns whether a session may be working, in which case the term and the lease must not be released. */
    boolean isActive() {
        return grant instanceof Grant.Active;
    }
}
