package io.incumbent.election.session;

import io.incumbent.election.WorkState;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Determines when a session has started its work. Sending {@link Response.Run} does not show that, because the client
 * may not have read it yet. The client's next request confirms the start, unless it is {@link Request.Idle}.
 */
final class StartConfirmation {

    /** A client confirms as soon as it has scheduled the work, so its thread gets this long to actually start. */
    private static final Duration START_ALLOWANCE = Duration.ofMillis(100);

    private Optional<Deadline> effectiveAt = Optional.empty();

    /** Observes an event and the state after it. Returns a command if the client should be prompted to confirm. */
    Optional<SessionCommand> onStep(SessionEvent event, SessionState state, long now) {
        if (state.work() != WorkState.RUNNING) {
            effectiveAt = Optional.empty();
        } else if (state.grant() instanceof Grant.Active active
                && event instanceof SessionEvent.Received(long id, var request)
                && id == active.session()) {
            if (request instanceof Request.Idle) {
                // This step has just replied to IDLE with RUN. WAKE prompts the request that confirms the start.
                effectiveAt = Optional.empty();
                return Optional.of(new SessionCommand.Send(id, new Response.Wake()));
            }
            effectiveAt = effectiveAt.or(() -> Optional.of(Deadline.after(START_ALLOWANCE, now)));
        }
        return Optional.empty();
    }

    /** Returns when the work counts as started, or empty if the session has not confirmed its start. */
    Optional<Deadline> effectiveAt() {
        return effectiveAt;
    }
}
