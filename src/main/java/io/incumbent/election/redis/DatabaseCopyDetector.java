package io.incumbent.election.redis;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * Detects a lease holder that uses a copy of this database, such as a staging environment restored from production.
 *
 * <p>A leader renews its lease only while PostgreSQL renews its term or while it asks for consent. After each rejected
 * bid, a standby reads the term. If one holder keeps renewing the lease although every such read finds no leader, and
 * nobody asks for consent, the holder's term must be in another database.
 */
final class DatabaseCopyDetector {

    private final Timing timing;
    private Optional<WatchedHolder> watched = Optional.empty();

    /**
     * The leader that held the lease at the latest rejected bid.
     *
     * @param expiresAt when the lease that was first seen has certainly expired, unless it was renewed
     * @param renewals how many renewals have been seen. Every renewal changes the value of the lease.
     */
    private record WatchedHolder(Bid bid, Deadline expiresAt, String leaseValue, int renewals) {

        WatchedHolder withLeaseValue(String value) {
            return value.equals(leaseValue) ? this : new WatchedHolder(bid, expiresAt, value, renewals + 1);
        }

        /** Requires two renewals: a leader of this database may renew once as it tries to resume an expired term. */
        boolean keepsRenewing(long now) {
            return renewals > 1 && expiresAt.hasPassed(now);
        }
    }

    DatabaseCopyDetector(Timing timing) {
        this.timing = timing;
    }

    /** Returns the bid that holds the lease if this event shows that it uses a copy of the database. */
    Optional<Bid> observe(Event event, long now) {
        switch (event) {
            case Event.LeaseResponded(var _, var _, LeaseResponse.Rejected rejected) -> watched = watch(rejected, now);
            case Event.LeaseResponded(var _, var _, LeaseResponse.Reserved _) -> watched = Optional.empty();
            case Event.RequestRead(var mailbox)
            when mailbox.flatMap(ConsentMailbox::request).isPresent() -> watched = Optional.empty();
            case Event.TermRead(var _, var response) -> {
                if (response != ReadResponse.FREE) {
                    watched = Optional.empty();
                }
                return watched.filter(holder -> holder.keepsRenewing(now)).map(WatchedHolder::bid);
            }
            default -> {}
        }
        return Optional.empty();
    }

    private Optional<WatchedHolder> watch(LeaseResponse.Rejected rejected, long now) {
        var holder = rejected.holder();
        if (holder.record().isEmpty()) {
            return Optional.empty(); // A holder without a leader record is a candidate, which has no term yet.
        }
        if (watched.isPresent() && watched.get().bid().equals(holder.bid())) {
            return Optional.of(watched.get().withLeaseValue(rejected.rawValue()));
        }
        var margin = timing.callTimeout().multipliedBy(2); // For store calls that are still in progress.
        var expiresAt = Deadline.after(rejected.remaining().plus(margin), now);
        return Optional.of(new WatchedHolder(holder.bid(), expiresAt, rejected.rawValue(), /* renewals= */ 0));
    }
}
