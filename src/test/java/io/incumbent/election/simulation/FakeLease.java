package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory model of the Redis keys that the lease script uses: the expiring lease, the record with the highest
 * term, the last released bid, and the reservation for a successor.
 */
final class FakeLease {

    private final Ticker clock;
    private final PlantedBug bug;
    private Keys keys = Keys.NONE;
    private Keys replica = Keys.NONE;
    private long grantCount;
    private String serverId = "1";
    private int synchronizations;

    FakeLease(Ticker clock, PlantedBug bug) {
        this.clock = clock;
        this.bug = bug;
    }

    /** The lease key. {@code expiresAt} is null if the key has no expiry. */
    record Lease(
            Bid holder, long grant, Duration ttl, @Nullable Long expiresAt, Origin origin) {

        Lease withExpiry(@Nullable Long newExpiry) {
            return new Lease(holder, grant, ttl, newExpiry, origin);
        }
    }

    /** The complete contents of Redis. */
    record Keys(
            @Nullable Lease lease,
            @Nullable LeaderRecord record,
            boolean corrupted,
            @Nullable Bid lastReleased,
            @Nullable Reservation reservation,
            FakeMailbox mailbox,
            Optional<String> epoch) {
        static final Keys NONE = new Keys(null, null, false, null, null, FakeMailbox.EMPTY, Optional.empty());

        Keys withLease(@Nullable Lease lease) {
            return new Keys(lease, record, corrupted, lastReleased, reservation, mailbox, epoch);
        }

        Keys withRecord(@Nullable LeaderRecord record, boolean corrupted) {
            return new Keys(lease, record, corrupted, lastReleased, reservation, mailbox, epoch);
        }

        Keys withLastReleased(@Nullable Bid lastReleased) {
            return new Keys(lease, record, corrupted, lastReleased, reservation, mailbox, epoch);
        }

        Keys withEpoch(Optional<String> epoch) {
            return new Keys(lease, record, corrupted, lastReleased, reservation, mailbox, epoch);
        }

        Keys withMailbox(FakeMailbox mailbox) {
            return new Keys(lease, record, corrupted, lastReleased, reservation, mailbox, epoch);
        }

        Keys withReservation(@Nullable Reservation reservation) {
            return new Keys(lease, record, corrupted, lastReleased, reservation, mailbox, epoch);
        }
    }

    LeaseResponse acquire(Bid bid, Optional<LeaderRecord> ownRecord, Duration ttl) {
        var current = currentLease().orElse(null);
        var reservation = Optional.ofNullable(keys.reservation());
        if (current != null
                && !isSameHolder(current.holder(), bid)
                && !Reservation.bugGrantsUnconditionally(bug, reservation, bid)) {
            return reject(current.holder(), ttl);
        }
        if (keys.lastReleased() != null
                && covers(keys.lastReleased(), bid)
                && bug != PlantedBug.RENEWAL_RETAKES_AFTER_RELEASE) {
            return reject(bid, ttl);
        }
        if (ownRecord.isPresent() && isSuperseded(ownRecord.get())) {
            return reject(bid, ttl);
        }
        var reservationRemaining =
                reservation.flatMap(existing -> existing.remainingBlockTime(bid, clock.nanos(), bug));
        if (current == null && ownRecord.isEmpty() && reservationRemaining.isPresent()) {
            return bug == PlantedBug.RESERVATION_REPORTED_AS_VACANT
                    ? reject(bid, ttl)
                    : new LeaseResponse.Reserved(reservationRemaining.get());
        }
        keys = keys.withLease(new Lease(bid, ++grantCount, ttl, clock.nanos() + ttl.toNanos(), Origin.GROUP));
        if (ownRecord.isPresent()) {
            keys = keys.withRecord(ownRecord.get(), false).withEpoch(epoch().or(() -> Optional.of("e" + grantCount)));
        }
        return new LeaseResponse.Granted(highestTerm());
    }

    String serverId() {
        return serverId;
    }

    String synchronizations() {
        return Integer.toString(synchronizations);
    }

    void onReplicaConnected() {
        synchronizations++;
    }

    Optional<String> epoch() {
        return keys.record() == null || keys.corrupted() ? Optional.empty() : keys.epoch();
    }

    void clearEpoch() {
        keys = keys.withEpoch(Optional.empty());
    }

    /** Every restart and promotion gives the server a new replication ID. */
    void changeServerId() {
        serverId = "s" + ++grantCount;
    }

    void restart() {
        deleteAllKeys();
        changeServerId();
    }

    /** Makes this the given server again, which was copied earlier. */
    void become(FakeLease server) {
        keys = server.keys;
        serverId = server.serverId;
    }

    private boolean isSuperseded(LeaderRecord ownRecord) {
        return bug != PlantedBug.TERM_FROM_POSTGRESQL_ALONE
                && bug != PlantedBug.COPY_ALWAYS_OVERWRITTEN
                && highestTerm().isGreaterThan(ownRecord.term());
    }

    /** Returns whether releasing {@code released} also releases {@code bid}. */
    static boolean covers(Bid released, Bid bid) {
        return released.equals(bid) || released.equals(Bid.allOf(bid.instance()));
    }

