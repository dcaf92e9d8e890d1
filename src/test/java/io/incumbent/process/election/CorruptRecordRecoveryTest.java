package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Verifies that the election recovers automatically from corrupt or manually edited data in Redis and PostgreSQL. */
@NeedsProcesses
@Extended
class CorruptRecordRecoveryTest {

    /** Recovery is guaranteed within two TTLs plus one second, but a busy machine may take longer. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static String database;
    private static InstanceCluster cluster;
    private static RedisKeys keys;

    /** A separate group for the tests in which leadership must not be interrupted. */
    private static InstanceCluster stableCluster;

    @BeforeAll
    static void startStores() throws IOException {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
        database = postgres.newDatabase();
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS, InstanceCluster.storeEnvironment(postgres, database, redis)));
        keys = RedisKeys.of(cluster.group());
        stableCluster = InstanceCluster.stable(redis, InstanceCluster.FREQUENT_RENEWALS);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        stableCluster.close();
        redis.close();
    }

    @Test
    void takesOverNonExpiringLeaseOfCrashedLeader() throws IOException {
        var leader = cluster.scaleAndAwaitLeader(2);
        var standby = cluster.others(leader).getFirst();
        cluster.kill(leader);
        redis.withClient(client -> client.persist(keys.lease()));

        await("the standby becomes the leader", () -> cluster.isLeader(standby));
    }

    @Test
    void takesOverTermWithFarFutureExpiry() throws IOException {
        var leader = cluster.scaleAndAwaitLeader(2);
        var standby = cluster.others(leader).getFirst();
        double splitBrains = cluster.metric(standby, "incumbent_split_brains_total", "");
        cluster.kill(leader);
        PostgresServer.execute(database, "UPDATE leadership SET expires_at = clock_timestamp() + interval '1 h'");

        await("the standby becomes the leader", () -> cluster.isLeader(standby));

        assertThat(cluster.metric(standby, "incumbent_split_brains_total", "")).isEqualTo(splitBrains);
    }

    @Test
    void leaderRecoversFromManuallyOverwrittenLease() throws IOException {
        var leader = cluster.scaleAndAwaitLeader(2);
        redis.withClient(client -> client.set(keys.lease(), "by hand"));

        await(
                "there is a leader again",
                () -> redis.withClient(client -> String.valueOf(client.get(keys.lease())))
                                .contains("/")
                        && cluster.leaders().size() == 1);

        assertThat(leader.isAlive()).isTrue();
        assertThat(cluster.logs()).contains("value=\"by hand\"");
    }

    @Test
    void repairsInvalidCachedTerm() throws IOException {
        var leader = stableCluster.scaleAndAwaitLeader(1);
        long term = stableCluster.leaderTerm(leader);
        var termKey = RedisKeys.of(stableCluster.group()).term();

        for (var invalidTerm : new String[] {"9223372036854775807", "99999999999999999999", "seven"}) {
            redis.withClient(client -> client.hset(termKey, "term", invalidTerm));
            await(
                    "the next renewal overwrites it",
                    () -> redis.withClient(client -> client.hget(termKey, "term"))
                            .equals(Long.toString(term)));
        }

        assertThat(stableCluster.leaderTerm(leader)).isEqualTo(term);
    }

    @Test
    void instanceWithWrongDatabaseStaysStandby() throws IOException {
        var leader = stableCluster.scaleAndAwaitLeader(1);
        long term = stableCluster.leaderTerm(leader);
        var leaderId = stableCluster.awaitView(leader).instance();
        var misconfiguredInstance = stableCluster.start(Map.of("INCUMBENT_DATABASE_URL", postgres.newDatabase()));

        misconfiguredInstance.awaitLog("otherInstance=" + leaderId);

        assertThat(stableCluster.log(misconfiguredInstance)).contains("value=" + stableCluster.group());
        assertThat(stableCluster.awaitView(misconfiguredInstance).isLeader()).isFalse();
        assertThat(stableCluster.leaderTerm(leader)).isEqualTo(term);
        stableCluster.kill(misconfiguredInstance);
    }

    private static void await(String alias, BooleanSupplier condition) {
        Awaitility.await(alias).atMost(TIMEOUT).pollInSameThread().until(condition::getAsBoolean);
    }
}
