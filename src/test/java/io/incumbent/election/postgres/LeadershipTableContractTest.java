package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;

/** Runs {@link LeadershipStoreContract} against a real PostgreSQL server. */
@NeedsServers
class LeadershipTableContractTest implements LeadershipStoreContract, PromotionContract {

    private static LeadershipStoreFixture database;

    @BeforeAll
    static void start() {
        database = LeadershipStoreFixture.create();
    }

    @Override
    public LeadershipStoreUnderTest store() {
        database.clear();
        var shuttingDown = new HashSet<String>();
        return new LeadershipStoreUnderTest() {
            @Override
            public TermResponse claim(Bid bid, Term highestTerm, Continuity continuity) {
                return database.instance(bid.instance()).claim(bid.number(), highestTerm, continuity);
            }

            @Override
            public TermResponse renew(Bid bid, Term term, Continuity continuity) {
                return database.instance(bid.instance()).renew(bid.number(), term, Optional.empty(), continuity);
            }

            // Moves the row to an earlier timeline instead. PromotedReplicaTest promotes a real server.
            @Override
            public void promote() {
                database.execute(
                        "UPDATE leadership SET timeline = timeline - 1, promotion_timeline = promotion_timeline - 1");
            }

            @Override
            public void release(Bid bid, Optional<String> successor) {
                database.instance(bid.instance()).release(bid.number(), EndReason.STEPPED_DOWN, successor);
            }

            @Override
            public void releaseCrashed(String instance) {
                database.instance("another").releaseCrashed(instance);
            }

            @Override
            public ReadResponse read(String instance) {
                var standby = database.instance(instance);
                if (shuttingDown.contains(instance)) {
                    standby.markShuttingDown();
                } else {
                    standby.writeHeartbeat();
                }
                return standby.read();
            }

            @Override
            public void markShuttingDown(String instance) {
                shuttingDown.add(instance);
                var process = database.instance(instance);
                process.markShuttingDown();
                process.writeHeartbeat();
            }

            @Override
            public Standbys standbys(String leader, Term term) {
                var instance = database.instance(leader);
                instance.markShuttingDown();
                return instance.announceStepDown(term);
            }

            @Override
            public void setPaused(boolean paused) {
                database.execute("UPDATE leadership SET paused_by = " + (paused ? "1" : "NULL"));
            }

            @Override
            public void setCordoned(String instance, boolean cordoned) {
                database.instance(instance).writeHeartbeat();
                database.execute("UPDATE instance_metadata SET candidacy = '%s' WHERE instance = '%s'"
                        .formatted(cordoned ? "cordoned" : "standing", instance));
            }

            @Override
            public VerifyResponse readBack() {
                return database.instance("anybody").readBack();
            }

            @Override
            public Duration ttl() {
                return LeadershipStoreFixture.TTL;
            }

            // Simulates elapsed time by moving the stored timestamps back. elected_at is not changed, because
            // tests compare it as part of the leader record.
            @Override
            public void advanceTime(Duration duration) {
                var interval = "interval '%d ms'".formatted(duration.toMillis());
                database.execute("UPDATE leadership SET renewed_at = renewed_at - " + interval
                        + ", expires_at = expires_at - " + interval
                        + ", released_at = released_at - " + interval
                        + ", promotion_seen_at = promotion_seen_at - " + interval);
            }
        };
    }
}
