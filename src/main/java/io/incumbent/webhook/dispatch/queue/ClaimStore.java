package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.connection.PoolExhaustedException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Claims signals from the queue of this instance's election group and records their outcomes. The methods block on the
 * database, so they must not be called on an event loop. Reporting an outcome is idempotent, so it can be retried after
 * a lost response.
 */
public interface ClaimStore {

    /**
     * Claims due signals. The claim is limited by the request and by the memory budget for bodies. A signal whose body
     * does not fit is skipped until there is memory for it. The caller must return the memory with {@link #release}.
     *
     * @return the result, which is {@link ClaimResult.NotLeader} if only the leader processes signals and this instance
     *     is not the leader
     * @throws PoolExhaustedException if no connection became available in time
     * @throws SQLException if the database call failed. Any signals that it claimed become due again when the claim
     *     expires.
     */
    ClaimResult claim(String owner, ClaimRequest request, ClaimLeases leases) throws SQLException;

    /**
     * Claims up to {@code max} due signals for a pull worker, split evenly between retries and fresh signals. If all
     * due signals are waiting for memory, this method waits for a limited time.
     */
    ClaimResult claim(String owner, int max, SourceSelection sources, Duration claimDuration) throws SQLException;

    /**
     * Returns a view of this store with a separate memory budget, so that its claims never wait for memory held by
     * other views.
     *
     * @param parts the number by which the total budget is divided
     */
    ClaimStore withMemoryPartition(int parts);

    /** Releases the memory reserved for the bodies of these signals. Other claims may be waiting for it. */
    void release(Collection<ClaimedSignal> signals);

    /**
     * Records the outcomes of claims that are still held.
     *
     * <p>If only the leader processes signals, outcomes other than {@link Outcome.Completed} are recorded only by the
     * current leader, because a former leader must not decide when or whether a signal is retried. The claim must be
     * from the current term, or belong to the leader itself. Completion is recorded regardless of the term.
     */
    Settlement settle(Map<ClaimHandle, Outcome> outcomes) throws SQLException;

    /** Extends a claim to {@code claimDuration} from now, and returns whether the claim is still held. */
    boolean extend(ClaimHandle claim, Duration claimDuration) throws SQLException;

    /**
     * Extends each claim to its full lease from now. Skips claims that are locked, for example because their outcome is
     * being recorded.
     */
    Extension extend(Collection<ClaimHandle> claims, ClaimLeases leases) throws SQLException;

    /**
     * The result of extending claims. A claim that is in neither set was locked, and keeps its previous deadline.
     *
     * @param lost the claims that are no longer held
     */
    record Extension(Set<ClaimHandle> extended, Set<ClaimHandle> lost) {}

    /**
     * @param settled the claims whose outcomes were recorded. Claims that were no longer held are left unchanged.
     * @param notLeader whether some outcomes were not recorded because this instance is not the leader
     */
    record Settlement(Set<ClaimHandle> settled, boolean notLeader) {}

    sealed interface ClaimResult {

        /**
         * @param signals the claimed signals in order of arrival, or an empty list if none is due
         * @param more whether more signals may be due
         * @param requestedAt the time from which the claim's duration is measured, on this process's monotonic clock
         */
        record Claimed(List<ClaimedSignal> signals, boolean more, long requestedAt) implements ClaimResult {}

        /**
         * Nothing was claimed because there is no memory for the bodies of the due signals.
         *
         * @param retry completes when another claim may succeed
         */
        record Busy(CompletionStage<Void> retry) implements ClaimResult {}

        /** Only the leader processes signals, and this instance is not the leader. */
        record NotLeader() implements ClaimResult {}
    }
}
