package io.incumbent.election.consent;

import io.incumbent.election.Bid;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.NotificationSubscription;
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

/**
 * Runs the {@link ConsentMachine} after each step of the election. Both run on the election thread, so no bid can start
 * between the decision to consent and the promise. Only {@link #isRidingThrough} may be called from another thread.
 */
public final class ConsentDriver implements TransitionListener {

    private static final Log LOG = Log.of(ConsentDriver.class);

    private final ConsentMachine machine;
    private final ConsentCalls calls;
    private final RideThroughOutlook outlook;
    private final Eligibility eligibility;
    private final NotificationSubscription subscription;
    private final boolean ridesThrough;

    private volatile ConsentState state;
    private Optional<Deadline> wakeAt = Optional.empty();

    /** Whether the latest bid was withheld because of a promise. In that case, the standby only probed the lease. */
    private boolean bidWithheld;

    private boolean leaseIsFree;

    public ConsentDriver(
            Timing timing,
            Ticker ticker,
            ConsentCalls calls,
            RideThroughOutlook outlook,
            Eligibility eligibility,
            NotificationSubscription subscription) {
        this.machine = new ConsentMachine(timing);
        this.calls = calls;
        this.outlook = outlook;
        this.eligibility = eligibility;
        this.subscription = subscription;
        this.ridesThrough = timing.ridesThroughDatabaseOutage();
        this.state = ConsentState.initial(ticker.nanos());
    }

    /** Returns false while this instance has promised not to bid. */
    @Override
    public boolean allowsBid(long now) {
        return state.promisedUntil().isEmpty();
    }

    /** Returns whether the given leader has requested consent, and the validity period it reported has not ended. */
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
        var role = step.role();
        if (role instanceof Role.Stopped) {
            return; // The clients of the stores may already be closed.
        }
        if (before instanceof Role.Standby && role instanceof Role.Bidding) {
            bidWithheld = !allowsBid(now);
        }
        // A replaced leader may still be in the leader role. It cannot take over until it has stepped down.
        boolean couldLead = eligibility.current().mayFailOver() && !(role instanceof Role.Leader);
        boolean missesRequests = ridesThrough && subscription.isDisconnected();
        var context = new ConsentMachine.Context(role, couldLead, missesRequests, now);
        var result = machine.next(state, event, context);
        var reply = result.state().reply();
        boolean replyChanged = !reply.equals(state.reply());
        state = result.state();
        wakeAt = result.wakeAt();
        outlook.update(role, event, state.highestTerm(), now);
        result.calls().forEach(call -> calls.start(call, now));
        bidIfPromiseEnded(role, event);
        if (replyChanged && reply.orElse(null) instanceof ConsentReply.Veto veto) {
            LOG.warn(LogMessage.of("the leader cannot renew its term, but this instance can write to PostgreSQL;"
                            + " vetoing the ride-through so that a standby takes over")
                    .with("leader", LogText.sanitizeValue(veto.bid().instance())));
        }
    }

    /** Triggers the bid that a promise has withheld, once the promise has ended and the lease is free. */
    private void bidIfPromiseEnded(Role role, Event event) {
        if (event instanceof Event.LeaseResponded responded) {
            // Despite its name, Reserved is the response to every probe that finds the lease free.
            leaseIsFree = responded.response() instanceof LeaseResponse.Reserved;
        }
        if (bidWithheld && leaseIsFree && state.promisedUntil().isEmpty() && role instanceof Role.Standby) {
            bidWithheld = false;
            calls.inbox().accept(new Event.PromiseEnded());
        }
    }
}
