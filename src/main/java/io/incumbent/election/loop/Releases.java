package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.loop.ReleaseQueue.Release;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends the releases of terms and leases, and retries each until its store confirms it. The election waits only for the
 * first attempt. Without retries, a brief stall of a store would leave behind an unused term or lease, which would
 * block every election until it expires.
 *
 * <p>The release of a lease is given up once the lease has expired. The release of a term is never given up, because
 * in maintenance mode, an expired term still blocks every other instance. This instance does not bid meanwhile.
 *
 * <p>A release names its bid, so it is safe for a retry to be late or redundant. This class is thread-safe.
 */
public final class Releases implements TransitionListener {

    /**
     * How many lease releases are kept for retries. Any further one is attempted only once. During an outage, every bid
     * ends in a failed release, and the earliest bids are the most likely to hold the lease.
     */
    private static final int MAX_LEASE_RELEASES = 4;

    private final Timing timing;
    private final Ticker ticker;
    private final ElectionStores stores;
    private final Consumer<Event> inbox;

    // The following fields are guarded by this.
    private final ReleaseQueue terms = new ReleaseQueue();
    private final ReleaseQueue leases = new ReleaseQueue();
    private CompletableFuture<Boolean> finished = CompletableFuture.completedFuture(true);

    /** After an outage, the standbys may first have to retry releases of their own, so a former leader waits. */
    private Optional<Deadline> standbysFirstUntil = Optional.empty();

    /** The latest bid that has released a term in which it was the leader. */
    private volatile Optional<Bid> formerLeader = Optional.empty();

    public Releases(Timing timing, Ticker ticker, ElectionStores stores, Consumer<Event> inbox) {
        this.timing = timing;
        this.ticker = ticker;
        this.stores = stores;
        this.inbox = inbox;
    }

    /** Returns a future that completes when all releases have been confirmed or given up. */
    public synchronized CompletableFuture<Boolean> finished() {
        return finished;
    }

    /** Starts the release, and notifies the election when the first attempt has succeeded or failed. */
    void start(Command.ReleaseTerm command) {
        var bid = command.bid();
        if (command.reason() != EndReason.UNVERIFIED && command.reason() != EndReason.SUPERSEDED) {
            formerLeader = Optional.of(bid);
        }
        // After a long outage, the successor is no more likely to bid first than any other standby.
        var nominationEnd = Deadline.after(timing.ttl(), ticker.nanos());
        Runnable call = () -> {
            var successor = nominationEnd.hasPassed(ticker.nanos()) ? Optional.<String>empty() : command.successor();
            stores.terms().release(bid, command.reason(), successor);
        };
        var release = new Release(bid, Executors.callable(call, /* result= */ true), Optional.empty());
        add(terms, release);
        send(terms, release, command.timeout(), /* isRetry= */ false, _ -> inbox.accept(new Event.TermReleased(bid)));
    }

    void start(Command.ReleaseLease command) {
        var bid = command.bid();
        var expiry = Deadline.after(timing.ttl(), ticker.nanos());
        var release = new Release(bid, () -> releaseLease(command), Optional.of(expiry));
        add(leases, release);
        send(leases, release, command.timeout(), /* isRetry= */ false, _ -> inbox.accept(new Event.LeaseReleased(bid)));
    }

    /** The store notifies the standbys only if the bid still holds the lease, but the term may have outlasted it. */
    private boolean releaseLease(Command.ReleaseLease command) {
        boolean held = stores.lease().release(command.bid(), command.successor(), command.timeout());
        if (!held && formerLeader.equals(Optional.of(command.bid()))) {
            stores.lease().publish(new Notification.TermReleased(command.bid()), command.timeout());
        }
        return held;
    }

    @Override
    public synchronized boolean allowsBid(long now) {
        return terms.size() == 0 && !Deadline.isPending(standbysFirstUntil, now);
    }

    @Override
    public synchronized Optional<Deadline> wakeAt(Role role, long now) {
        return Stream.concat(terms.retryAt().stream(), leases.retryAt().stream())
                .reduce(Deadline::earlier);
    }

    /** Starts the due retries, even after the instance has left the election, until the election thread stops. */
    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        takeDue(terms, now).ifPresent(this::retryTerm);
        takeDue(leases, now).ifPresent(this::retryLease);
    }

    private void retryTerm(Release release) {
        send(
                terms,
                release,
                timing.callTimeout(),
                /* isRetry= */ true,
                confirmed -> {
                    if (confirmed) { // The lease was released long ago, so the standbys need a notification of their
                        // own.
                        stores.publish(new Notification.TermReleased(release.bid()));
                    }
                    // Either event also makes the election loop schedule the next retry.
                    inbox.accept(confirmed ? Event.bidNow() : new Event.Tick());
                });
    }

    private void retryLease(Release release) {
        send(leases, release, timing.callTimeout(), /* isRetry= */ true, _ -> inbox.accept(new Event.Tick()));
    }

    private void send(ReleaseQueue queue, Release release, Duration timeout, boolean isRetry, Consumer<Boolean> then) {
        stores.calls().submit(queue == terms ? CallKind.TERM : CallKind.LEASE, timeout, release.call(), response -> {
            onAttempted(queue, release, response.isPresent(), isRetry);
            then.accept(response.isPresent());
        });
    }

    private synchronized void add(ReleaseQueue queue, Release release) {
        if (finished.isDone()) {
            finished = new CompletableFuture<>();
        }
        if (queue == terms || queue.size() < MAX_LEASE_RELEASES) {
            queue.add(release);
        }
    }

    private synchronized Optional<Release> takeDue(ReleaseQueue queue, long now) {
        var due = queue.takeDue(now);
        finishIfNoneLeft();
        return due;
    }

    private synchronized void onAttempted(ReleaseQueue queue, Release release, boolean confirmed, boolean isRetry) {
        long now = ticker.nanos();
        queue.onAttempted(release, confirmed, isRetry, now);
        if (queue == terms && confirmed && isRetry && formerLeader.equals(Optional.of(release.bid()))) {
            standbysFirstUntil = Optional.of(Deadline.after(timing.callTimeout().plus(ReleaseQueue.RETRY_DELAY), now));
        }
        finishIfNoneLeft();
    }

    private void finishIfNoneLeft() {
        if (terms.size() == 0 && leases.size() == 0) {
            finished.complete(true);
        }
    }
}
