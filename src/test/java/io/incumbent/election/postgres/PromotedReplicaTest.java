package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.Identities;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The parts of the promotion rule that depend on a real server. {@link PromotionContract} has the others. */
@NeedsServers
@Extended
class PromotedReplicaTest {
    private static final Term FIRST = new Term(1);

    @Test
    void promotionShowsImmediatelyAndNeedsNoGrant() {
        try (var primary = PostgresServer.start()) {
            var database = LeadershipStoreFixture.on(primary);
            var user = userOf(database);
            database.instance("a").claimOrFail(1);
            var replica = primary.standby();
            var promoted = LeadershipStoreFixture.at(replica.url(database.url) + user);
            await().until(() -> promoted.rows("SELECT timeline FROM leadership").contains("1"));

            replica.promote();

            assertThat(promoted.instance("a").renew(1, FIRST))
                    .isEqualTo(new TermResponse.Inherited(2, Optional.empty(), Duration.ZERO));
        }
    }

    @Test
    void serverThatHidesItsTimelineNeitherWaitsNorSkips() {
        var database = inheritedFrom(2);
        var restricted = LeadershipStoreFixture.at(database.url + userOf(database));
        database.execute("REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC");

        assertThat(restricted.instance("a").renew(1, FIRST)).isInstanceOf(TermResponse.Granted.class);
        restricted.instance("a").release(1, EndReason.SHUTDOWN);
        assertThat(restricted.instance("b").claimOrFail(1).term()).isEqualTo(new Term(2));
    }

    @Test
    void leaseInPostgresqlNeitherWaitsNorSkips() throws SQLException {
        var database = inheritedFrom(2);
        database.advanceTime("1 minute");
        var instance = database.instance("b");
        var table = new LeadershipTable(
                instance.identity,
                instance.instanceTable,
                instance.leadershipTable.work(),
                instance.leadershipTable.timing(),
                LeaseStoreType.POSTGRESQL,
                Duration.ofSeconds(20));

        try (var connection = PostgresServer.connect(database.url)) {
            table.claim(connection, instance.bid(1), Term.NONE, Continuity.NONE);
        }

        assertThat(database.rows("SELECT term, timeline FROM leadership")).containsExactly("2 null");
    }

    /** A dump that is restored into a new cluster has a higher timeline than the server. */
    @Test
    void rowFromHigherTimelineSkipsOneMillion() {
        var database = inheritedFrom(7);
        database.instance("b").read();
        database.advanceTime("1 minute");

        assertThat(database.instance("b").claimOrFail(1).term()).isEqualTo(new Term(1_000_001));
    }

    @Test
    void historyNamesPromotionAsCauseOfGap() {
        var database = inheritedFrom(2);
        database.instance("b").writeHeartbeat();
        database.instance("b").read();
        database.advanceTime("1 minute");

        database.instance("b").claimOrFail(1);

        assertThat(database.rows("SELECT cause FROM leadership_gap")).containsExactly("promotion");
    }

    @Test
    void waitCoversLongestTtlOfInstancesThatMayHaveLed() {
        var database = inheritedFrom(2);
        withTtl(database, "long-gone", Duration.ofMinutes(30)).writeHeartbeat();
        database.execute("UPDATE instance_metadata SET last_heartbeat_at = now() - interval '1 day'");
        withTtl(database, "slow", Duration.ofMinutes(10)).writeHeartbeat();

        database.instance("b").read();
        assertThat(database.rows("SELECT promotion_wait FROM leadership")).containsExactly("00:10:00");

        withTtl(database, "slower", Duration.ofMinutes(20)).read();
        assertThat(database.rows("SELECT promotion_wait FROM leadership")).containsExactly("00:20:00");
    }

    private static LeadershipStoreFixture inheritedFrom(int timeline) {
        var database = LeadershipStoreFixture.create();
        database.instance("a").claimOrFail(1);
        database.execute("UPDATE leadership SET timeline = " + timeline);
        return database;
    }

    /** Returns the URL parameters for a new user that has only table privileges. */
    private static String userOf(LeadershipStoreFixture database) {
        var name = "r" + UUID.randomUUID().toString().replace("-", "");
        database.execute("CREATE ROLE " + name + " LOGIN", "GRANT ALL ON ALL TABLES IN SCHEMA public TO " + name);
        return "?options=-c%20role=" + name;
    }

    private static Instance withTtl(LeadershipStoreFixture database, String id, Duration ttl) {
        var identity = Identities.registered(LeadershipStoreFixture.GROUP, id, "host", "1");
        return new Instance(database.url, identity, ttl, Duration.ofSeconds(30));
    }
}
