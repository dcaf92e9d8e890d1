package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.transfer.SmallerParts;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Dead-letters the signals that are too old for another attempt.
 *
 * <p>Every claimed signal is checked. That is not enough for signals with an ordering key, because an expired one
 * blocks its successors until it is claimed: it may not be due yet, retries may be paused, and a claim takes only one
 * signal per key. A periodic <em>sweep</em> therefore dead-letters these signals in bulk while they wait.
 */
@Singleton
class ExpiredSignals {

    /** Logs under the store's category, which is the one that operators know. */
    private static final Log LOG = Log.of(PostgresClaimStore.class);

    private static final Duration MIN_SWEEP_INTERVAL = Duration.ofSeconds(1);

    /** Keeps a search that was slow because of an outage from postponing the next one for long. */
    private static final Duration MAX_SWEEP_INTERVAL = Duration.ofSeconds(10);

    /** The search visits every ordering key with pending signals, so the interval grows with its duration. */
    private static final int SWEEP_INTERVAL_PER_SEARCH_TIME = 20;

    private final ClaimTransactions transactions;
    private final Expiry expiry;
    private final Ticker ticker;
    private final Map<String, MaxAge> sweptSources = new HashMap<>();
    private final ReentrantLock sweepLock = new ReentrantLock();
    private Deadline nextSweep; // Guarded by sweepLock.

    ExpiredSignals(ClaimTransactions transactions, Expiry expiry, Ticker ticker) {
        this.transactions = transactions;
        this.expiry = expiry;
        this.ticker = ticker;
        this.nextSweep = new Deadline(ticker.nanos());
        for (var source : expiry.configuredSources()) {
            expiry.maxAge(source).ifPresent(maxAge -> sweptSources.put(source, maxAge));
        }
    }

    /**
     * Dead-letters the claimed signals that are too old, and returns the others. If the update fails, the claims on the
     * expired signals simply time out.
     */
    List<ClaimedSignal> removeFrom(List<ClaimedSignal> signals) {
        var expired = new HashMap<ClaimHandle, Outcome>();
        for (var signal : signals) {
            expiry.maxAge(signal.source())
                    .filter(maxAge -> signal.timeInQueue().compareTo(maxAge.value()) >= 0)
                    .ifPresent(maxAge -> expired.put(signal.handle(), maxAge.expired(signal.age())));
        }
        if (expired.isEmpty()) {
            return signals;
        }

        try {
            SmallerParts.write(
                    List.copyOf(expired.entrySet()),
                    ticker,
                    part -> transactions.settle(
                            part.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        } catch (SQLException | RuntimeException e) {
            LOG.debug(LogMessage.of("failed to dead-letter expired signals").with("count", expired.size()), e);
        }
        return signals.stream()
                .filter(signal -> !expired.containsKey(signal.handle()))
                .toList();
    }

    /** Runs a sweep if one is due and no other thread is running it. A failure does not affect the caller's claim. */
    void sweepIfDue() {
        if (sweptSources.isEmpty() || !sweepLock.tryLock()) {
            return;
        }
        try {
            if (nextSweep.hasPassed(ticker.nanos())) {
                sweep();
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("failed to dead-letter expired signals", e);
        } finally {
            sweepLock.unlock();
        }
    }

    private void sweep() throws SQLException {
        long start = ticker.nanos();
        List<ExpiryStatement.Expired> expired;
        try {
            expired = transactions.findExpired(sweptSources);
        } finally {
            long now = ticker.nanos();
            var proportional = Duration.ofNanos((now - start) * SWEEP_INTERVAL_PER_SEARCH_TIME);
            nextSweep = Deadline.after(
                    ComparableUtils.min(ComparableUtils.max(proportional, MIN_SWEEP_INTERVAL), MAX_SWEEP_INTERVAL),
                    now);
        }
        var deadLettered = new AtomicInteger();
        SmallerParts.write(expired, ticker, part -> deadLettered.addAndGet(transactions.deadLetter(part)));
        if (deadLettered.get() == ExpiryStatement.BATCH_SIZE) {
            nextSweep = new Deadline(ticker.nanos()); // There are probably more.
        }
    }
}
