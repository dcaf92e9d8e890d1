package io.incumbent.election.session;

import io.incumbent.election.Term;
import io.incumbent.election.WorkState;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells when a session has started its work. Sending {@link Response.Run} does not show that, because the client may
 * not have read it yet. Only {@link #isWorkingUnder} may be called from other threads.
 */
final class StartConfirmation {

    /** A client reports that it is working once it has scheduled the work, whose thread may not have run yet. */
    private static final Duration START_ALLOWANCE = Duration.ofMillis(100);

    private record Start(Term term, Deadline effectiveAt) {}

    private volatile Optional<Start> confirmed = Optional.empty();

    /** Observes a step, and returns the command that makes a new session confirm its start without delay. */
    Optional<SessionCommand> onStep(SessionEvent event, SessionState state, long now) {
        if (state.work() != WorkState.RUNNING) {
            confirmed = Optional.empty();
        } else if (state.grant() instanceof Grant.Active active
                && event instanceof SessionEvent.Received(long id, var request)
                && id == active.session()) {
            if (request instanceof Request.Idle) {
                confirmed = Optional.empty();
                return Optional.of(new SessionCommand.Send(id, new Response.Wake()));
            }
            confirmed = confirmed.or(() -> Optional.of(new Start(active.term(), Deadline.after(START_ALLOWANCE, now))));
        }
        return Optional.empty();
    }

    boolean isWorkingUnder(Term term, long now) {
        return confirmed
                .filter(start ->
                        start.term().equals(term) && start.effectiveAt().hasPassed(now))
                .isPresent();
    }
}
