package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.LeaseResponse.Granted;
import io.incumbent.election.protocol.LeaseResponse.Rejected;
import io.incumbent.election.redis.LeaseContract;
import io.incumbent.election.redis.LeaseUnderTest;
import io.incumbent.platform.time.TestTicker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FakePostgresLeaseTest implements LeaseContract {

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration RESERVATION = Duration.ofSeconds(5);

    private final TestTicker ticker = new TestTicker();
    private final FakeLeadershipStore terms = new FakeLeadershipStore(ticker, PlantedBug.NONE);
    private final FakePostgresLease lease = new FakePostgresLease(ticker, ticker, terms, PlantedBug.NONE);

    @Test
    void rejectsBidsAndProbesWhileAnotherBidHoldsTheTerm() {
        terms.claim(THEIR_BID, Term.NONE, TTL, Optional.empty(), 0);

        assertThat(List.of(lease.acquire(OUR_BID, NO_LEADER_RECORD, TTL), lease.probe(TTL, RESERVATION)))
                .allSatisfy(response -> assertThat(response).isInstanceOfSatisfying(Rejected.class, rejected -> {
                    assertThat(rejected.holder()).isEqualTo(new LeaseHolder(THEIR_BID, terms.readBack()));
                    assertThat(rejected.remaining()).isEqualTo(TTL);
                }));

        terms.release(THEIR_BID, Optional.empty(), 0);
        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD, TTL)).isInstanceOf(Granted.class);
    }

    @Test
    void termBlocksNeitherRenewalsNorItsOwnBid() {
        terms.claim(THEIR_BID, Term.NONE, TTL.multipliedBy(2), Optional.empty(), 0);

        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD, TTL)).isInstanceOf(Granted.class);
        ticker.advance(TTL);
        assertThat(lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TTL))
                .isInstanceOf(Granted.class);
    }

    @Test
    void rejectionLastsUntilBothLeaseAndTermHaveExpired() {
        lease.acquire(THEIR_BID, NO_LEADER_RECORD, TTL);
        terms.claim(THEIR_BID, Term.NONE, TTL.multipliedBy(2), Optional.empty(), 0);

        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD, TTL))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.remaining()).isEqualTo(TTL.multipliedBy(2)));
    }

    @Override
    public LeaseUnderTest lease() {
        return new LeaseUnderTest() {
            @Override
            public LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record) {
                return lease.acquire(bid, record, TTL);
            }

            @Override
            public LeaseResponse probe() {
                return lease.probe(TTL, RESERVATION);
            }

            @Override
            public void release(Bid bid, Optional<String> successor) {
                lease.release(bid, Reservation.of(successor, ticker.nanos(), RESERVATION));
            }

            @Override
            public void expireReservation() {
                ticker.advance(RESERVATION);
            }

            @Override
            public void rewindClockDuringReservation() {
                ticker.advance(Duration.ofHours(-1));
            }

            @Override
            public Duration ttl() {
                return TTL;
            }

            @Override
            public void expire() {
                ticker.advance(TTL);
            }

            @Override
            public void removeExpiry() {
                lease.row().removeExpiry();
            }

            @Override
            public void writeForeignValue() {
                lease.row().overwriteWithForeignLease();
            }

            @Override
            public void deleteAllKeys() {
                lease.row().deleteAllKeys();
            }
        };
    }
}
