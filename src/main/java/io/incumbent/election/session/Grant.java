package io.incumbent.election.session;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/** Which session may work under the latest term. A term is never passed on to a second session. */
sealed interface Grant {

    /** No session has had a term yet, and no term has been spent. */
    record None() implements Grant {}

    /**
     * The session may be working.
     *
     * @param deadline the latest deadline that the session was given
     * @param stop empty if the work is not being stopped
     */
    record Active(Term term, long session, Deadline deadline, Optional<Stop> stop) implements Grant {

        boolean isStopping() {
            return stop.isPresent();
        }

        boolean wasToldToStop() {
            return stop.filter(Stop::told).isPresent();
        }
    }

    /** The session has confirmed that its work has stopped. It alone may resume under the term. */
    record Paused(Term term, long session) implements Grant {}

    /**
     * No session may ever work under the term again.
     *
     * @param endAt when to ask the election to end the term, if it has not ended by then
     */
    record Spent(Term term, Ending cause, Deadline endAt) implements Grant {}

    enum Ending {
        DISCONNECTED("its session has disconnected"),
        FAILED("its session has reported a failure"),
        OVERRAN("its session reached its deadline without confirming that it had stopped"),
        UNRESPONSIVE("no session is ready to work");

        final String description;

        Ending(String description) {
            this.description = description;
        }

        EndReason reason() {
            return this == FAILED ? EndReason.FAILED : EndReason.DETACHED;
        }
    }
}
