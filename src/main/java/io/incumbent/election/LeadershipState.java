package io.incumbent.election;

import io.incumbent.platform.logging.Coded;
import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot of the leadership state as seen by one instance.
 *
 * @param instance the ID of this instance
 * @param term the current term if this instance is the verified leader, otherwise empty
 * @param trustedFor the remaining validity period if this instance is the verified leader, otherwise zero
 * @param leader the current leader, or empty if it is unknown or the information may be stale
 * @param revision a counter that increases with every change observed up to this snapshot
 * @param waitingFor what prevents this instance from participating or becoming the leader, other than an existing
 *     leader
 * @param stores the latest status of each store
 * @param application the health of the application, or empty if no health check is configured
 * @param detached whether this instance accepts application sessions, but none is able to work
 * @param allowedByOperator whether operators allow this instance to be elected
 * @param pause the details of maintenance mode, or empty if the election is not paused
 * @param worstCaseFailover the longest time without a leader after a crash, derived from the configuration
 * @param ridingThrough whether {@code leader} continues although it could not renew its term. A standby may report this
 *     for up to one TTL after the leader has renewed again.
 * @param renewalOverdue whether this instance is the leader, and a store has not granted its latest due renewal. This
 *     shows an outage sooner than {@code stores}, which ignores brief failures.
 */
public record LeadershipState(
        String group,
        String instance,
        PublicRole role,
        Optional<Term> term,
        Duration trustedFor,
        Optional<LeaderRecord> leader,
        long revision,
        Optional<WaitingFor> waitingFor,
        Stores stores,
        Optional<Application> application,
        boolean detached,
        boolean allowedByOperator,
        Optional<Pause> pause,
        Duration worstCaseFailover,
        boolean ridingThrough,
        boolean renewalOverdue) {

    /**
     * A condition that this instance is waiting for.
     *
     * @param code a machine-readable identifier
     * @param detail a human-readable description
     * @param since when the wait began, according to the local wall clock
     * @param until when the instance will retry or continue, according to the local wall clock, or empty if that
     *     depends on an external event
     */
    public record WaitingFor(String code, String detail, Instant since, Optional<Instant> until) {}

    /** Returns whether the election is waiting because PostgreSQL has been promoted. */
    public boolean waitsAfterPromotion() {
        return waitingFor.filter(wait -> wait.code().equals("promotion")).isPresent();
    }

    /** Returns whether this leader has reason to doubt that both stores could elect a successor. */
    public boolean hasStoreOutage() {
        return ridingThrough || renewalOverdue;
    }

    /** When and why an operator paused the election. */
    public record Pause(Instant since, Optional<String> reason) {}

    /**
     * The health of the application that this instance runs alongside.
     *
     * @param detail the result of the latest health check
     * @param since when the application became healthy or first failed, according to the wall clock
     */
    public record Application(boolean healthy, String detail, Instant since) {}

    /** The latest status of each store. A status is empty until the first call to that store. */
    public record Stores(Optional<OutageLog.Status> redis, Optional<OutageLog.Status> postgresql) {

        public Stores withoutLastErrors() {
            return new Stores(
                    redis.map(OutageLog.Status::withoutLastError), postgresql.map(OutageLog.Status::withoutLastError));
        }
    }

    /** Returns whether the application's session and health check allow this instance to be elected. */
    public boolean isApplicationReady() {
        return !detached && (application.isEmpty() || application.get().healthy());
    }

    /** The role as reported by the API and the health probes. */
    public enum PublicRole implements Coded {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /**
         * The instance holds the term, but its leadership validity period has expired. It suspends leader-only work but
         * keeps trying to renew the lease.
         */
        UNVERIFIED,
        STOPPED
    }
}
