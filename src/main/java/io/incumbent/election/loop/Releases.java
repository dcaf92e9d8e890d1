package io.incumbent.election.loop;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends the releases of terms and leases, and retries each for up to one TTL until its store confirms it. The election
 * waits only for the first attempt. Without retries, a brief stall of a store would leave behind an unused term or
 * lease, which would block every election until it expires.
 *
 * <p>A release names its bid, so it is safe for a retry to be late or redundant. This class is thread-safe.
 */
public final class Releases implements TransitionListener {

    /**
     * The delay before each retry, which starts over whenever a store does not confirm a release. It equals the
     * shortest backoff between bids, so retries add no load while new bids keep ending in unconfirmed releases.
     */
    private static final Duration RETRY_DELAY = Duration.ofMillis(600);

    /**
     * How many releases are kept for retries. Any further release is attempted only once. During an outage, every bid
     * ends in a failed release, and the earliest bids are the most likely to hold a lease or term.
     */
    private static final int MAX_UNCONFIRMED = 4;

    private record Release(CallKind kind, Callable<?> call, Deadline giveUpAt) {}

    private final Timing timing;
    private final Ticker ticker;
    private final StoreCalls calls;
    private final Consumer<Event> inbox;

    // The following fields are guarded by this. The releases are in the order of their first attempts.
    private final List<Release> unconfirmed = new ArrayList<>();
    private CompletableFuture<Boolean> finished = CompletableFuture.completedFuture(true);
    private Optional<Deadline> retryAt = Optional.empty();

    public Releases(Timing timing, Ticker ticker, StoreCalls calls, Consumer<Event> inbox) {
        this.timing = timing;
        this.ticker = ticker;
        this.calls = calls;
        this.inbox = inbox;
    }

    /** Returns a future that completes when all releases have been confirmed or given up. */
    public synchronized CompletableFuture<Boolean> finished() {
        return finished;
    }

    /** Starts a release, and sends the event to the election when the first attempt has succeeded or failed. */
    void start(CallKind kind, Duration timeout, Callable<?> call, Event attempted) {
        var release = new Release(kind, call, Deadline.after(timing.ttl(), ticker.nanos()));
        add(release);
        calls.submit(kind, timeout, call, response -> {
            onAttempted(release, response.isPresent(), /* isRetry= */ false);
            inbox.accept(attempted);
        });
    }

    @Override
    public synchronized Optional<Deadline> wakeAt(Role role, long now) {
        return retryAt;
    }

    /** Starts a due retry, even after the instance has left the election, until the election thread stops. */
    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        takeDue(now).ifPresent(this::retry);
    }

    private void retry(Release release) {
        calls.submit(release.kind(), timing.callTimeout(), release.call(), response -> {
            onAttempted(release, response.isPresent(), /* isRetry= */ true);
            inbox.accept(new Event.Tick()); // The election loop has to schedule the next retry.
        });
    }

    private synchronized void add(Release release) {
        if (unconfirmed.isEmpty()) {
            finished = new CompletableFuture<>();
        }
        if (unconfirmed.size() < MAX_UNCONFIRMED) {
            unconfirmed.add(release);
        }
    }

    /**
     * Returns the oldest release if a retry is due. The others can wait, because an election needs both stores and so
     * cannot succeed while the store of the oldest release is failing.
     */
    private synchronized Optional<Release> takeDue(long now) {
        if (!Deadline.isDue(retryAt, now)) {
            return Optional.empty();
        }
        retryAt = Optional.empty();
        unconfirmed.removeIf(release -> release.giveUpAt().hasPassed(now));
        finishIfNoneLeft();
        return unconfirmed.stream().findFirst();
    }

    private synchronized void onAttempted(Release release, boolean confirmed, boolean isRetry) {
        if (confirmed) {
            unconfirmed.remove(release);
        }
        if (isRetry || !confirmed) { // Even after a confirmed retry, the next oldest release needs its retry.
            retryAt = Optional.of(Deadline.after(RETRY_DELAY, ticker.nanos()));
        }
        finishIfNoneLeft();
    }

    private void finishIfNoneLeft() {
        if (unconfirmed.isEmpty()) {
            retryAt = Optional.empty();
            finished.complete(true);
        }
    }
}
