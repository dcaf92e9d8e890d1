package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Acknowledgment;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.redis.ConsentContract;
import io.incumbent.election.redis.LeaseContract;
import io.incumbent.election.redis.LeaseUnderTest;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.time.TestTicker;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

class FakeLeaseTest implements LeaseContract, ConsentContract {

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration RESERVATION = Duration.ofSeconds(5);

    private final TestTicker ticker = new TestTicker();
    private final FakeLease lease = new FakeLease(ticker, PlantedBug.NONE);

    @Override
    public ConsentStore consents() {
        return new ConsentStore() {
            @Override
            public RedisReplicas replicas() {
                return new RedisReplicas(OptionalInt.of(0));
            }

            @Override
            public Receipt request(ConsentRequest request, Duration timeout) {
                return new Receipt(
                        lease.requestConsent(request),
                        new Acknowledgment(replicas().expected(), 0, lease.remaining()));
            }

            @Override
            public ConsentMailbox read(Optional<ConsentReply> reply, Duration timeout) {
                return lease.readMailbox(reply);
            }
        };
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
                lease.removeExpiry();
            }

            @Override
            public void writeForeignValue() {
                lease.overwriteWithForeignLease();
            }

            @Override
            public void deleteAllKeys() {
                lease.deleteAllKeys();
            }
        };
    }
}
