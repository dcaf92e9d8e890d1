package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * The role of this instance in the election. Each role carries only the data that is valid in that state.
 * {@code leaseTrust} and {@code termTrust} are the times until which the instance may rely on its lease and its term.
 */
public sealed interface Role {

    /** Returns the latest bid of this instance. */
    Bid bid();

    /** Returns the other instance that was last seen as the leader, if this role tracks one. */
    default Optional<KnownLeader> leader() {
        return Optional.empty();
    }

    /** Returns when the next {@link Event.Tick} is due, or empty if none is needed. */
    Optional<Deadline> wakeAt();

    /** Returns the last known leader, or empty if there is none or its lease may have expired by {@code now}. */
    default Optional<LeaderRecord> knownLeader(long now) {
        return leader().filter(known -> !known.until().hasPassed(now)).map(KnownLeader::record);
    }

    /**
     * Returns the record under which this instance may act at {@code now}, if any. This is the only check that decides
     * whether an instance is the leader.
     */
    default Optional<LeaderRecord> verifiedRecord(long now) {
        return this instanceof Leader leader && !leader.trustedUntil().hasPassed(now)
                ? Optional.of(leader.record())
                : Optional.empty();
    }

    /**
     * The instance is a standby, and another instance may be the leader.
     *
     * @param bidAt when to bid next
     * @param notBefore the earliest time at which the instance may bid, even after a release notification. Until then,
     *     it only queries which instance is the leader.
     * @param failedVerifications the number of consecutive candidacies that were granted a term but could not verify it
     */
    record Standby(Bid bid, Deadline bidAt, Deadline notBefore, Optional<KnownLeader> leader, int failedVerifications)
            implements Role {
        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.of(bidAt);
        }

        Standby withSchedule(Deadline nextBid, Deadline earliest) {
            return new Standby(bid, nextBid, earliest, leader, failedVerifications);
        }

