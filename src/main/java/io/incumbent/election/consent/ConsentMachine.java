package io.incumbent.election.consent;

import io.incumbent.election.Term;
import io.incumbent.election.consent.ConsentState.Received;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Event.TakeoverResult;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides how an instance replies to a leader that cannot renew its term, and how long it must then refrain from
 * bidding. This is a pure function of the state, an event of the election, and the time.
 */
record ConsentMachine(Timing timing) {

    /**
     * @param role the role of this instance after the election has handled the event
     * @param canTakeOver whether this instance could be elected if the leader stopped
     */
    record Context(Role role, boolean canTakeOver, boolean missesNotifications, long now) {}

    /** A call to a store, whose result comes back as an event. */
    sealed interface Call {}

    /** Reads the mailbox in Redis, which holds the leader's request and the replies. Also writes the reply, if any. */
    record ReadMailbox(Optional<ConsentReply> reply) implements Call {}

    /** Tests whether this instance can commit to PostgreSQL. A long enough {@link CommitStreak} justifies a veto. */
    record TestTakeover() implements Call {}

    /** The new state, the calls to start, and when the next step is due even without an event. */
    record Result(ConsentState state, List<Call> calls, Optional<Deadline> wakeAt) {}

    Result next(ConsentState before, Event event, Context context) {
        long now = context.now();
        var state = decideReply(observe(before, event, context), context);
        state = state.withPromise(state.promisedUntil().filter(until -> !until.hasPassed(now)));
        var calls = new ArrayList<Call>();
        // If this event shows that the lease has become free early, the leader may have released it. A release ends the
        // promise that keeps this instance from bidding, so check the mailbox for one immediately.
        boolean mayBeReleased = state.promisedUntil().isPresent()
                && !before.reads().leaseExpiry().hasPassed(now)
                && state.reads().leaseExpiry().hasPassed(now);
        boolean hasNewReply = !state.reply().equals(before.reply());
        if (hasNewReply || mayBeReleased || Deadline.isDue(nextRead(state, context), now)) {
            // While a request is open, every read also writes the reply again, because Redis may have lost it.
            calls.add(new ReadMailbox(state.openRequest(now).isPresent() ? state.reply() : Optional.empty()));
            state = state.withReads(state.reads().afterRead(hasNewReply, now));
        }
        if (Deadline.isDue(nextTest(state, context), now)) {
            calls.add(new TestTakeover());
            // The result of the test schedules the next one. This deadline applies only if no result arrives.
            var timeout = timing.renewInterval().plus(timing.callTimeout());
            state = state.withCommits(state.commits().withNextTestAt(Deadline.after(timeout, now)));
        }
        var wakeAt = Stream.of(state.promisedUntil(), nextRead(state, context), nextTest(state, context))
                .flatMap(Optional::stream)
                .reduce(Deadline::earlier);
        return new Result(state, List.copyOf(calls), wakeAt);
    }

    private ConsentState observe(ConsentState before, Event event, Context context) {
        long now = context.now();
        // This instance's own term counts toward the highest term only once it is the verified leader. PostgreSQL may
        // lose a term that was only claimed, and the leader of a lower term then continues and needs consent.
        var ownTerm =
                context.role() instanceof Role.Leader leader ? leader.record().term() : Term.NONE;
        var state = before.withReads(before.reads().after(event, now)).withTermSeen(ownTerm);
        return switch (event) {
            case Event.RequestRead(var mailbox) when mailbox.isPresent() -> onMailbox(state, mailbox.get(), context);
            case Event.TakeoverTested(long sentAt, var result) -> onTakeoverTested(state, sentAt, result, now);
            case Event.TermRead(var _, var response)
            when response == ReadResponse.FAILED ->
                state.withCommits(state.commits().broken());
            case Event.LeaseResponded(var _, var _, LeaseResponse.Rejected rejected) ->
                state.withTermSeen(rejected.highestTerm());
            case Event.StoresAgreed(var term) -> state.withAgreedTerm(term);
            case Event _ -> state;
        };
    }

