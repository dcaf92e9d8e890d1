package io.incumbent.election.eligibility;

import io.incumbent.election.eligibility.Ineligibility.ByOperator;
import io.incumbent.election.eligibility.Ineligibility.ForElection;
import io.incumbent.election.store.Poll.ActiveCommands.Pause;
import io.incumbent.election.store.StoreError;
import java.util.List;
import java.util.Optional;

/**
 * Whether this instance can take over, at one point in time. The election, the handover, the ride-through, the status
 * and {@code incumbent run} all decide from this value, which {@link Eligibility} owns.
 *
 * @param reasons why this instance must not take over from a leader, with the highest precedence first
 * @param awaitingSuccessor whether it has handed over its latest term, and no other instance has taken over yet
 * @param pause the maintenance mode that the latest poll has read
 * @param refusedByPause whether maintenance mode reserves the expired term for the instance that holds it
 * @param defersToOtherDatabase whether it leaves the lease to a deployment that uses another database
 * @param storeError why it may be unable to use a store. This is only reported, because a leader's crash may resolve
 *     the error, for example by freeing a connection.
 */
public record Candidacy(
        List<Ineligibility> reasons,
        boolean awaitingSuccessor,
        Optional<Pause> pause,
        boolean refusedByPause,
        boolean defersToOtherDatabase,
        Optional<StoreError> storeError) {

    /** The value of the {@code candidacy} column for an instance that may take over. */
    public static final String STANDING = "standing";

    public boolean mayBid() {
        return isElectable() && !refusedByPause;
    }

    boolean isElectable() {
        return forElection().isEmpty();
    }

    /**
     * Returns whether a leader may hand over to this instance. This is stricter than {@link #mayBid}, because a
     * handover ends the term of a leader that could have continued.
     */
    public boolean maySucceed() {
        return reasons.isEmpty();
    }

    /** Returns whether this instance would take over if the leader's term expired. */
    public boolean mayFailOver() {
        return mayBid() && pause.isEmpty() && !defersToOtherDatabase;
    }

    /** Returns whether operators would let this instance be elected again if its process exited and was restarted. */
    public boolean mayRejoin() {
        return isAllowedByOperator() && pause.isEmpty();
    }

    /** Returns why this instance must not be elected, even if the group has no leader. */
    public Optional<ForElection> forElection() {
        return reasons.stream()
                .filter(ForElection.class::isInstance)
                .map(ForElection.class::cast)
                .filter(reason -> !isWaived(reason))
                .findFirst();
    }

    /**
     * A leader that hands over is often unhealthy or in a cooldown. Until a successor has taken over, it may bid
     * nevertheless, because the group is better off with its former leader than with none.
     */
    private boolean isWaived(ForElection reason) {
        return awaitingSuccessor
                && (reason instanceof Ineligibility.Unhealthy || reason instanceof Ineligibility.Cooldown);
    }

    public boolean isUnhealthy() {
        return has(Ineligibility.Unhealthy.class);
    }

    /** Returns whether this instance accepts application sessions, but none is ready to work. */
    public boolean isDetached() {
        return has(Ineligibility.Detached.class);
    }

    public boolean isAllowedByOperator() {
        return !has(ByOperator.class);
    }

    /** Returns the value for the {@code candidacy} column, from which other instances learn about the first reason. */
    public String code() {
        return reasons.isEmpty() ? STANDING : reasons.getFirst().candidacy();
    }

    private boolean has(Class<? extends Ineligibility> kind) {
        return reasons.stream().anyMatch(kind::isInstance);
    }
}
