package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the election's commands against the stores and delivers each result to the election loop as an event. A call
 * that fails or times out also produces an event.
 */
public final class CommandExecutor implements Consumer<Command> {

    private final Timing timing;
    private final Ticker ticker;
    private final ElectionStores stores;
    private final Optional<ConsentStore> consents;
    private final ClaimPreparation warmUp;
    private final Releases releases;
    private final Consumer<Event> inbox;
    private final Drain fencedWork;
    private volatile @Nullable Bid lastWarmUpBid;

    public CommandExecutor(
            Timing timing,
            Ticker ticker,
            ElectionStores stores,
            Optional<ConsentStore> consents,
            ClaimPreparation warmUp,
            Releases releases,
            Consumer<Event> inbox,
            Drain fencedWork) {
        this.timing = timing;
        this.ticker = ticker;
        this.stores = stores;
        this.consents = consents;
        this.warmUp = warmUp;
        this.releases = releases;
        this.inbox = inbox;
        this.fencedWork = fencedWork;
    }

    @Override
    public void accept(Command command) {
        // Read the clock before sending the request, so that the local validity period ends before the lease or term
        // expires in the store.
        long sentAt = ticker.nanos();
        switch (command) {
            case Command.AcquireLease(var bid, var record, var timeout) ->
                submit(CallKind.LEASE_GRANT, timeout, () -> stores.lease().acquire(bid, record, timeout), result -> {
                    var response = result.orElse(new LeaseResponse.Failed());
                    if (record.isEmpty()) { // Only an instance that has no term yet sends no leader record.
                        warmUpIfRenewalOverdue(bid, response);
                    }
                    return new Event.LeaseResponded(bid, sentAt, response);
                });
            case Command.ProbeLease(var bid, var timeout) ->
                submit(
                        // Count a probe as a lease grant call. An ineligible instance sends only probes, so it would
                        // otherwise keep reporting a Redis write outage after Redis has recovered.
                        CallKind.LEASE_GRANT,
                        timeout,
                        () -> stores.lease().probe(timeout),
                        result -> new Event.LeaseResponded(bid, sentAt, result.orElse(new LeaseResponse.Failed())));
            case Command.ReadLease(var bid, var timeout) ->
                submit(
                        CallKind.LEASE_READ,
                        timeout,
                        () -> stores.lease().holder(timeout).isPresent() ? ReadResponse.HELD : ReadResponse.FREE,
                        result -> new Event.LeaseRead(bid, result.orElse(ReadResponse.FAILED)));
            case Command.ClaimTerm claim -> {
                // Open the read-back connection first, to avoid claiming a term that cannot be verified.
                var connect = Executors.callable(() -> stores.terms().prepareReadBack(claim.bid()), /* result= */ true);
                var deadline = Deadline.after(claim.timeout(), sentAt);
                stores.calls()
                        .submit(
                                CallKind.READ_BACK,
                                claim.timeout(),
                                connect,
                                result -> claimIfConnected(result.isPresent(), claim, deadline));
            }
            case Command.RenewTerm(var bid, var term, var sinceExtension, var continuity, var timeout) ->
                submitTermCall(bid, sentAt, timeout, () -> stores.terms().renew(bid, term, sinceExtension, continuity));
            // The leader repeats this request on a timer, so a failure needs no event.
            case Command.RequestConsent(var request, var timeout) ->
                stores.calls()
                        .submit(
                                CallKind.LEASE_READ,
                                timeout,
                                () -> consents.orElseThrow().request(request, timeout),
                                result -> result.ifPresent(receipt -> inbox.accept(new Event.RepliesRead(
                                        request, sentAt, receipt.mailbox(), receipt.acknowledgment()))));
            case Command.ReadTerm(var bid, var timeout) ->
                submit(
                        CallKind.TERM_READ,
                        timeout,
                        stores.terms()::read,
                        result -> new Event.TermRead(bid, result.orElse(ReadResponse.FAILED)));
            case Command.Verify(var bid, var timeout) ->
                submit(
                        CallKind.READ_BACK,
                        timeout,
                        () -> stores.terms().verify(bid),
                        result -> new Event.Verified(bid, result.orElse(new VerifyResponse.Failed())));
            case Command.Drain(var bid, var timeout) ->
                fencedWork.drain(timeout, () -> inbox.accept(new Event.Drained(bid)));
            case Command.ReleaseTerm release -> releases.start(release);
            case Command.ReleaseLease release -> releases.start(release);
        }
    }

    /** Warms up the claim statements, once per bid, if the leader is overdue and this instance may soon take over. */
    private void warmUpIfRenewalOverdue(Bid rejectedBid, LeaseResponse response) {
        if (response instanceof LeaseResponse.Rejected rejected
                && timing.isRenewalOverdue(rejected.remaining())
                && !rejectedBid.equals(lastWarmUpBid)) {
            lastWarmUpBid = rejectedBid;
            warmUp.start(_ -> {});
        }
    }

    private void claimIfConnected(boolean connected, Command.ClaimTerm command, Deadline deadline) {
        var bid = command.bid();
        long sentAt = ticker.nanos();
        if (!connected || deadline.hasPassed(sentAt)) {
            inbox.accept(new Event.TermResponded(bid, sentAt, new TermResponse.Failed()));
            return;
        }
        submitTermCall(
                bid,
                sentAt,
                deadline.remaining(sentAt),
                () -> stores.terms().claim(bid, command.highestTerm(), command.continuity()));
    }

    private void submitTermCall(Bid bid, long sentAt, Duration timeout, Callable<TermResponse> call) {
        submit(
                CallKind.TERM_GRANT,
                timeout,
                call,
                result -> new Event.TermResponded(bid, sentAt, result.orElse(new TermResponse.Failed())));
    }

    private <T> void submit(CallKind kind, Duration timeout, Callable<T> call, Function<Optional<T>, Event> toEvent) {
        stores.calls().submit(kind, timeout, call, result -> inbox.accept(toEvent.apply(result)));
    }

    /** Waits for the fenced work that started while this instance was still the leader. */
    @FunctionalInterface
    public interface Drain {

        /**
         * Starts waiting and returns immediately.
         *
         * @param done called exactly once, when all work has finished or the timeout has elapsed
         */
        void drain(Duration timeout, Runnable done);
    }
}