    /**
     * Records the leader's request or its release. Only a release ends a promise early. A missing request or lease does
     * not, because the leader may still be using another Redis primary.
     */
    private static ConsentState onMailbox(ConsentState state, ConsentMailbox mailbox, Context context) {
        var previous = state.received().map(Received::request);
        if (previous.filter(it -> mailbox.showsReleaseOf(it.bid())).isPresent()) {
            return state.withReceived(Optional.empty()).withPromise(Optional.empty());
        }
        // Ignore this instance's own request, and a request whose term has been superseded.
        var request = mailbox.request()
                .filter(it -> !it.bid().instance().equals(context.role().bid().instance()))
                .filter(it -> !state.highestTerm().isGreaterThan(it.term()));
        boolean isNewRequest = request.isPresent() && (previous.isEmpty() || isNewer(request.get(), previous.get()));
        if (!isNewRequest) { // Keep the previous request, and only record whether it is still open.
            boolean open = request.isPresent();
            return state.withReceived(state.received().map(it -> new Received(it.request(), it.firstReadAt(), open)));
        }
        // Takeover tests from an earlier outage must not count toward a veto.
        boolean sameOutage = previous.filter(request.get()::isSameOutageAs).isPresent();
        return state.withTermSeen(request.get().term())
                .withReceived(Optional.of(new Received(request.get(), context.now(), /* open= */ true)))
                .withCommits(sameOutage ? state.commits() : state.commits().broken());
    }

    private static boolean isNewer(ConsentRequest request, ConsentRequest previous) {
        return !request.bid().equals(previous.bid()) || request.number() > previous.number();
    }

    private ConsentState onTakeoverTested(ConsentState state, long sentAt, TakeoverResult result, long now) {
        var commits = state.commits().after(result, sentAt);
        return state.withCommits(state.received()
                .map(it -> commits.withNextTest(it.request(), timing, now))
                .orElse(commits));
    }

    /**
     * Replies to the open request with a veto, with consent and a promise not to bid, or not at all. A veto does not
     * end an earlier promise, and is withdrawn if this instance can no longer take over.
     */
    private ConsentState decideReply(ConsentState state, Context context) {
        var received = state.openRequest(context.now());
        if (received.isEmpty()) {
            return state;
        }
        var request = received.get().request();
        var self = context.role().bid().instance();
        if (context.canTakeOver() && state.commits().justifiesVetoOf(request, timing)) {
            return state.withReply(new ConsentReply.Veto(self, request.bid(), request.firstNumber()));
        }
        if (competesWith(context.role(), request) || state.highestTerm().isGreaterThan(request.term())) {
            return state;
        }
        var until = received.get().expiresAt();
        return state.withReply(new ConsentReply.Consent(self, request.bid(), request.number()))
                .withPromise(Optional.of(state.promisedUntil().map(until::later).orElse(until)));
    }

    /**
     * Returns whether this instance competes with the requesting leader, and so must not consent. A leader with a lower
     * term than the request does not compete, because it can no longer renew its term.
     */
    private static boolean competesWith(Role role, ConsentRequest request) {
        return switch (role) {
            case Role.Candidate _ -> true;
            case Role.Leader leader ->
                !request.term().isGreaterThan(leader.record().term());
            case Role.Standby _, Role.SteppingDown _, Role.Stopped _ -> false;
        };
    }

    private static Optional<Deadline> nextRead(ConsentState state, Context context) {
        long now = context.now();
        if (context.role().verifiedRecord(now).isPresent()) {
            return Optional.empty();
        }
        return state.reads().dueAt(state.recentRequest(now).isPresent(), context.missesNotifications(), now);
    }

    private static Optional<Deadline> nextTest(ConsentState state, Context context) {
        boolean shouldTest = state.openRequest(context.now()).isPresent()
                && context.canTakeOver()
                && !state.reads().databaseFailing();
        return shouldTest ? Optional.of(state.commits().nextTestAt()) : Optional.empty();
    }
}