    /** Releases the bid. Returns true if it held the lease, in which case the lease is now free. */
    boolean release(Bid bid, Optional<Reservation> successor) {
        boolean held = holder().filter(current -> isSameHolder(current, bid) || covers(bid, current))
                .isPresent();
        keys = (held ? keys.withLease(null).withReservation(successor.orElse(null)) : keys).withLastReleased(bid);
        return held;
    }

    LeaseResponse probe(Duration ttl, Duration reservation) {
        return currentLease().map(lease -> reject(lease.holder(), ttl)).orElse(new LeaseResponse.Reserved(reservation));
    }

    ConsentMailbox requestConsent(ConsentRequest request) {
        var grant = currentLease()
                .filter(lease -> lease.holder().equals(request.bid()))
                .map(Lease::grant);
        grant.ifPresent(it -> keys = keys.withMailbox(keys.mailbox().withRequest(request, it)));
        return keys.mailbox().read(grant, Optional.ofNullable(keys.lastReleased()));
    }

    ConsentMailbox readMailbox(Optional<ConsentReply> reply) {
        reply.ifPresent(it -> keys = keys.withMailbox(keys.mailbox().withReply(it)));
        return keys.mailbox().read(currentLease().map(Lease::grant), Optional.ofNullable(keys.lastReleased()));
    }

    /** Returns an independent server with the same contents. */
    FakeLease copy() {
        var copy = new FakeLease(clock, bug);
        copy.keys = keys;
        copy.grantCount = grantCount;
        copy.serverId = serverId;
        return copy;
    }

    private LeaseHolder holder(Bid bid, Origin origin) {
        var holderRecord =
                Optional.ofNullable(keys.record()).filter(record -> record.bid().equals(bid));
        return new LeaseHolder(bid, holderRecord, origin);
    }

    Optional<Bid> holder() {
        return currentLease().map(Lease::holder);
    }

    private Optional<Lease> currentLease() {
        return Optional.ofNullable(keys.lease())
                .filter(lease -> lease.expiresAt() == null || clock.nanos() - lease.expiresAt() < 0);
    }

    void deleteAllKeys() {
        keys = Keys.NONE;
    }

    void deleteLeaseKey() {
        keys = keys.withLease(null);
    }

    void deleteReservation() {
        keys = keys.withReservation(null);
    }

    void deleteTermKey() {
        keys = keys.withRecord(null, false).withMailbox(FakeMailbox.EMPTY);
    }

    /** Simulates an administrator who sets the lease key manually. */
    void overwriteWithForeignLease() {
        keys = keys.withLease(new Lease(Bid.parse("by hand"), 0, Duration.ZERO, null, Origin.FOREIGN));
    }

    void removeExpiry() {
        currentLease().ifPresent(lease -> keys = keys.withLease(lease.withExpiry(null)));
    }

    /** Corrupts the stored term, so that it holds a number that PostgreSQL never issued. */
    void corruptTerm(Term corruptedTerm) {
        keys = keys.withRecord(new LeaderRecord(new Bid("nobody", 1), corruptedTerm, "nobody", Instant.EPOCH), true);
    }

    Keys snapshot() {
        return keys;
    }

    void restore(Keys snapshot) {
        keys = snapshot;
    }

    /** Copies the current state to a replica. */
    void replicate() {
        replica = keys;
    }

    /** Promotes the replica, which discards all changes since {@link #replicate}. */
    void failOver() {
        keys = replica;
        changeServerId();
    }

    /** Caps the lease's expiry at the TTL that its holder requested. */
    private void capExpiry(Duration callerTtl) {
        currentLease().ifPresent(lease -> {
            boolean ttlUnknown = lease.origin() == Origin.FOREIGN || bug == PlantedBug.CAPPED_WITHOUT_RECORDED_TTL;
            var ttl = ttlUnknown ? callerTtl : lease.ttl();
            if (remaining(lease).compareTo(ttl) > 0 || bug == PlantedBug.CAPPED_ON_EVERY_REJECTION) {
                var newExpiry = bug == PlantedBug.CAPPED_TO_CALLERS_TTL ? callerTtl : ttl;
                keys = keys.withLease(lease.withExpiry(clock.nanos() + newExpiry.toNanos()));
            }
        });
    }

    private LeaseResponse reject(Bid holder, Duration ttl) {
        capExpiry(ttl);
        return new LeaseResponse.Rejected(
                holder(holder, currentLease().map(Lease::origin).orElse(Origin.GROUP)),
                highestTerm(),
                remaining(),
                currentLease().map(lease -> Long.toString(lease.grant())).orElse(""));
    }

    Duration remaining() {
        return currentLease().map(this::remaining).orElse(Duration.ZERO);
    }

    private Duration remaining(Lease lease) {
        return lease.expiresAt() == null ? Deadline.MAX_DELAY : Duration.ofNanos(lease.expiresAt() - clock.nanos());
    }

    Term highestTerm() {
        var record = keys.record();
        return record == null || (keys.corrupted() && bug != PlantedBug.COPY_WITHOUT_CHECK) ? Term.NONE : record.term();
    }

    private boolean isSameHolder(Bid first, Bid second) {
        return bug == PlantedBug.LEASE_VALUE_NOT_UNIQUE
                ? first.instance().equals(second.instance())
                : first.equals(second);
    }

    @Override
    public String toString() {
        return currentLease()
                        .map(lease -> lease.holder() + " left=" + remaining(lease))
                        .orElse("free") + " highest=" + highestTerm();
    }
}
