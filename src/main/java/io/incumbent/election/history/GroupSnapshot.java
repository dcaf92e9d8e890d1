package io.incumbent.election.history;

import io.incumbent.election.LeadershipState.Pause;
import io.incumbent.election.WorkKind;
import io.incumbent.election.store.StoreError;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A group's term and instances, as read by a single statement. All times use the database clock.
 *
 * @param now when the statement ran
 * @param primary false if the rows came from a PostgreSQL replica, in which case they may be outdated
 * @param term the latest term, or empty if the group has never had a leader
 */
public record GroupSnapshot(Instant now, boolean primary, Optional<TermRow> term, List<InstanceRow> instances) {

    /** Returns the row of an instance, or empty if it has been deleted. */
    public Optional<InstanceRow> instance(String id) {
        return instances.stream().filter(row -> row.instance().equals(id)).findFirst();
    }

    /**
     * The latest term.
     *
     * @param releaseReason why the holder released the term, or empty if it has not
     * @param pause the details of maintenance mode, or empty if failover is not paused
     * @param waitsAfterPromotion whether a claim may have to wait because PostgreSQL has been promoted
     */
    public record TermRow(
            long term,
            String instance,
            String hostname,
            Instant electedAt,
            Instant renewedAt,
            Instant expiresAt,
            Optional<Duration> ttl,
            Optional<Instant> releasedAt,
            Optional<String> releaseReason,
            Optional<Pause> pause,
            boolean waitsAfterPromotion) {}

    /**
     * A registered instance.
     *
     * @param staleAfter the staleness threshold that the instance registered
     * @param inCooldown whether it is temporarily ineligible because an operator made it step down
     * @param termExpiredAt when its most recent term expired, or empty if it released that term, still holds it, or
     *     has never been the leader
     * @param rideThrough what it reports about riding through a PostgreSQL outage, which matters only for the leader
     * @param storeError why it may be unable to take over, which matters only for a standby
     */
    public record InstanceRow(
            String instance,
            Optional<String> name,
            String hostname,
            String version,
            Optional<String> address,
            Instant startedAt,
            Instant lastHeartbeat,
            Duration staleAfter,
            String candidacy,
            int priority,
            WorkKind workKind,
            boolean inCooldown,
            Optional<Instant> termExpiredAt,
            Optional<Duration> ttl,
            Optional<Duration> margin,
            Optional<Duration> renewInterval,
            Optional<RideThroughRow> rideThrough,
            Optional<StoreError> storeError) {}

    /**
     * Whether an instance could ride through a PostgreSQL outage.
     *
     * @param obstacle why it could not ride through
     * @param warning why a ride-through would be unsafe
     * @param state the label of {@code incumbent_ride_through_state}, or empty if no ride-through is expected
     */
    public record RideThroughRow(Optional<String> obstacle, Optional<String> warning, Optional<String> state) {}
}
