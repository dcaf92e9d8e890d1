package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.platform.database.sql.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * A group's row in the {@code leadership_lease} table together with its current term, as returned by one statement.
 *
 * @param grantedTerm the highest stored term if the statement granted the lease, or empty if it did not
 * @param storedTerm the highest term that a lease holder has stored
 * @param heldLease the holder of the lease, if any
 * @param heldTerm the holder of the term in the {@code leadership} table, if any
 * @param releasedBid the bid that was last released
 * @param successor the instance for which the lease is reserved, or empty for an open election
 * @param reservedFor the time until the reservation ends
 */
record LeaseRow(
        Optional<Term> grantedTerm,
        Term storedTerm,
        Optional<Grant> heldLease,
        Optional<Grant> heldTerm,
        String releasedBid,
        Optional<String> successor,
        Duration reservedFor) {

    /**
     * A lease or a term that is currently held.
     *
     * @param expiry the expiry as text, which changes with every renewal
     */
    record Grant(LeaseHolder holder, Duration remaining, String expiry) {

        boolean isHeldBy(Bid bid) {
            return holder.bid().equals(bid);
        }
    }

    static LeaseRow of(ResultSet row) throws SQLException {
        // Incumbent always stores a valid TTL, so a lease without one was written by another program.
        var leaseOrigin = row.getBoolean("has_valid_ttl") ? Origin.GROUP : Origin.FOREIGN;
        return new LeaseRow(
                Optional.ofNullable(row.getObject("granted_term", Long.class)).map(Term::new),
                new Term(row.getLong("term")),
                readGrant(row, /* prefix= */ "", row.getBoolean("has_record"), leaseOrigin),
                readGrant(row, "leader_", /* hasRecord= */ true, Origin.GROUP),
                row.getString("released_bid"),
                Sql.optionalString(row, "successor"),
                Duration.ofMillis(row.getLong("reserved_millis")));
    }

    private static Optional<Grant> readGrant(ResultSet row, String prefix, boolean hasRecord, Origin origin)
            throws SQLException {
        var text = row.getString(prefix + "bid");
        if (text == null) {
            return Optional.empty();
        }
        var bid = Bid.parse(text);
        var record = hasRecord
                ? Optional.of(new LeaderRecord(
                        bid,
                        new Term(row.getLong(prefix + "term")),
                        row.getString(prefix + "hostname"),
                        Sql.optionalInstant(row, prefix + "elected_at").orElseThrow()))
                : Optional.<LeaderRecord>empty();
        return Optional.of(new Grant(
                new LeaseHolder(bid, record, origin),
                Duration.ofMillis(row.getLong(prefix + "left_millis")),
                row.getString(prefix + "expiry")));
    }

    /** Returns the response to a bid, or to a renewal of its lease. */
    LeaseResponse responseTo(Bid bid, boolean isRenewal) {
        if (grantedTerm.isPresent()) {
            return new LeaseResponse.Granted(grantedTerm.get());
        }
        // Another bid's term blocks a new bid, but not a renewal.
        var blockingTerm = heldTerm.filter(grant -> !isRenewal && !grant.isHeldBy(bid));
        // A rejection names only one holder. It names this bid's own lease only if no other bid is in the way.
        var otherLease = heldLease.filter(grant -> !grant.isHeldBy(bid));
        var named = otherLease.or(() -> blockingTerm).or(() -> heldLease);
        if (named.isPresent()) {
            return rejection(named.get(), blockingTerm);
        }
        boolean isReservedForOther = successor.isPresent() && !successor.get().equals(bid.instance());
        if (isReservedForOther && !isRenewal && !isReleased(bid)) {
            return new LeaseResponse.Reserved(reservedFor);
        }
        // No holder is in the way, so the rejection names this bid. Either the bid was released, a higher term is
        // stored, or the lease became free while the statement was running.
        return new LeaseResponse.Rejected(new LeaseHolder(bid, Optional.empty()), storedTerm, Duration.ZERO, "");
    }

    /** Returns the response to a probe, or empty if neither the lease nor the term is held. */
    Optional<LeaseResponse> responseToProbe() {
        return heldLease.or(() -> heldTerm).map(grant -> rejection(grant, heldTerm));
    }

    /**
     * Builds a rejection whose remaining time also covers the term. The lease and the term of a crashed leader expire
     * at slightly different times, and a bid between the two would be rejected again.
     */
    private LeaseResponse rejection(Grant grant, Optional<Grant> blockingTerm) {
        var holder = grant.holder();
        var remaining = ComparableUtils.max(
                grant.remaining(), blockingTerm.orElse(grant).remaining());
        var highestTerm = holder.term().isGreaterThan(storedTerm) ? holder.term() : storedTerm;
        return new LeaseResponse.Rejected(holder, highestTerm, remaining, holder.bid() + " " + grant.expiry());
    }

    private boolean isReleased(Bid bid) {
        return releasedBid.equals(bid.toString())
                || releasedBid.equals(Bid.allOf(bid.instance()).toString());
    }
}