        Standby withoutKnownLeader() {
            return new Standby(bid, bidAt, notBefore, Optional.empty(), failedVerifications);
        }
    }

    /**
     * The leader that Redis reported when it rejected a bid.
     *
     * @param until when its lease expires unless it is renewed, after which the leader is unknown
     */
    record KnownLeader(LeaderRecord record, Deadline until) {}

    /** The instance is trying to become the leader. */
    sealed interface Candidate extends Role {
        /** See {@link Standby#failedVerifications}. */
        int failedVerifications();

        /** Returns when to abandon this bid if the current request has received no response. */
        Deadline giveUpAt();

        /** Returns when to retry the current request, or empty while a response is pending. */
        default Optional<Deadline> retryAt() {
            return Optional.empty();
        }

        @Override
        default Optional<Deadline> wakeAt() {
            return Optional.of(retryAt().map(giveUpAt()::earlier).orElse(giveUpAt()));
        }
    }

    /**
     * The candidate has requested the lease.
     *
     * @param leader the last known leader, which is kept because most bids only confirm that it is still the leader
     * @param notified whether a release notification has arrived since the request. If so, the lease may be free even
     *     if the request is rejected.
     * @param notBefore the value of {@link Standby#notBefore} when the request was sent
     */
    record Bidding(
            Bid bid,
            Deadline giveUpAt,
            Optional<KnownLeader> leader,
            boolean notified,
            Deadline notBefore,
            int failedVerifications)
            implements Candidate {

        Bidding afterReleaseNotification() {
            return new Bidding(bid, giveUpAt, Optional.empty(), /* notified= */ true, notBefore, failedVerifications);
        }
    }

    /**
     * The candidate holds the lease and is claiming a term. It retries if the predecessor's term is about to expire.
     * After a promotion of PostgreSQL, it renews the lease before each retry; see {@link Continuity}.
     *
     * @param retried whether this bid has already sent its claim more than once
     */
    record Claiming(
            Bid bid,
            Term highestTerm,
            Deadline leaseTrust,
            Deadline giveUpAt,
            Optional<Deadline> retryAt,
            boolean retried,
            int failedVerifications,
            Continuity continuity)
            implements Candidate {

        /** Returns whether PostgreSQL has been promoted, and this bid cannot yet rule out a leader of a lost term. */
        public boolean waitsAfterPromotion() {
            return continuity.unconfirmed().isPresent();
        }

        Claiming withSchedule(Deadline giveUpTime, Optional<Deadline> retryTime) {
            return new Claiming(
                    bid, highestTerm, leaseTrust, giveUpTime, retryTime, retried, failedVerifications, continuity);
        }

        Claiming withContinuity(Continuity next) {
            return new Claiming(bid, highestTerm, leaseTrust, giveUpAt, retryAt, retried, failedVerifications, next);
        }
    }

    /**
     * The candidate holds the lease and the term. It is storing the term in Redis and reading it back from PostgreSQL,
     * and becomes the leader when both have succeeded. If the term is not visible yet, it retries the read until
     * {@code readBackUntil}.
     *
     * @param stored whether Redis has stored the term
     * @param verified whether the read-back has returned the term
     * @param witness identifies the Redis primary that most recently granted the lease; see {@link Continuity}
     */
    record Verifying(
            Bid bid,
            LeaderRecord record,
            Deadline leaseTrust,
            Deadline termTrust,
            boolean stored,
            boolean verified,
            Deadline readBackUntil,
            Deadline giveUpAt,
            Optional<Deadline> retryAt,
            int failedVerifications,
            Optional<String> witness)
            implements Candidate {

        Verifying withStored(Deadline trust, Optional<String> latestWitness) {
            return with(leaseTrust.later(trust), /* isStored= */ true, verified, retryAt, latestWitness);
        }

        Verifying withVerified() {
            return with(leaseTrust, stored, /* isVerified= */ true, Optional.empty(), witness);
        }

        Verifying withRetryAt(Optional<Deadline> retryTime) {
            return with(leaseTrust, stored, verified, retryTime, witness);
        }

        private Verifying with(
                Deadline newLeaseTrust,
                boolean isStored,
                boolean isVerified,
                Optional<Deadline> retryTime,
                Optional<String> latestWitness) {
            return new Verifying(
                    bid,
                    record,
                    newLeaseTrust,
                    termTrust,
                    isStored,
                    isVerified,
                    readBackUntil,
                    giveUpAt,
                    retryTime,
                    failedVerifications,
                    latestWitness);
        }
    }

    /**
     * The instance is the leader and may act until {@code trustedUntil}. After that, it suspends work but keeps
     * renewing. If both stores grant a renewal under the same term, it resumes.
     *
     * @param termTrust is extended by PostgreSQL or, during its outage, by the consent of the other instances
     * @param trustedUntil the earlier of {@code leaseTrust} and {@code termTrust}, or just {@code termTrust} with
     *     {@link Timing.RedisOutage#RIDE_THROUGH}
     * @param notBefore the earliest time for the next renewal, which limits the request rate
     * @param jumpedAt when the clock last jumped. Requests sent before then do not extend the leader's trust.
     */
    record Leader(
            Bid bid,
            LeaderRecord record,
            Deadline leaseTrust,
            Deadline termTrust,
            Deadline trustedUntil,
            Deadline renewAt,
            Deadline notBefore,
            Renewals renewals,
            Optional<Deadline> jumpedAt,
            RideThrough rideThrough,
            Continuity continuity)
            implements Role {

        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.of(rideThrough.wakeAt().map(renewAt::earlier).orElse(renewAt));
        }

        /** Returns whether this instance is the leader at {@code now}, with a validity period that rests on consent. */
        public boolean isRidingThrough(long now) {
            return !trustedUntil.hasPassed(now)
                    && rideThrough.known().isPresent()
                    && termTrust.isAfter(rideThrough.grantedTrust());
        }

        Leader withTrust(Deadline lease, Deadline term, ElectionDeadlines deadlines) {
            var until = deadlines.trustedUntil(lease, term);
            return new Leader(
                    bid, record, lease, term, until, renewAt, notBefore, renewals, jumpedAt, rideThrough, continuity);
        }

        Leader withRideThrough(RideThrough next) {
            return with(renewAt, notBefore, renewals, next, continuity);
        }

        Leader withContinuity(Continuity next) {
            return with(renewAt, notBefore, renewals, rideThrough, next);
        }

        Leader withRenewalSchedule(Deadline nextRenewal, Deadline earliest) {
            return with(nextRenewal, earliest, renewals, rideThrough, continuity);
        }

        /** Schedules the next renewal, but not before {@link #notBefore}. */
        Leader withRenewAt(Deadline nextRenewal) {
            return withRenewalSchedule(nextRenewal.later(notBefore), notBefore);
        }

        Leader withRenewals(Renewals latest) {
            return with(renewAt, notBefore, latest, rideThrough, continuity);
        }

        private Leader with(
                Deadline renewAt,
                Deadline notBefore,
                Renewals renewals,
                RideThrough rideThrough,
                Continuity continuity) {
            return new Leader(
                    bid,
                    record,
                    leaseTrust,
                    termTrust,
                    trustedUntil,
                    renewAt,
                    notBefore,
                    renewals,
                    jumpedAt,
                    rideThrough,
                    continuity);
        }
    }

    /** The phases of stepping down, in order. */
    enum StepDownPhase {
        DRAINING,
        RELEASING_TERM,
        RELEASING_LEASE
    }

    /**
     * The instance is stepping down or withdrawing its candidacy, and is releasing its term and lease.
     *
     * @param until when to start the next phase even if the current one has not completed
     * @param stopping whether the instance is shutting down and will not bid again
     * @param successor the instance to reserve leadership for
     */
    record SteppingDown(
            Bid bid,
            EndReason reason,
            StepDownPhase phase,
            Deadline until,
            boolean stopping,
            Optional<String> successor,
            int failedVerifications)
            implements Role {

        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.of(until);
        }

        SteppingDown withPhase(StepDownPhase next, Deadline endOfPhase) {
            return new SteppingDown(bid, reason, next, endOfPhase, stopping, successor, failedVerifications);
        }

        SteppingDown thenStop() {
            return new SteppingDown(bid, reason, phase, until, /* stopping= */ true, successor, failedVerifications);
        }
    }

    /** The instance has left the election permanently. */
    record Stopped(Bid bid) implements Role {
        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.empty();
        }
    }
}
