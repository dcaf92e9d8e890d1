package io.incumbent.election.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse.Granted;
import io.incumbent.election.protocol.LeaseResponse.Rejected;
import io.incumbent.election.protocol.LeaseResponse.Reserved;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** The contract that both the Redis lease and the simulation's fake must satisfy. */
public interface LeaseContract {

    Bid OUR_BID = new Bid("ours-00000001", 1);
    Bid OUR_NEXT_BID = new Bid("ours-00000001", 2);
    Bid THEIR_BID = new Bid("theirs-00000002", 1);
    Optional<LeaderRecord> NO_LEADER_RECORD = Optional.empty();

    /** Returns a lease that has never been held. */
    LeaseUnderTest lease();

    static Optional<LeaderRecord> record(Bid bid, long term) {
        return Optional.of(new LeaderRecord(bid, new Term(term), bid.instance(), Instant.ofEpochSecond(1_000 + term)));
    }

    @Test
    default void grantsFreeLeaseWithNoKnownTerm() {
        assertThat(lease().acquire(OUR_BID, NO_LEADER_RECORD)).isEqualTo(new Granted(Term.NONE));
    }

    @Test
    default void rejectsOtherBidsWithHolderAndRemainingTime() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);

        var rejected = acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD);

        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(OUR_BID, Optional.empty()));
        assertThat(rejected.remaining()).isPositive().isLessThanOrEqualTo(lease.ttl());
    }

    @Test
    default void rejectionIncludesLeaderRecordStoredByHolder() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7))).isEqualTo(new Granted(new Term(7)));

        var rejected = acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD);

        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(OUR_BID, record(OUR_BID, 7)));
        assertThat(rejected.highestTerm()).isEqualTo(new Term(7));
    }

    @Test
    default void newHolderDoesNotInheritPreviousLeaderRecord() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));
        lease.expire();
        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isEqualTo(new Granted(new Term(7)));

        var rejected = acquireExpectingRejection(lease, OUR_BID, record(OUR_BID, 7));

        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(THEIR_BID, Optional.empty()));
        assertThat(rejected.highestTerm()).isEqualTo(new Term(7));
    }

    @Test
    default void probeReportsHolderWithoutAcquiringLease() {
        var lease = lease();

        assertThat(lease.probe())
                .isInstanceOfSatisfying(
                        Reserved.class, free -> assertThat(free.remaining()).isPositive());
        lease.acquire(OUR_BID, record(OUR_BID, 7));

        assertThat(lease.probe()).isInstanceOfSatisfying(Rejected.class, held -> {
            assertThat(held.holder()).isEqualTo(new LeaseHolder(OUR_BID, record(OUR_BID, 7)));
            assertThat(held.remaining()).isPositive().isLessThanOrEqualTo(lease.ttl());
        });
    }

    @Test
    default void grantsRepeatedBid() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);

        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD)).isInstanceOf(Granted.class);
    }

    @Test
    default void rejectsNewBidFromCurrentHolder() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);

        assertThat(lease.acquire(OUR_NEXT_BID, NO_LEADER_RECORD)).isInstanceOf(Rejected.class);
    }

    @Test
    default void expiresWithoutRenewal() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);

        lease.expire();

        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isInstanceOf(Granted.class);
    }

    @Test
    default void releaseFreesLeaseAndKeepsHighestTerm() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));

        lease.release(OUR_BID);

        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isEqualTo(new Granted(new Term(7)));
    }

    @Test
    default void releasingLostLeaseDoesNotAffectNewHolder() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        lease.expire();
        lease.acquire(THEIR_BID, NO_LEADER_RECORD);

        lease.release(OUR_BID);

        assertThat(lease.acquire(OUR_NEXT_BID, NO_LEADER_RECORD)).isInstanceOf(Rejected.class);
    }

    @Test
    default void rejectsRenewalThatArrivesAfterItsRelease() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));
        lease.release(OUR_BID);

        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7))).isInstanceOf(Rejected.class);

        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isInstanceOf(Granted.class);
    }

    @Test
    default void rejectsBidThatArrivesAfterItsRelease() {
        var lease = lease();
        lease.release(OUR_BID);

        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD)).isInstanceOf(Rejected.class);
    }

    @Test
    default void releasesAllBidsOfInstance() {
        var lease = lease();
        lease.acquire(OUR_NEXT_BID, record(OUR_NEXT_BID, 7));

        lease.release(Bid.allOf(OUR_BID.instance()));

        assertThat(lease.holder()).isEmpty();
        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD)).isInstanceOf(Rejected.class);
        assertThat(lease.acquire(OUR_NEXT_BID, record(OUR_NEXT_BID, 7))).isInstanceOf(Rejected.class);
        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isInstanceOf(Granted.class);
        lease.release(Bid.allOf(OUR_BID.instance()));
        assertThat(lease.holder()).isPresent();
    }

    @Test
    default void rejectsOldTermEvenIfLeaseIsFree() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));
        lease.expire();
        lease.acquire(THEIR_BID, record(THEIR_BID, 8));
        lease.expire();

        assertThat(acquireExpectingRejection(lease, OUR_BID, record(OUR_BID, 7)).highestTerm())
                .isEqualTo(new Term(8));
    }

    @Test
    default void reacquiresExpiredOrLostLeaseWithSameTerm() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));

        lease.expire();
        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7))).isEqualTo(new Granted(new Term(7)));
        lease.deleteAllKeys();
        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7))).isEqualTo(new Granted(new Term(7)));

        assertThat(acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD).holder())
                .isEqualTo(new LeaseHolder(OUR_BID, record(OUR_BID, 7)));
    }

    @Test
    default void renewalLastsFullTtl() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));
        lease.acquire(OUR_BID, record(OUR_BID, 7));

        var remaining =
                acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD).remaining();

        assertThat(remaining).isGreaterThan(lease.ttl().dividedBy(2));
    }

    @Test
    default void rejectedBidRestoresMissingExpiry() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));
        lease.removeExpiry();

        var rejected = acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD);

        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(OUR_BID, record(OUR_BID, 7)));
        assertThat(rejected.remaining()).isBetween(lease.ttl().dividedBy(2), lease.ttl());
        assertThat(acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD).remaining())
                .isLessThanOrEqualTo(rejected.remaining());
        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7)))
                .as("renewal by the holder")
                .isInstanceOf(Granted.class);
    }

    @Test
    default void renewalChangesRawLeaseValue() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        var first =
                acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD).rawValue();
        assertThat(acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD).rawValue())
                .isEqualTo(first);

        lease.acquire(OUR_BID, NO_LEADER_RECORD);

        assertThat(acquireExpectingRejection(lease, THEIR_BID, NO_LEADER_RECORD).rawValue())
                .isNotEqualTo(first);
    }

    @Test
    default void setsExpiryOnUnrecognizedLeaseValue() {
        var lease = lease();
        lease.writeForeignValue();

        var rejected = acquireExpectingRejection(lease, OUR_BID, NO_LEADER_RECORD);

        assertThat(rejected.holder().origin()).isEqualTo(LeaseHolder.Origin.FOREIGN);
        assertThat(rejected.remaining()).isBetween(lease.ttl().dividedBy(2), lease.ttl());
    }

    @Test
    default void grantsReservedLeaseOnlyToSuccessor() {
        var lease = lease();
        lease.acquire(OUR_BID, record(OUR_BID, 7));
        lease.release(OUR_BID, Optional.of(THEIR_BID.instance()));

        assertThat(lease.acquire(OUR_NEXT_BID, NO_LEADER_RECORD))
                .isInstanceOfSatisfying(
                        Reserved.class,
                        reserved -> assertThat(reserved.remaining())
                                .isPositive()
                                .isLessThanOrEqualTo(Duration.ofSeconds(5)));
        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7)))
                .as("renewal of the released bid")
                .isInstanceOf(Rejected.class);
        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isEqualTo(new Granted(new Term(7)));
    }

    @Test
    default void reservedLeaseHasNoHolder() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        lease.release(OUR_BID, Optional.of(THEIR_BID.instance()));
        assertThat(lease.holder()).isEmpty();
        lease.expireReservation();
        lease.acquire(OUR_NEXT_BID, NO_LEADER_RECORD);

        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isInstanceOf(Rejected.class);
    }

    @Test
    default void reservationEndsOnExpiryOrNextRelease() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        lease.release(OUR_BID, Optional.of("nobody"));
        lease.expireReservation();
        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isInstanceOf(Granted.class);

        lease.release(THEIR_BID, Optional.of(OUR_BID.instance()));
        lease.acquire(OUR_NEXT_BID, NO_LEADER_RECORD);
        lease.release(OUR_NEXT_BID);

        assertThat(lease.acquire(new Bid(THEIR_BID.instance(), 2), NO_LEADER_RECORD))
                .isInstanceOf(Granted.class);
    }

    @Test
    default void ignoresReservationExtendedByClockJump() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        lease.release(OUR_BID, Optional.of("nobody"));

        lease.rewindClockDuringReservation();

        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD)).isInstanceOf(Granted.class);
    }

    @Test
    default void reservationDoesNotBlockTermHolder() {
        var lease = lease();
        lease.acquire(OUR_BID, NO_LEADER_RECORD);
        lease.release(OUR_BID, Optional.of("nobody"));

        assertThat(lease.acquire(THEIR_BID, record(THEIR_BID, 7))).isEqualTo(new Granted(new Term(7)));
    }

    @Test
    default void freeLeaseHasNoHolder() {
        assertThat(lease().holder()).isEmpty();
    }

    private static Rejected acquireExpectingRejection(LeaseUnderTest lease, Bid bid, Optional<LeaderRecord> record) {
        return assertThat(lease.acquire(bid, record))
                .asInstanceOf(InstanceOfAssertFactories.type(Rejected.class))
                .actual();
    }
}
