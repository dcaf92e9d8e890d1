package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.driver.TransferTimeoutException;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Implements claims in PostgreSQL. {@link MemoryLimitedClaims} decides what a claim takes, and
 * {@link ClaimTransactions} runs the statements. This class adds the waiting and the maintenance for pull workers.
 */
@Singleton
class PostgresClaimStore implements ClaimStore {

    /** How long a pull worker waits for memory to become available for the bodies of the signals that it claims. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** How often a pull worker that is waiting for memory checks whether smaller signals have arrived. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMillis(500);

    private final ClaimTransactions transactions;
    private final MemoryLimitedClaims limitedClaims;
    private final QueueMaintenance maintenance;
    private final Ticker ticker;

    PostgresClaimStore(
            ClaimTransactions transactions,
            MemoryLimitedClaims limitedClaims,
            QueueMaintenance maintenance,
            Ticker ticker) {
        this.transactions = transactions;
        this.limitedClaims = limitedClaims;
        this.maintenance = maintenance;
        this.ticker = ticker;
    }

    @Override
    public ClaimStore withMemoryPartition(int parts) {
        return new PostgresClaimStore(transactions, limitedClaims.withMemoryPartition(parts), maintenance, ticker);
    }

    /**
     * Claims signals for a pull worker. If no signal is due, this also runs queue maintenance, because there may be no
     * dispatcher to run it.
     */
    @Override
    public ClaimResult claim(String owner, int max, SourceSelection sources, Duration claimDuration)
            throws SQLException {
        var request = ClaimRequest.of(max).withSources(sources);
        var leases = ClaimLeases.uniform(claimDuration);
        var result = claimWaitingForMemory(owner, request, leases);
        boolean nothingClaimed = result instanceof ClaimResult.Claimed claimed
                && claimed.signals().isEmpty();
        boolean mayRunMaintenance = nothingClaimed
                && maintenance.tryReserveRun(/* underLoad= */ false).isZero(); // A zero wait reserves the run.
        if (mayRunMaintenance && maintenance.run().unblocked() > 0) {
            return claimWaitingForMemory(owner, request, leases);
        }
        return result;
    }

    private ClaimResult claimWaitingForMemory(String owner, ClaimRequest request, ClaimLeases leases)
            throws SQLException {
        var deadline = Deadline.after(MAX_WAIT, ticker.nanos());
        var result = claim(owner, request, leases);
        while (result instanceof ClaimResult.Busy(var retry)
                && !deadline.hasPassed(ticker.nanos())
                && awaitRetry(retry)) {
            result = claim(owner, request, leases);
        }
        return result;
    }

    /** Waits until a claim is worth repeating. Returns false if the thread was interrupted. */
    private static boolean awaitRetry(CompletionStage<Void> retry) {
        try {
            retry.toCompletableFuture().get(RECHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException _) {
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public ClaimResult claim(String owner, ClaimRequest request, ClaimLeases leases) throws SQLException {
        return limitedClaims.claim(owner, request, leases);
    }

    @Override
    public void release(Collection<ClaimedSignal> signals) {
        limitedClaims.release(signals);
    }

    @Override
    public Settlement settle(Map<ClaimHandle, Outcome> outcomes) throws SQLException {
        long start = ticker.nanos();
        try {
            return transactions.settle(outcomes);
        } catch (SQLException e) {
            throw TransferTimeoutException.classify(e, Duration.ofNanos(ticker.nanos() - start));
        }
    }

    @Override
    public boolean extend(ClaimHandle claim, Duration claimDuration) throws SQLException {
        return transactions.extend(claim, claimDuration);
    }

    @Override
    public Extension extend(Collection<ClaimHandle> claims, ClaimLeases leases) throws SQLException {
        return transactions.extendUnlocked(claims, leases);
    }
}
