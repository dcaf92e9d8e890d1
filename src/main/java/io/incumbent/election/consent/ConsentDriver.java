package io.incumbent.election.consent;

import io.incumbent.election.Bid;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Runs the {@link ConsentMachine} after each step of the election. Both run on the election thread, so no bid can start
 * between the decision to consent and the promise. Only {@link #isRidingThrough} may be called from another thread.
 */
public final class ConsentDriver implements TransitionListener {

    private static final Log LOG = Log.of(ConsentDriver.class);

    private final ConsentMachine machine;
    private final ConsentCalls calls;
    private final RideThroughOutlook outlook;
    private final BooleanSupplier canTakeOver;
    private final BooleanSupplier missesNotifications;

    private volatile ConsentState state;
    private Optional<Deadline> wakeAt = Optional.empty();

    /** Whether the latest request for the lease was only a probe because of a promise. */
    private boolean bidWithheld;

    private boolean leaseIsFree;

    public ConsentDriver(
            Timing timing,
            Ticker ticker,
            ConsentCalls calls,
            RideThroughOutlook outlook,
            BooleanSupplier canTakeOver,
            BooleanSupplier missesNotifications) {
        this.machine = new ConsentMachine(timing);
        this.calls = calls;
        this.outlook = outlook;
        this.canTakeOver = canTakeOver;
        this.missesNotifications = missesNotifications;
        this.state = ConsentState.initial(ticker.nanos());
    }

    /** Returns false while this instance has promised not to bid. */
    public boolean mayBid() {
        return state.promisedUntil().isEmpty();
    }

    /** Returns whether another leader has asked for consent, and has reported a validity period that has not ended. */
    public boolean isRidingThrough(Bid leader, long now) {
        var received = state.received();
        if (received.isEmpty()) {
            return false;
        }
        var request = received.get().request();
        var trustedUntil = Deadline.after(request.trustedFor(), received.get().firstReadAt());
        return request.bid().equals(leader) && !trustedUntil.hasPassed(now);
    }

    @Override
    public Optional<Deadline> wakeAt(Role role, long now) {
        return role instanceof Role.Stopped ? Optional.empty() : wakeAt;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (step.role() instanceof Role.Stopped) {
            return; // The clients of the stores may already be closed.
        }
        if (before instanceof Role.Standby && step.role() instanceof Role.Bidding) {
            bidWithheld = !mayBid();
        }
        // A replaced leader cannot bid before it has stepped down.
        boolean couldLead = canTakeOver.getAsBoolean() && !(step.role() instanceof Role.Leader);
        var context = new ConsentMachine.Context(step.role(), couldLead, missesNotifications.getAsBoolean(), now);
        var result = machine.next(state, event, context);
        var reply = result.state().reply();
        boolean isNewReply = reply.isPresent() && !reply.equals(state.reply());
        state = result.state();
        wakeAt = result.wakeAt();
        outlook.update(step.role(), event, state.highestTerm(), now);
        result.calls().forEach(call -> calls.start(call, now));
        bidIfPromiseEnded(step.role(), event);
        if (isNewReply && reply.get() instanceof ConsentReply.Veto veto) {
            LOG.warn(LogMessage.of("the leader cannot renew its term, but this instance can write to PostgreSQL;"
                            + " vetoing the ride-through so that a standby takes over")
                    .with("leader", LogText.sanitizeValue(veto.bid().instance())));
        }
    }

    private void bidIfPromiseEnded(Role role, Event event) {
        if (event instanceof Event.LeaseResponded responded) {
            // A probe gets this response whenever the lease is free, even if it is not reserved.
            leaseIsFree = responded.response() instanceof LeaseResponse.Reserved;
        }
        if (bidWithheld && leaseIsFree && mayBid() && role instanceof Role.Standby) {
            bidWithheld = false;
            calls.inbox().accept(new Event.PromiseEnded());
        }
    }
}
