package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.driver.TransferTimeoutException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.transfer.TransferSize;
import java.io.ByteArrayOutputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Reads the bodies that a claim statement has left out because of their size. That statement has committed, so the read
 * holds neither the fence nor any row lock. On a slow link, the read can outlast the claims on the signals, so they are
 * extended in the meantime. A read that runs out of time is repeated in smaller parts. After any other failure, the
 * claims expire, as they do after a lost response.
 */
final class LargeBodies {

    private static final Log LOG = Log.of(LargeBodies.class);

    private final ClaimTransactions transactions;
    private final TransferSize transferSize;
    private final Ticker ticker;
    private final ClaimLeases leases;
    private volatile long claimsValidFrom;

    /** @param requestedAt when the claim statement was sent */
    LargeBodies(
            ClaimTransactions transactions,
            TransferSize transferSize,
            Ticker ticker,
            ClaimLeases leases,
            long requestedAt) {
        this.transferSize = transferSize;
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
            var bodies = readBodies(claims);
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

    private Map<UUID, SignalBody> readBodies(List<ClaimHandle> claims) throws SQLException {
        if (!new ClaimSize(transferSize.bytes()).isReduced()) {
            long start = ticker.nanos();
            try {
                var bodies = transactions.readBodies(claims);
                long bytes = bodies.values().stream()
                        .mapToLong(body -> body.bytes().length)
                        .sum();
                transferSize.recordSuccess(bytes, since(start));
                return bodies;
            } catch (SQLException e) {
                reduceOrThrow(e, start, TransferSize.FULL);
            }
        }
        var bodies = new HashMap<UUID, SignalBody>();
        for (var claim : claims) {
            readInParts(claim.signal()).ifPresent(body -> bodies.put(claim.signal(), body));
        }
        return bodies;
    }

    /** A body changes only when its signal is deleted, so its parts can be read in separate transactions. */
    private Optional<SignalBody> readInParts(UUID signal) throws SQLException {
        var body = new ByteArrayOutputStream();
        while (true) {
            var size = new ClaimSize(transferSize.bytes());
            long start = ticker.nanos();
            try {
                var part = transactions.readBodyPart(signal, body.size(), size.bodyPartBytes());
                if (part.isEmpty()) {
                    return Optional.empty();
                }
                transferSize.recordSuccess(part.get().length, since(start));
                body.writeBytes(part.get());
                if (part.get().length < size.bodyPartBytes()) {
                    return Optional.of(new SignalBody(body.toByteArray()));
                }
            } catch (SQLException e) {
                reduceOrThrow(e, start, size.bytes());
            }
        }
    }

    /** Returns only if the read has run out of time, and can be repeated in smaller parts. */
    private void reduceOrThrow(SQLException error, long start, int attemptedSize) throws SQLException {
        if (attemptedSize == TransferSize.MIN
                || !(TransferTimeoutException.classify(error, since(start)) instanceof TransferTimeoutException)) {
            throw error;
        }
        var _ = transferSize.recordTimeout(attemptedSize);
    }

    private Duration since(long start) {
        return Duration.ofNanos(ticker.nanos() - start);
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
