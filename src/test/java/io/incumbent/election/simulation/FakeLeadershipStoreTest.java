package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.postgres.LeadershipStoreContract;
import io.incumbent.election.postgres.LeadershipStoreUnderTest;
import io.incumbent.election.postgres.PromotionContract;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.platform.time.TestTicker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

class FakeLeadershipStoreTest implements LeadershipStoreContract, PromotionContract {

    private static final Duration TTL = Duration.ofSeconds(10);

    @Override
    public LeadershipStoreUnderTest store() {
        var ticker = new TestTicker();
        var store = new FakeLeadershipStore(ticker, PlantedBug.NONE);
        return new LeadershipStoreUnderTest() {
            @Override
            public TermResponse claim(Bid bid, Term highest, Continuity continuity) {
                store.confirmStandby(bid.instance(), true, TTL);
                return store.claim(bid, highest, TTL, Optional.of(continuity), ticker.nanos());
            }

            @Override
            public TermResponse renew(Bid bid, Term term, Continuity continuity) {
                return store.renew(bid, term, TTL, Optional.of(continuity), ticker.nanos());
            }

            @Override
            public void promote() {
                store.timeline().promote();
            }

            @Override
            public void release(Bid bid, Optional<String> successor) {
                var reservation = Reservation.of(successor, ticker.nanos(), Duration.ofSeconds(2));
                store.release(bid, reservation, ticker.nanos());
            }

            @Override
            public void releaseCrashed(String instance) {
                store.releaseCrashed(List.of(instance), ticker.nanos());
            }

            @Override
            public ReadResponse read(String instance) {
                return store.read(instance, true, TTL, ticker.nanos());
            }

            @Override
            public void markShuttingDown(String instance) {
                store.heartbeat(instance, new Ineligibility.ShuttingDown().candidacy());
            }

            @Override
            public Standbys standbys(String leader, Term term) {
                store.heartbeat(leader, new Ineligibility.SteppingDown().candidacy());
                return store.standbys(leader, term);
            }

            @Override
            public void setPaused(boolean paused) {
                store.setPaused(paused, ticker.nanos());
            }

            @Override
            public void setCordoned(String instance, boolean cordoned) {
                store.setCordoned(instance, cordoned);
            }

            @Override
            public VerifyResponse readBack() {
                return store.verify();
            }

            @Override
            public Duration ttl() {
                return TTL;
            }

            @Override
            public void advanceTime(Duration time) {
                ticker.advance(time);
            }
        };
    }
}
