package io.incumbent.webhook.dispatch.queue;

import io.incumbent.election.FenceTimeout;
import io.incumbent.platform.database.driver.TransferTimeoutException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.queue.ClaimMemory.Reservation;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.transfer.TransferSize;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Claims as many signals as fit in the {@link ClaimMemory} and, on a slow link, in the {@link ClaimSize}. Expired
 * signals are dead-lettered, not returned.
 */
@Singleton
class MemoryLimitedClaims {

    /** Logs under the store's category, which is the one that operators know. */
    private static final Log LOG = Log.of(PostgresClaimStore.class);

    /** How long a claim waits for other claims to finish. */
    private static final Duration MAX_PERMIT_WAIT = Duration.ofSeconds(10);

    private final Semaphore claimPermits = new Semaphore(ClaimMemory.CONCURRENT_CLAIMS, true);
    private final LogRateLimiter logLimit;
    private final ClaimTransactions transactions;
    private final ClaimMemory memory;
    private final ExpiredSignals expired;
    private final FenceTimeout fence;

    /** Each target has its own, so that small signals for one cannot undo the reduction that another one needs. */
    private final TransferSize transferSize;

    private final Ticker ticker;

    MemoryLimitedClaims(
            ClaimTransactions transactions,
            ClaimMemory memory,
            ExpiredSignals expired,
            FenceTimeout fence,
            Ticker ticker) {
        this.fence = fence;
        this.transferSize = new TransferSize(fence.limit());
        this.transactions = transactions;
        this.memory = memory;
        this.expired = expired;
        this.ticker = ticker;
        this.logLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
    }

    MemoryLimitedClaims withMemoryPartition(int parts) {
        return new MemoryLimitedClaims(transactions, memory.partition(parts), expired, fence, ticker);
    }

    void release(Collection<ClaimedSignal> signals) {
        memory.release(signals);
    }

    /** Repeats the claim while it returns nothing although more signals are due, as when a whole batch has expired. */
    ClaimResult claim(String owner, ClaimRequest request, ClaimLeases leases) throws SQLException {
        if (!acquireClaimPermit()) {
            return new ClaimResult.Busy(CompletableFuture.completedStage(null)); // The caller may retry immediately.
        }
        try {
            while (true) {
                expired.sweepIfDue();
                var result = claimOnce(owner, request, leases);
                boolean emptyButMore = result instanceof ClaimResult.Claimed(var signals, var more, var _)
                        && signals.isEmpty()
                        && more;
                if (!emptyButMore) {
                    return result;
                }
            }
        } finally {
            claimPermits.release();
        }
    }

    private boolean acquireClaimPermit() {
        try {
            return claimPermits.tryAcquire(MAX_PERMIT_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Claims the signals at the head of the queue. If the first body is too large for a batch, it is claimed alone. If
     * there is no memory for it, the smaller signals behind it are claimed instead. Every claim starts at the head, so
     * the large body is claimed as soon as it fits.
     */
    private ClaimResult claimOnce(String owner, ClaimRequest request, ClaimLeases leases) throws SQLException {
        var nextRelease = memory.nextRelease(); // Obtained first, so memory freed during the claim is not missed.
        var head = claimBatch(owner, request, leases, memory.reserveBatch(), SizeLimit.InOrder::new);
        if (head.blockingBodyBytes().isEmpty()) {
            return head.result();
        }

        int bodyBytes = head.blockingBodyBytes().getAsInt();
        var reservation = memory.reserveBody(bodyBytes);
        if (reservation.isPresent()) {
            return markMoreDue(claimBatch(owner, request, leases, reservation.get(), SizeLimit.SingleBody::new)
                    .result());
        }

        logWaitingForMemory(bodyBytes);
        var rest = claimBatch(owner, request, leases, memory.reserveBatch(), SizeLimit.SkipLarger::new)
                .result();
        boolean nothingElseDue =
                rest instanceof ClaimResult.Claimed(var signals, var more, var _) && signals.isEmpty() && !more;
        return nothingElseDue ? new ClaimResult.Busy(nextRelease) : markMoreDue(rest);
    }

    private static ClaimResult markMoreDue(ClaimResult result) {
        return result instanceof ClaimResult.Claimed(var signals, var _, var requestedAt)
                ? new ClaimResult.Claimed(signals, /* more= */ true, requestedAt)
                : result;
    }

    /** @param blockingBodyBytes the size of the first due body, if nothing was claimed because it did not fit */
    private record Batch(ClaimResult result, OptionalInt blockingBodyBytes) {}

    /** Runs one claim statement, and then frees the unused part of the reservation. */
    private Batch claimBatch(
            String owner,
            ClaimRequest request,
            ClaimLeases leases,
            Reservation reservation,
            IntFunction<SizeLimit> limit)
            throws SQLException {
        List<ClaimedSignal> signals = List.of(); // The signals that keep their memory. After a failure, there are none.
        var size = new ClaimSize(transferSize.bytes());
        long start = ticker.nanos();
        try {
            long requestedAt = start;
            var limited = size.limit(request);
            var result = transactions.claim(owner, limited, leases, size.limit(limit.apply(reservation.bytes())));
            if (result.isEmpty()) {
                return new Batch(new ClaimResult.NotLeader(), OptionalInt.empty());
            }

            var claimed = result.get();
            var withBodies = claimed.signals();
            transferSize.recordSuccess(ClaimSize.of(withBodies), Duration.ofNanos(ticker.nanos() - start));
            if (claimed.bodiesOmitted()) {
                var bodies = new LargeBodies(transactions, transferSize, ticker, leases, requestedAt);
                withBodies = bodies.read(withBodies);
                requestedAt = bodies.claimsValidFrom();
            }
            signals = expired.removeFrom(withBodies);
            boolean hasMore = claimed.nextBodyBytes().isPresent()
                    || claimed.foundOrphans()
                    || (limited.max() < request.max() && claimed.signals().size() == limited.max())
                    || signals.size() < claimed.signals().size();
            return new Batch(
                    new ClaimResult.Claimed(signals, hasMore, requestedAt),
                    claimed.signals().isEmpty() ? claimed.nextBodyBytes() : OptionalInt.empty());
        } catch (SQLException e) {
            var error = TransferTimeoutException.classify(e, Duration.ofNanos(ticker.nanos() - start));
            if (error instanceof TransferTimeoutException) {
                var _ = transferSize.recordTimeout(size.bytes());
            }
            throw error;
        } finally {
            memory.commit(reservation, signals);
        }
    }

    private void logWaitingForMemory(int bodyBytes) {
        if (logLimit.shouldLog("memory")) {
            LOG.warn(LogMessage.of("a signal is waiting for memory that deliveries in progress are using;"
                            + " increase the heap size to deliver more large signals at the same time")
                    .with("bodyBytes", bodyBytes)
                    .with("limitBytes", memory.totalBytes()));
        }
    }
}
