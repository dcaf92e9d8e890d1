package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.EndReason;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NeedsServers
class InstanceTableTest {

    private static final String SELECT_NONCES = "SELECT instance, nonce FROM instance_metadata ORDER BY nonce";
    private static final String SELECT_CANDIDACY = "SELECT instance, candidacy FROM instance_metadata";

    private static LeadershipStoreFixture store;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clearStore() {
        store.clear();
    }

    /** Creates an instance. Instances with the same seed generate the same IDs. */
    private static Instance newInstance(String nonce, long seed) {
        var identity =
                new InstanceIdentity(LeadershipStoreFixture.GROUP, "web", "host", "1.2.3", nonce, new Random(seed));
        return new Instance(store.url, identity, LeadershipStoreFixture.TTL, Duration.ofSeconds(30));
    }

    private static String nonceRow(String instance, String nonce) {
        return instance + " " + InstanceTable.FREQUENT_HEARTBEATS_PREFIX + nonce;
    }

    private static String databaseId() {
        return store.rows("SELECT id FROM database_identity").getFirst();
    }

    @Test
    void rejectsSecondRegistrationOfSameId() {
        var first = newInstance("a", 1);
        var second = newInstance("b", 1);
        var id = first.identity.instance();

        assertThat(first.register()).hasValue(databaseId());
        assertThat(second.register()).isEmpty();

        second.identity.regenerateId();
        assertThat(second.register()).hasValue(databaseId());
        assertThat(store.rows(SELECT_NONCES))
                .containsExactly(nonceRow(id, "a"), nonceRow(second.identity.instance(), "b"));
    }

    @Test
    void rejectsSlowerOfTwoConcurrentRegistrations() throws Exception {
        var slower = newInstance("b", 1);
        var id = slower.identity.instance();
        try (var faster = PostgresServer.connect(store.url);
                var statement = faster.createStatement()) {
            faster.setAutoCommit(false);
            statement.execute(
                    "INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, nonce)"
                            + " VALUES (false, '" + id + "', 'orders', 'host', '1', 'a')");
            var result = CompletableFuture.supplyAsync(slower::register);
            await("the slower registration waits for the lock")
                    .until(() -> store.rows("SELECT count(*) FROM pg_stat_activity"
                                    + " WHERE datname = current_database() AND wait_event_type = 'Lock'")
                            .equals(List.of("1")));
            faster.commit();

            assertThat(result.get(60, TimeUnit.SECONDS)).isEmpty();
        }
    }

    @Test
    void registrationIsIdempotent() {
        var instance = newInstance("a", 1);
        var first = instance.register();

        assertThat(instance.register()).isEqualTo(first).isPresent();
        assertThat(store.rows(SELECT_NONCES)).hasSize(1);
    }

    @Test
    void rejectsRegistrationWhenExistingRowHasNoNonce() {
        var instance = newInstance("a", 1);
        var id = instance.identity.instance();
        store.execute(
                "INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version) VALUES (false, '"
                        + id + "', 'orders', 'host', '1')");

        assertThat(instance.register()).isEmpty();
    }

    @Test
    void registrationStoresInstanceMetadata() {
        newInstance("a", 1).register();

        assertThat(store.rows("SELECT name, hostname, version, connections_max, candidacy, address,"
                        + " extract(epoch FROM ttl)::int, extract(epoch FROM margin)::int, stale_after FROM instances"))
                .containsExactly("web host 1.2.3 27 standing null 10 1 00:00:30");
    }

    @Test
    void recreatesDeletedRowWithSameNonce() {
        var instance = newInstance("a", 1);
        instance.register();
        store.clear();
        instance.writeHeartbeat();

        assertThat(store.rows(SELECT_NONCES)).containsExactly(nonceRow(instance.identity.instance(), "a"));
        assertThat(instance.register()).isPresent();
    }

    @Test
    void neverOverwritesNonceOfAnotherProcess() {
        var owner = newInstance("a", 1);
        owner.register();
        var other = newInstance("b", 1);
        other.writeHeartbeat();
        other.claimOrFail(1);
        other.release(1, EndReason.SHUTDOWN);

        assertThat(store.rows(SELECT_NONCES)).containsExactly(nonceRow(owner.identity.instance(), "a"));
    }

    @Test
    void releaseAndHeartbeatReportDraining() {
        var leader = newInstance("a", 1);
        leader.register();
        leader.claimOrFail(1);
        leader.markShuttingDown();
        leader.release(1, EndReason.SHUTDOWN);
        assertThat(store.rows(SELECT_CANDIDACY)).containsExactly(leader.identity.instance() + " draining");

        store.clear();
        var standby = newInstance("b", 2);
        standby.register();
        standby.markShuttingDown();
        standby.writeHeartbeat();
        assertThat(store.rows(SELECT_CANDIDACY)).containsExactly(standby.identity.instance() + " draining");
    }

    @Test
    void cordonSurvivesHeartbeatsAndClaims() {
        var instance = newInstance("a", 1);
        instance.register();
        store.execute("UPDATE instance_metadata SET candidacy = 'cordoned'");
        instance.writeHeartbeat();
        instance.claim(1);

        assertThat(store.rows(SELECT_CANDIDACY)).containsExactly(instance.identity.instance() + " cordoned");
    }

    @Test
    void reportsUnhealthyUntilApplicationRecovers() {
        var instance = newInstance("a", 1);
        instance.setHealthy(false);
        instance.register();
        assertThat(store.rows(SELECT_CANDIDACY)).containsExactly(instance.identity.instance() + " unhealthy");

        instance.setHealthy(true);
        instance.writeHeartbeat();

        assertThat(store.rows(SELECT_CANDIDACY)).containsExactly(instance.identity.instance() + " standing");
    }

    @Test
    void listsOnlyHealthyResponsiveStandbysAsSuccessors() {
        var leader = newInstance("a", 1);
        var healthy = newInstance("b", 2);
        var unhealthy = newInstance("c", 3);
        List.of(leader, healthy, unhealthy).forEach(Instance::register);
        var term = leader.claimOrFail(1).term();
        healthy.read();
        leader.setHealthy(false);
        unhealthy.setHealthy(false);
        assertThat(leader.announceStepDown(term).confirmed())
                .as("confirmations before the announcement")
                .isEmpty();

        unhealthy.read();
        assertThat(leader.announceStepDown(term).confirmed()).isEmpty();
        healthy.read();
        assertThat(leader.announceStepDown(term).confirmed()).containsExactly(healthy.identity.instance());

        store.execute("UPDATE instance_metadata SET last_heartbeat_at = last_heartbeat_at - interval '1 minute'");
        assertThat(leader.announceStepDown(term).confirmed()).isEmpty();
    }

    @Test
    void databaseWithoutIdReportsNilUuid() {
        var instance = newInstance("a", 1);
        var id = databaseId();
        store.execute("DELETE FROM database_identity");
        try {
            assertThat(instance.register()).hasValue("00000000-0000-0000-0000-000000000000");
        } finally {
            store.execute("INSERT INTO database_identity (id) VALUES ('" + id + "')");
        }
        assertThat(instance.register()).hasValue(id);
    }
}
