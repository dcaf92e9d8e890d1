package io.incumbent.election;

import io.incumbent.platform.database.connection.PoolExhaustedException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Exposes this instance's leadership to the rest of the application. State queries are served from memory and never
 * block on Redis or PostgreSQL.
 */
public interface Leadership {

    /** Returns the term under which this instance may act right now, or empty if it is not the verified leader. */
    Optional<Term> term();

    /** Returns whether this instance may act under the given term right now. */
    default boolean isLeaderFor(Term term) {
        return term().filter(term::equals).isPresent();
    }

    /** Returns a snapshot of the leadership state as this instance currently knows it. */
    LeadershipState state();

    /**
     * Returns the same snapshot as {@link #state}, for reporting to an external program. The program may keep acting
     * until the reported validity period ends, so that deadline is first saved in the runtime directory. If this
     * process crashes and restarts, it waits for the deadline before releasing the term.
     */
    default LeadershipState recordAndGetState() {
        return state();
    }

    /**
     * Returns whether the leader is about to hand over to this instance. If so, this also notifies the leader that the
     * instance is reporting itself as ready to the load balancer. The leader waits for that notification before it
     * steps down.
     */
    boolean reportReadyAsSuccessor();

    /**
     * Returns whether this instance is the former leader or the successor in a planned change of leader that load
     * balancers may not have applied yet. Requests that are meant for the leader can then reach this instance. This
     * gives the instance no right to act as the leader.
     *
     * <p>Call {@link #term} first. In the opposite order, a step-down between the two calls could make the instance
     * appear to be neither the leader nor handing over.
     */
    boolean isHandingOver();

    /**
     * Checks {@code term} on a new connection to the primary, for use when a client reports having seen a newer term.
     * If PostgreSQL contradicts the term, this instance steps down.
     *
     * <p>This method does not block. It queries PostgreSQL at most once per second and reuses the last result in
     * between.
     *
     * @return a stage that completes with true if {@code term} is current and belongs to this instance, and with false
     *     otherwise or if PostgreSQL did not respond
     */
    CompletionStage<Boolean> confirm(Term term);

    /**
     * Runs {@code work} in a transaction that commits only if this instance still holds its term. Either a successor's
     * claim waits for the transaction, or the transaction fails. Its duration is limited by
     * {@code incumbent.fence.limit}. If {@code work} throws, the transaction is rolled back and the exception is
     * rethrown.
     *
     * @throws PoolExhaustedException if no connection became available in time, in which case the work was not started
     * @throws FenceException if the database failed. The subclass {@link FenceException.OutcomeUnknown} means that the
     *     transaction may have committed.
     */
    <T> FencedResult<T> runFenced(FencedWork<T> work);
}
