package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.PostgresStandby;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Promotes a real replica, with a connection URL that lists both servers. */
@Extended
@NeedsProcesses
class PromotionTest {
    private static final String TTL = "INCUMBENT_ELECTION_TTL";

    private final PostgresServer primary = PostgresServer.start();
    private final RedisServer redis = RedisServer.start();
    private final String database = InstanceCluster.migratedDatabase(primary);
    private final PostgresStandby replica = primary.standby();

    @AfterEach
    void stopStores() {
        redis.close();
        primary.close();
    }

    @Test
    void leaderResumesItsExpiredTermWhileRedisVouches() throws IOException {
        try (var cluster = cluster(InstanceCluster.FAST_TIMINGS)) {
            var leader = cluster.start();
            cluster.awaitLeadership(leader);
            awaitOnReplica("SELECT redis_witness IS NOT NULL FROM leadership");
            primary.crash();
            await().atMost(InstanceCluster.START_TIMEOUT).until(() -> !cluster.isLeader(leader));
            var term = LeadershipStoreFixture.rows(replica.url(database), "SELECT term FROM leadership");

            replica.promote();

            cluster.awaitLeadership(leader);
            cluster.awaitRows("SELECT term, timeline FROM leadership", term.getFirst() + " 2");
        }
    }

    /** The test ends the wait itself, so that it cannot miss it. */
    @Test
    void everyInstanceExplainsTheWaitIfRedisHasRestarted() throws IOException {
        try (var cluster = cluster(InstanceCluster.FREQUENT_RENEWALS)) {
            long next = runJob(cluster) + 1_000_000;
            loseBothPrimaries();
            var instances = List.of(cluster.start(Map.of(TTL, "10m")), cluster.start(Map.of(TTL, "10m")));

            for (var instance : instances) {
                await().atMost(InstanceCluster.START_TIMEOUT)
                        .untilAsserted(() -> assertThat(cluster.client()
                                        .getJson(instance.httpPort(), "/status")
                                        .map(Object::toString))
                                .hasValueSatisfying(status -> assertThat(status)
                                        .contains("no_leader", "waiting after a PostgreSQL promotion", "one TTL")));
            }
            assertThat(cluster.execute(Map.of(), 0, "groups", "--json"))
                    .contains("waiting after a PostgreSQL promotion");
            assertThat(cluster.logs()).contains("waiting before the next term");
            onReplica("UPDATE leadership SET promotion_seen_at = now() - promotion_wait");

            assertThat(cluster.leaderTerm(cluster.awaitLeader())).isEqualTo(next);
            cluster.awaitRows("SELECT cause FROM leadership_gap WHERE ended_by = " + next, "promotion");
        }
    }

    @Test
    void jobRunsOnceAfterAWaitThatExceedsItsStartDeadline() throws IOException {
        try (var cluster = cluster(InstanceCluster.FREQUENT_RENEWALS)) {
            long next = runJob(cluster) + 1_000_000;
            loseBothPrimaries();
            onReplica("DELETE FROM leadership_history"); // The first run would be within the window.

            var invocations = List.of(invoke(cluster), invoke(cluster));

            assertThat(invocations)
                    .as(cluster::logs)
                    .map(InstanceProcess::awaitExit)
                    .containsExactlyInAnyOrder(0, 75);
            assertThat(cluster.logs()).containsOnlyOnce("ran in term " + next);
        }
    }

    private InstanceCluster cluster(Map<String, String> timings) throws IOException {
        var both = database.replaceFirst("//([^/:]+):(\\d+)/", "//$1:$2,$1:" + replica.port() + "/");
        var stores = InstanceCluster.storeEnvironment(primary, both + "?targetServerType=primary", redis);
        return InstanceCluster.of(InstanceCluster.withOverrides(timings, stores));
    }

    private static InstanceProcess invoke(InstanceCluster cluster) throws IOException {
        return cluster.run(
                Map.of(),
                "run",
                "--once",
                "--window",
                "1h",
                "--start-deadline",
                "20s",
                "--",
                "sh",
                "-c",
                "echo ran in term $INCUMBENT_TERM");
    }

    /** Leaves a released term behind, and returns it. */
    private long runJob(InstanceCluster cluster) throws IOException {
        cluster.execute(Map.of(), 0, "run", "--once", "--window=30s", "--", "true");
        awaitOnReplica("SELECT released_at IS NOT NULL FROM leadership");
        return Long.parseLong(cluster.rows("SELECT term FROM leadership").getFirst());
    }

    private void loseBothPrimaries() {
        primary.crash();
        redis.restart();
        replica.promote();
    }

    private void onReplica(String statement) {
        PostgresServer.execute(replica.url(database), statement);
    }

    private void awaitOnReplica(String condition) {
        await().atMost(InstanceCluster.START_TIMEOUT)
                .until(() -> LeadershipStoreFixture.rows(replica.url(database), condition), List.of("t")::equals);
    }
}
