package io.incumbent.election.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Acknowledgment;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.RedisCommandLog;
import io.incumbent.stores.RedisServer;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Counts a real replica and collects its acknowledgments, with each set of commands that a user may have. */
@NeedsServers
@Extended
class ReplicatedRedisTest {
    private static final RedisKeys KEYS = RedisKeys.of("orders");
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Bid LEADER = ConsentContract.LEADER;

    private final Vertx vertx = Vertx.vertx();
    private final RedisServer primary = RedisServer.start("--repl-diskless-sync-delay", "0");

    @AfterEach
    void stop() {
        vertx.closeAndAwait();
        primary.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"+wait", "-wait", "-info"})
    void renewalCountsOnlyWhileReplicaReceivesIt(String rules) {
        try (var replica = startReplica()) {
            var leader = new Leader(rules, OptionalInt.empty());
            leader.renewUntil(() -> leader.replicas.expected().equals(OptionalInt.of(1)));
            await().until(() -> leader.request().isComplete());

            replica.pause();
            leader.renew();
            assertThat(leader.request().isComplete())
                    .as("the primary still lists the replica")
                    .isFalse();
            replica.resume();
            await().until(() -> leader.request().isComplete());

            replica.stop();
            leader.renewUntil(() -> leader.replicas.obstacle().isPresent());
            assertThat(leader.replicas.obstacle().orElseThrow().text())
                    .contains("responding: 0, expected: 1", "incumbent.redis.replicas");
            assertThat(leader.request().isComplete()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-wait", "-info"})
    void needsNoAcknowledgmentWithoutReplicas(String rules) {
        var leader = new Leader(rules, OptionalInt.empty());
        leader.renewUntil(() -> leader.replicas.obstacle().isEmpty());

        assertThat(leader.request().isComplete()).isTrue();
    }

    @Test
    void needsSettingIfReplicasCannotBeCounted() {
        var unconfigured = new Leader("-wait -info", OptionalInt.empty());
        unconfigured.renewUntil(() -> !unconfigured.replicas.isCounting());
        assertThat(unconfigured.request().isComplete()).isFalse();
        assertThat(unconfigured.replicas.obstacle().orElseThrow().text()).contains("incumbent.redis.replicas=0");

        var configured = new Leader("-wait -info", OptionalInt.of(0));
        configured.replicas.onStored(2);
        assertThat(configured.request().isComplete()).isTrue();
    }

    @Test
    void reportsRemainingTimeOfGrantThatServerHas() {
        var leader = new Leader("+wait", OptionalInt.empty());
        leader.renew();
        primary.withClient(redis -> redis.pexpire(KEYS.lease(), TTL.toMillis() / 2));

        assertThat(leader.request().leaseRemaining()).isBetween(TTL.dividedBy(4), TTL.dividedBy(2));
    }

    @Test
    void learnsReplicaBeforeRideThroughIsTurnedOn() {
        try (var _ = startReplica()) {
            var leader = new Leader("+wait", OptionalInt.empty(), Map.of());
            leader.renew();

            assertThat(leader.replicas.mostSeen()).isOne();
        }
    }

    @Test
    void slowReplicaNeedsOnlyToHaveReachedGrant() {
        try (var replica = startReplica()) {
            var leader = new Leader("+wait", OptionalInt.empty());
            leader.renew();
            await().until(() -> leader.request().isComplete());
            replica.pause();

            assertThat(leader.request().isComplete())
                    .as("although WAIT times out for the repeated request")
                    .isTrue();
        }
    }

    @Test
    void healthyRenewalIsOneRequest() {
        try (var _ = startReplica()) {
            var leader = new Leader("+wait", OptionalInt.empty());
            try (var log = RedisCommandLog.of(primary)) {
                IntStream.range(0, 30).forEach(_ -> leader.renew());

                await().until(() -> log.scriptCallCount(LEADER.instance()) == 30);
                assertThat(log.nonScriptCommands())
                        .as("only connecting and starting the log take other commands")
                        .allMatch(command -> command.matches("(?i).*] \"(hello|ping)\".*"));
                assertThat(leader.replicas.expected()).hasValue(1);
            }
        }
    }

    @Test
    void witnessChangesWhenRedisLosesTheTermOrItsReplicationId() {
        var leader = new Leader("+wait", OptionalInt.empty());
        var first = leader.renew().orElseThrow();
        assertThat(leader.renew()).contains(first);

        primary.withClient(Jedis::flushAll);
        var afterFlush = leader.renew().orElseThrow();
        primary.withClient(redis -> redis.slaveof("127.0.0.1", Ports.free()) + redis.slaveofNoOne());

        assertThat(List.of(first, afterFlush, leader.renew().orElseThrow())).doesNotHaveDuplicates();
    }

    @Test
    void formerPrimaryHasNoWitnessUntilItsPromotedReplicaReturnsAndThenAnother() {
        try (var replica = startReplica()) {
            var leader = new Leader("+wait", OptionalInt.empty());
            leader.renewUntil(() -> leader.replicas.mostSeen() == 1);
            var before = await().until(leader::renew, Optional::isPresent);

            replica.withClient(Jedis::slaveofNoOne);
            await().until(() -> leader.renew().isEmpty());

            replica.withClient(redis -> redis.slaveof("127.0.0.1", primary.port()));
            assertThat(await().until(leader::renew, Optional::isPresent)).isNotEqualTo(before);
        }
    }

    @Test
    void hasNoWitnessWithoutInfo() {
        assertThat(new Leader("-info", OptionalInt.of(0)).renew()).isEmpty();
    }

    @Test
    void leaderThatRidesThroughRedisOutagesInvalidatesTheWitness() {
        var other = new Leader("+wait", OptionalInt.empty());
        var before = other.renew().orElseThrow();

        var riding = Map.of("incumbent.election.redis-outage", "ride-through");
        assertThat(new Leader("+wait", OptionalInt.empty(), riding).renew()).isEmpty();

        assertThat(other.renew().orElseThrow()).isNotEqualTo(before);
    }

    private RedisServer startReplica() {
        var replica = RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port()));
        await().until(() ->
                primary.withClient(redis -> redis.set("key", "value") != null && redis.waitReplicas(1, 100) == 1));
        return replica;
    }

    private final class Leader {
        private final Timing timing;
        private final TestTicker ticker = new TestTicker();
        private final RedisReplicas replicas;
        private final RedisLease lease;
        private final RedisConsents consents;
        private long number;

        Leader(String rules, OptionalInt configured) {
            this(rules, configured, Map.of("incumbent.election.database-outage", "ride-through"));
        }

        Leader(String rules, OptionalInt configured, Map<String, String> settings) {
            timing = ElectionSettings.timing(TestConfig.of(ElectionConfig.class, settings));
            primary.withClient(
                    redis -> redis.aclSetUser("app", ("on >secret allkeys allchannels +@all " + rules).split(" ")));
            var client = RedisClients.create(vertx, primary.url().replace("://", "://app:secret@"));
            var api = RedisAPI.api(client);
            replicas = new RedisReplicas(configured);
            lease = RedisClients.lease(
                    api, KEYS, TTL, "own", Optional.of(new ReplicaCounter(api, replicas, timing, ticker)));
            consents = new RedisConsents(client, KEYS, () -> "own", replicas);
        }

        /** Returns the witness of the grant. */
        Optional<String> renew() {
            number++;
            ticker.advance(timing.renewInterval());
            return ((LeaseResponse.Granted) lease.acquire(LEADER, LeaseContract.record(LEADER, 7), TIMEOUT)).witness();
        }

        void renewUntil(BooleanSupplier condition) {
            await().pollInSameThread().until(() -> {
                renew();
                return condition.getAsBoolean();
            });
        }

        Acknowledgment request() {
            var request = new ConsentRequest(LEADER, new Term(7), number, 1, TTL, timing.renewInterval(), TTL);
            var receipt = consents.request(request, TIMEOUT);
            assertThat(receipt.mailbox().request()).contains(request);
            return receipt.acknowledgment();
        }
    }
}
