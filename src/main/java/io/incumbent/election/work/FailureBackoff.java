package io.incumbent.election.work;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.store.Poll;
import io.incumbent.election.work.WorkMachine.FailedRun;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps leadership from returning too soon to an instance whose work has failed. Work that fails only on the leader
 * looks healthy right after each handover, so leadership would move back and forth. The instance can still be elected
 * if the group has no leader.
 *
 * <p>PostgreSQL holds the failures, so that other instances see them and a restarted process inherits them. This class
 * combines them with those that have not been saved yet. It is thread-safe.
 */
public final class FailureBackoff {

    /** How many failures are kept for each instance name, which is more than any backoff needs to reach its limit. */
    public static final int MAX_FAILURES = 20;

    /** A failure of the work that no poll has found in PostgreSQL yet. */
    public record Unsaved(FailedRun run, Duration age) {}

    private record Entry(FailedRun run, long at) {}

    private final Ticker ticker;
    private final List<Entry> unsaved = new ArrayList<>();
    private final CompletableFuture<Boolean> polled = new CompletableFuture<>();

    private RecentFailures saved = RecentFailures.NONE;
    private long polledAt;

    /** When this instance handed over because it was unhealthy. Each new failure of its work clears the time. */
    private OptionalLong unhealthyHandoverAt = OptionalLong.empty();

    public FailureBackoff(Ticker ticker) {
        this.ticker = ticker;
    }

    synchronized void add(FailedRun run) {
        if (unsaved.size() == MAX_FAILURES) {
            unsaved.removeFirst();
        }
        unsaved.add(new Entry(run, ticker.nanos()));
        unhealthyHandoverAt = OptionalLong.empty();
    }

    public synchronized void onUnhealthyHandover() {
        unhealthyHandoverAt = OptionalLong.of(ticker.nanos());
    }

    public void onPoll(Poll poll, long sentAt) {
        synchronized (this) {
            saved = poll.failures();
            polledAt = sentAt;
            unsaved.removeIf(entry -> entry.run().number() <= poll.lastSavedFailure());
        }
        polled.complete(true);
    }

    /** Returns the failures that the next instance heartbeat has to save, oldest first. */
    public synchronized List<Unsaved> unsaved() {
        long now = ticker.nanos();
        return unsaved.stream()
                .map(it -> new Unsaved(it.run(), Duration.ofNanos(now - it.at())))
                .toList();
    }

    public synchronized RecentFailures failures() {
        var failures = saved.after(Duration.ofNanos(ticker.nanos() - polledAt));
        for (var entry : unsaved()) {
            failures = failures.plus(entry.age(), entry.run().quick());
        }
        return failures.after(Duration.ZERO); // Forget the failures if the latest one is too old.
    }

    CompletionStage<RecentFailures> failuresOnceLoaded() {
        return polled.thenApply(_ -> failures());
    }

    /**
     * Returns whether no handover to this instance is allowed. That is the case during the backoff that follows
     * {@link #onUnhealthyHandover}. The backoff after any other failure only delays failbacks.
     */
    public synchronized boolean preventsHandover(Duration renewInterval) {
        return unhealthyHandoverAt.isPresent()
                && !Deadline.after(failures().backoff(renewInterval), unhealthyHandoverAt.getAsLong())
                        .hasPassed(ticker.nanos());
    }
}
