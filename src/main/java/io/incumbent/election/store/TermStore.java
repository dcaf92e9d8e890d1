package io.incumbent.election.store;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The store that holds terms and instances. Every call has its own timeout. A rejection is a normal return value. If
 * the store does not respond in time, the call throws a {@link RuntimeException} but may still have taken effect.
 * A <em>read-back</em> verifies a claimed term on a separate connection, which several methods open in advance.
 */
public interface TermStore {

    /**
     * Registers this instance under its current ID and reads the ID of the database.
     *
     * @return false if another process has already registered the instance ID
     */
    boolean registerInstance();

    /**
     * Opens the connection on which {@link #verify} will read this bid's claim back, unless it is already open. This
     * happens before the claim, so that an instance that cannot verify a term is never granted one.
     */
    void prepareReadBack(Bid bid);

    /**
     * Warms up the statements for the next claim, and opens the connection for its read-back unless one is still open.
     *
     * @return whether this instance could claim and verify a term, which it cannot if cordoned or on a replica
     */
    boolean prepareClaim();

    /** Throws if this instance could not claim a free term and verify it on a new connection. It changes nothing. */
    void checkAccess();

    /** Opens the read-back connection, unless one is open or being opened. Skips the test of {@link #prepareClaim}. */
    void logInEarly();

    /** Returns whether a claim would have to wait for the group's row. It neither waits nor keeps the lock. */
    boolean isRowLocked();

    /** Closes the connection that was opened for the next claim, unless a bid is using it. Does not block. */
    void discardPreparedClaim();

    /**
     * Claims a term greater than {@code highestTerm} for this bid. A bid that already holds a term is granted the same
     * term again. An existing term that would last longer than its holder's TTL is capped to that TTL. A cordoned
     * instance is never granted a term.
     *
     * <p>Like {@link #read}, a rejected claim confirms that this instance is available as a standby. This matters if
     * the leader keeps its lease in a different store than the standby. The standby may then be granted the lease on
     * every bid, so it always claims and never reads.
     *
     * <p>A promotion of PostgreSQL starts a new timeline, which may lack the latest terms. Unless {@code continuity}
     * names that timeline, the claim is granted only after a waiting period, and skips a range of terms. The period
     * begins with the first claim or {@link #read} on that timeline.
     */
    TermResponse claim(Bid bid, Term highestTerm, Continuity continuity);

    /**
     * Renews the term for another TTL. An expired term can be renewed as long as no newer term has been claimed, and
     * the history then records a gap. After a promotion, {@code continuity} must name the server's timeline.
     *
     * @param sinceExtension how long ago the term was last extended. The standbys' consent extends a term without
     *     updating the stored expiry, so if this value is present, the gap is computed from it instead.
     */
    TermResponse renew(Bid bid, Term term, Optional<Duration> sinceExtension, Continuity continuity);

    /**
     * Returns whether the term is held. Like {@link #claim}, this caps an expiry that is more than one TTL in the
     * future. If the leader is about to step down, the same statement confirms that this instance is available as a
     * standby.
     */
    ReadResponse read();

    /**
     * Releases the term that this bid holds, if any. A claim for this bid that arrives later is rejected.
     *
     * @param successor the instance for which the next term is briefly reserved, or empty for an open election
     */
    void release(Bid bid, EndReason reason, Optional<String> successor);

    /** Releases the term and the signal claims of the given crashed instances. */
    void releaseCrashed(List<String> instances);

    /**
     * Records that this instance, which holds {@code term}, is about to step down, and returns its possible successors.
     * After a promotion, no standby counts as confirmed until the term has been renewed, because until then a
     * successor's claim might have to wait (see {@link #claim}).
     */
    Standbys announceStepDown(Term term);

    /**
     * Reads the current leader to verify a claim. Uses the connection from {@link #prepareReadBack}, or a new
     * connection if it has already been used.
     */
    VerifyResponse verify(Bid bid);

    /** Reads the current leader on a new connection to the primary. */
    VerifyResponse readBack();

    /**
     * Reads the operator commands that apply to this instance and the state of its peers, and refreshes its heartbeat.
     *
     * @param rejectedCommands commands that this instance has rejected, whether or not the store has recorded that
     * @param nominee the standby whose reply this leader is waiting for
     */
    Poll poll(Set<Long> rejectedCommands, Optional<String> nominee);

    /** Records why this leader rejects an operator command. */
    void rejectCommand(long commandId, String reason);

    /** Writes an instance heartbeat, and the failures of the work that have not been saved yet. */
    void writeHeartbeat();

    /** Records why there was no leader, and returns the number of gaps that were updated. */
    int recordGapCause(GapCause cause);

    /**
     * The cause of a period without a leader, as observed by this instance.
     *
     * @param detail the kind of error that a store returned, if any
     * @param termBefore the last term that this instance knew before the gap, or 0 if it knew none
     * @param termAfter the first term that this instance saw after the gap
     * @param endedByThisInstance whether this instance is the leader of {@code termAfter}
     * @param timeSinceStart how long ago this instance stopped seeing a leader
     * @param timeSinceEnd how long ago this instance saw a leader again
     */
    record GapCause(
            String code,
            Optional<String> detail,
            long termBefore,
            long termAfter,
            boolean endedByThisInstance,
            Duration timeSinceStart,
            Duration timeSinceEnd) {}

    /**
     * The instances that could succeed the leader.
     *
     * @param confirmed the instances that responded to the leader, most recent first. They can reach both stores and
     *     are participating in the election.
     * @param alive all instances that could take over according to their last heartbeat, which may be out of date
     * @param priorities the priority of each instance
     * @param failures the failures of each instance that has any
     */
    record Standbys(
            List<String> confirmed,
            List<String> alive,
            Map<String, Integer> priorities,
            Map<String, RecentFailures> failures,
            GroupWork work) {

        public Rank rankOf(String instance) {
            return new Rank(
                    priorities.getOrDefault(instance, 0),
                    failures.getOrDefault(instance, RecentFailures.NONE),
                    work.lacksWork(instance));
        }
    }
}
