package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Reads the bodies that a claim statement has left out because of their size. That statement has committed, so the read
 * holds neither the fence nor any row lock. On a slow link, the read can outlast the claims on the signals, so they are
 * extended in the meantime. If the read fails, the claims expire, as they do after a lost response.
 */
final class LargeBodies {

    private static final Log LOG = Log.of(LargeBodies.class);

    private final ClaimTransactions transactions;
    private final Ticker ticker;
    private final ClaimLeases leases;
    private volatile long claimsValidFrom;

    /** @param requestedAt when the claim statement was sent */
    LargeBodies(ClaimTransactions transactions, Ticker ticker, ClaimLeases leases, long requestedAt) {
        this.transactions = transactions;
        this.ticker = ticker;
        this.leases = leases;
        this.claimsValidFrom = requestedAt;
    }

    /** Returns the signals with their bodies. A signal that has been deleted since its claim is left out. */
    List<ClaimedSignal> read(List<ClaimedSignal> signals) throws SQLException {
        long start = ticker.nanos();
        var claims = signals.stream().map(ClaimedSignal::handle).toList();
        var finished = new CountDownLatch(1);
        Thread.startVirtualThread(() -> extendUntil(finished, claims));
        try {
            var bodies = transactions.readBodies(claims);
            var elapsed = Duration.ofNanos(ticker.nanos() - start);
            return signals.stream()
                    .flatMap(signal ->
                            Optional.ofNullable(bodies.get(signal.handle().signal()))
                                    .map(body -> signal.withBody(body, elapsed))
                                    .stream())
                    .toList();
        } finally {
            finished.countDown();
        }
    }

    /** Returns when the latest statement that granted or extended all the claims was sent. */
    long claimsValidFrom() {
        return claimsValidFrom;
    }

    private void extendUntil(CountDownLatch finished, List<ClaimHandle> claims) {
        try {
            while (!finished.await(leases.shortest().toNanos() / 4, TimeUnit.NANOSECONDS)) {
                extend(claims);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void extend(List<ClaimHandle> claims) {
        long sentAt = ticker.nanos();
        try {
            if (transactions.extendUnlocked(claims, leases).extended().containsAll(claims)) {
                claimsValidFrom = sentAt;
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("failed to extend the claims of signals that are being read", e);
        }
    }
}
