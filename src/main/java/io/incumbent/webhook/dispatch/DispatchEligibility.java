package io.incumbent.webhook.dispatch;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides whether this instance may claim and send signals, based on its leadership and the worker mode.
 *
 * @param ready whether the database is usable, this instance has registered in it, and its work is ready
 */
record DispatchEligibility(Leadership leadership, Workers workers, BooleanSupplier ready) {

    boolean canClaim() {
        return ready.getAsBoolean() && isResponsible();
    }

    /** Returns whether this instance is supposed to deliver signals, even if it is not ready to do so. */
    boolean isResponsible() {
        return workers == Workers.ALL || leadership.term().isPresent();
    }

    /** Returns whether a signal claimed in {@code term} may be sent now. The term is empty if all instances deliver. */
    boolean canSendInTerm(Optional<Term> term) {
        return ready.getAsBoolean() && (term.isEmpty() || leadership.term().equals(term));
    }

    /** Returns whether other instances may deliver the signals stored here, in which case they need a notification. */
    boolean otherInstancesMayDeliver() {
        return workers == Workers.ALL || leadership.term().isEmpty();
    }
}
