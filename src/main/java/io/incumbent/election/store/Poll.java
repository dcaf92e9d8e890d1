package io.incumbent.election.store;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of the query that each instance sends to PostgreSQL once per renew interval.
 *
 * @param failures the stored failures that count against this instance
 * @param lastSavedFailure the number of this instance's latest stored failure, or 0 if there is none
 * @param membership present if this instance holds the latest term and rides through PostgreSQL outages
 */
public record Poll(
        ActiveCommands commands,
        Peers peers,
        RecentFailures failures,
        long lastSavedFailure,
        Optional<Membership> membership) {

    /**
     * What one instance knows about the others from PostgreSQL. All of it is a hint, on which safety does not depend.
     *
     * @param standbys the rank of every other live, eligible instance that does not hold the latest term
     * @param standbyIsLocked whether one of them reports a lock that blocks its claim
     * @param holderMayResume whether another instance holds the latest term, has not released it, and is eligible
     * @param awaitingSuccessor whether this instance was the last leader and has handed over, but no other instance has
     *     taken over yet
     * @param reservedForSelf whether the latest term has just been released to this instance
     * @param handoverMessage the latest message of this instance's nominated successor if any, or else of the leader
     */
    public record Peers(
            Map<String, Rank> standbys,
            boolean standbyIsLocked,
            boolean holderMayResume,
            boolean awaitingSuccessor,
            boolean reservedForSelf,
            Optional<String> handoverMessage,
            GroupWork work) {

        public static final Peers NONE =
                new Peers(Map.of(), false, false, false, false, Optional.empty(), GroupWork.UNKNOWN);
    }

    /**
     * What a leader that rides through PostgreSQL outages reads with each poll.
     *
     * @param members the other instances
     * @param prospects how each of them would respond to a request for consent. Only the status uses this.
     * @param redisReplicas the most online Redis replicas that any instance has recorded
     */
    public record Membership(List<Member> members, Map<String, Prospect> prospects, int redisReplicas) {

        /** What an instance's row says about its consent. The poll statement returns these names. */
        public enum Prospect {
            CONSENTS,
            CANNOT_CONSENT,
            SILENT
        }
    }

    /**
     * The operator commands that currently apply to one instance.
     *
     * @param cordoned whether the instance is cordoned and must not be elected
     * @param cooldown the remaining cooldown after a step-down, during which the instance is not elected
     * @param stepDowns the pending step-down commands for this instance as the leader, oldest first
     */
    public record ActiveCommands(Optional<Pause> pause, boolean cordoned, Duration cooldown, List<StepDown> stepDowns) {

        public static final ActiveCommands NONE = new ActiveCommands(Optional.empty(), false, Duration.ZERO, List.of());

        /** Maintenance mode, in which no instance takes over from a crashed leader. */
        public record Pause(Instant since, Optional<String> reason) {}

        /**
         * A command for the leader of {@code term} to step down.
         *
         * @param successor the instance to hand over to, or empty for any standby
         * @param expired whether the command is so old that its sender no longer expects it to start
         * @param forced whether a session that is slow to stop loses its term
         */
        public record StepDown(
                long commandId, Term term, Optional<String> successor, boolean expired, boolean forced) {}
    }
}
