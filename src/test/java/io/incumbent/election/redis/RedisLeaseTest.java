package io.incumbent.election.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.LeaseResponse.Granted;
import io.incumbent.election.protocol.LeaseResponse.Rejected;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.election.wiring.ChannelSubscriber;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.RedisServer;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.params.XAddParams;

/**
 * Runs {@link LeaseContract} against a real Redis, and tests how the lease handles corrupted or unrecognized values in
 * its keys.
 */
@NeedsServers
class RedisLeaseTest implements LeaseContract, ConsentContract {

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final RedisKeys KEYS = RedisKeys.of("orders");

    private static RedisServer server;
    private static Vertx vertx;
    private static Redis client;
    private static RedisLease lease;

    @BeforeAll
    static void connect() {
        server = RedisServer.start();
        vertx = Vertx.vertx();
        client = RedisClients.create(vertx, server.url());
        lease = RedisClients.lease(RedisAPI.api(client), KEYS, TTL);
    }

    @AfterAll
    static void close() {
        client.close();
        vertx.close().await().atMost(TIMEOUT);
        server.close();
    }

    @BeforeEach
    void flushRedis() {
        server.withClient(jedis -> jedis.flushAll());
    }

    @Override
    public LeaseUnderTest lease() {
        return new LeaseUnderTest() {
            @Override
            public LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record) {
                return lease.acquire(bid, record, TIMEOUT);
            }

            @Override
            public LeaseResponse probe() {
                return lease.probe(TIMEOUT);
            }

            @Override
            public void release(Bid bid, Optional<String> successor) {
                lease.release(bid, successor, TIMEOUT);
            }

            @Override
            public void expireReservation() {
                server.withClient(jedis -> jedis.pexpire(KEYS.reserved(), 1));
                await().until(() -> !server.withClient(jedis -> jedis.exists(KEYS.reserved())));
            }

            @Override
            public void rewindClockDuringReservation() {
                server.withClient(jedis ->
                        jedis.pexpire(KEYS.reserved(), Duration.ofHours(1).toMillis()));
            }

            @Override
            public Duration ttl() {
                return TTL;
            }

            // Shortens the key's TTL to one millisecond and waits for Redis to expire it.
            @Override
            public void expire() {
                server.withClient(jedis -> jedis.pexpire(KEYS.lease(), 1));
                await().until(() -> !server.withClient(jedis -> jedis.exists(KEYS.lease())));
            }

            @Override
            public void removeExpiry() {
                server.withClient(jedis -> jedis.persist(KEYS.lease()));
            }

            @Override
            public void writeForeignValue() {
                server.withClient(jedis -> jedis.set(KEYS.lease(), "by hand"));
            }

            @Override
            public void deleteAllKeys() {
                server.withClient(jedis -> jedis.flushAll());
            }
        };
    }

    @Override
    public ConsentStore consents() {
        return new RedisConsents(
                client, KEYS, () -> "00000000-0000-0000-0000-000000000001", new RedisReplicas(OptionalInt.of(0)));
    }

    @Test
    void limitsRepliesAndIgnoresUnreadableOnes() {
        server.withClient(jedis -> jedis.hset(KEYS.term(), "replies", "by hand\n" + "old departure\n".repeat(300)));
        var reply = new ConsentReply.Departure("new");

        assertThat(consents().read(Optional.of(reply), TIMEOUT).replies())
                .hasSize(255)
                .startsWith(reply);
    }

    @Test
    void accessCheckLeavesNothingBehindAndKeepsReservation() {
        var keys = RedisKeys.of("checked");
        var checked = RedisClients.lease(RedisAPI.api(client), keys, Duration.ofMinutes(1));

        checked.checkAccess(TIMEOUT);
        assertThat(server.withClient(Jedis::dbSize)).isZero();

        server.withClient(jedis -> jedis.set(keys.reserved(), "successor 2000"));
        checked.checkAccess(TIMEOUT);
        assertThat(server.<String>withClient(jedis -> jedis.get(keys.reserved())))
                .isEqualTo("successor 2000");
    }

    @Test
    void allKeysOfGroupShareClusterHashTag() {
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT);

        assertThat(keys()).hasSize(2).allSatisfy(key -> assertThat(key).startsWith("incumbent:{orders}:"));
        assertThat(KEYS.channel()).startsWith("incumbent:{orders}:");
    }

    @Test
    void leaseExpiresButHighestTermDoesNot() {
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT);

        assertThat(queryLong(jedis -> jedis.pttl(KEYS.lease()))).isBetween(1L, TTL.toMillis());
        assertThat(queryLong(jedis -> jedis.ttl(KEYS.term()))).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "somebody", "some/body", "a/b/c", "/7", "x/-3", "{\"json\": true}", " ", "a/1 db 0x 1", "a/1"
            })
    void rejectsBidWhileForeignValueExists(String value) {
        server.withClient(
                jedis -> jedis.set(KEYS.lease(), value, SetParams.setParams().px(5_000)));

        var rejected = (Rejected) lease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT);

        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(Bid.parse(value), Optional.empty(), Origin.FOREIGN));
        assertThat(rejected.remaining()).isBetween(Duration.ofMillis(1), Duration.ofSeconds(5));
        assertThat(lease.holder(TIMEOUT)).contains(rejected.holder());
        assertThat(lease.release(OUR_BID, Optional.empty(), TIMEOUT)).isFalse();
        assertThat(leaseValue()).contains(value);
    }

    @Test
    void capsFarFutureExpiryAtHolderTtl() {
        var longTtlLease = RedisClients.lease(RedisAPI.api(client), KEYS, TTL.multipliedBy(3));
        longTtlLease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT);
        var value = leaseValue();
        server.withClient(jedis -> jedis.pexpireAt(KEYS.lease(), Long.MAX_VALUE / 1_000_000));

        var rejected = (Rejected) lease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT);

        assertThat(rejected.remaining()).isBetween(TTL.multipliedBy(2), TTL.multipliedBy(3));
        assertThat(leaseValue()).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "seven",
                "",
                "-7",
                "1.5",
                "7 or so",
                "1000000000000000000",
                "99999999999999999999",
                "9223372036854775807",
                "8"
            })
    void overwritesCachedTermWithWrongChecksum(String term) {
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT);
        server.withClient(jedis -> jedis.hset(KEYS.term(), "term", term));

        var rejected = (Rejected) lease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT);
        assertThat(rejected.highestTerm()).isEqualTo(Term.NONE);
        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(OUR_BID, Optional.empty()));
        assertThat(lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT))
                .isEqualTo(new Granted(new Term(7)));
        assertThat(((Rejected) lease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT)).highestTerm())
                .isEqualTo(new Term(7));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bid", "hostname", "since", "database", "check"})
    void ignoresCachedTermWithModifiedField(String field) {
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT);
        server.withClient(jedis -> jedis.hset(KEYS.term(), field, "changed"));

        assertThat(((Rejected) lease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT)).highestTerm())
                .isEqualTo(Term.NONE);
    }

    @Test
    void comparesTermsExactlyBeyondLuaNumberPrecision() {
        long largeTerm = (1L << 53) + 1;
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, largeTerm), TIMEOUT);

        assertThat(lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, largeTerm - 1), TIMEOUT))
                .isInstanceOf(Rejected.class);
        assertThat(lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, largeTerm), TIMEOUT))
                .isEqualTo(new Granted(new Term(largeTerm)));
    }

    @Test
    void isolatesInstancesOfDifferentDatabases() {
        var otherDatabaseLease =
                RedisClients.lease(RedisAPI.api(client), KEYS, TTL, "00000000-0000-0000-0000-00000000000b");
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 41), TIMEOUT);

        var rejected = (Rejected) otherDatabaseLease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT);

        assertThat(rejected.holder()).isEqualTo(new LeaseHolder(OUR_BID, Optional.empty(), Origin.OTHER_DATABASE));
        assertThat(rejected.highestTerm()).isEqualTo(Term.NONE);
        assertThat(otherDatabaseLease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT))
                .isInstanceOf(Rejected.class);
        assertThat(otherDatabaseLease.release(OUR_BID, Optional.empty(), TIMEOUT))
                .isFalse();
        lease.release(OUR_BID, Optional.empty(), TIMEOUT);
        assertThat(otherDatabaseLease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT))
                .isEqualTo(new Granted(Term.NONE));
    }

    /**
     * Returns actions that each corrupt the lease key, with invalid UTF-8, an oversized value, an out-of-range TTL or
     * the wrong data type.
     */
    static List<Consumer<Jedis>> foreignLeases() {
        return List.of(
                jedis -> jedis.set(KEYS.lease().getBytes(UTF_8), new byte[] {(byte) 0xff, (byte) 0xfe, (byte) 0x80}),
                jedis -> jedis.set(KEYS.lease().getBytes(UTF_8), new byte[] {'c', 'a', 'f', (byte) 0xe9}),
                jedis -> jedis.set(KEYS.lease(), "x".repeat(100_000)),
                jedis -> jedis.set(KEYS.lease(), "other/1/ab db 3600001 ff"),
                jedis -> jedis.set(KEYS.lease(), "other/1/ab db 999999999999999 ff"),
                jedis -> jedis.lpush(KEYS.lease(), "a list"),
                jedis -> jedis.hset(KEYS.lease(), "a", "hash"),
                jedis -> jedis.xadd(KEYS.lease(), Map.of("a", "stream"), XAddParams.xAddParams()));
    }

    @ParameterizedTest
    @MethodSource("foreignLeases")
    void expiresMalformedLeaseAfterTtl(Consumer<Jedis> writeForeignValue) {
        server.withClient(jedis -> {
            writeForeignValue.accept(jedis);
            return true;
        });

        var rejected = (Rejected) lease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT);

        assertThat(rejected.holder().origin()).isEqualTo(Origin.FOREIGN);
        assertThat(rejected.remaining()).isBetween(Duration.ofMillis(1), TTL);
        assertThat(lease.holder(TIMEOUT)).contains(rejected.holder());
        assertThat(lease.release(OUR_BID, Optional.empty(), TIMEOUT)).isFalse();
        lease().expire();
        assertThat(lease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT)).isInstanceOf(Granted.class);
        assertThat(lease.acquire(THEIR_BID, LeaseContract.record(THEIR_BID, 7), TIMEOUT))
                .isEqualTo(new Granted(new Term(7)));
    }

    @Test
    void overwritesCachedTermOfWrongType() {
        server.withClient(jedis -> jedis.lpush(KEYS.term(), "a list"));

        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT)).isEqualTo(new Granted(Term.NONE));
        assertThat(lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT))
                .isEqualTo(new Granted(new Term(7)));

        server.withClient(jedis -> jedis.del(KEYS.term()));
        server.withClient(jedis -> jedis.set(KEYS.term(), "text"));
        assertThat(lease.release(OUR_BID, Optional.empty(), TIMEOUT)).isTrue();
        assertThat(lease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT)).isInstanceOf(Rejected.class);
    }

    /** Since Redis 7, new users have no channel permissions by default. */
    @Test
    void grantsLeaseAndWarnsWithoutPublishPermission() {
        server.withClient(jedis -> jedis.aclSetUser("default", "resetchannels"));
        try (var log = new LogCapture(RedisRecordLog.class)) {
            lease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT);
            assertThat(lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT))
                    .isEqualTo(new Granted(new Term(7)));
            assertThat(lease.release(OUR_BID, Optional.empty(), TIMEOUT)).isTrue();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN the Redis user is not allowed to publish")
                    .contains("ACL SETUSER", KEYS.channel());
        } finally {
            server.withClient(jedis -> jedis.aclSetUser("default", "allchannels"));
        }
    }

    @Test
    void returnsCurrentHolderWithLeaderRecord() {
        assertThat(lease.holder(TIMEOUT)).isEmpty();
        lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT);
        assertThat(lease.holder(TIMEOUT)).contains(new LeaseHolder(OUR_BID, LeaseContract.record(OUR_BID, 7)));
    }

    @Test
    void publishesOnRenewalAndReleaseButNotOnBid() {
        try (var subscriber = new ChannelSubscriber(server, KEYS.channel())) {
            lease.acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT);
            lease.acquire(OUR_BID, LeaseContract.record(OUR_BID, 7), TIMEOUT);
            assertThat(lease.release(OUR_BID, Optional.empty(), TIMEOUT)).isTrue();

            assertThat(subscriber.receivedMessages()).containsExactly("", OUR_BID.toString());
        }
    }

    @Test
    void releaseByNonHolderPublishesNothing() {
        lease.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT);
        try (var subscriber = new ChannelSubscriber(server, KEYS.channel())) {
            assertThat(lease.release(OUR_BID, Optional.empty(), TIMEOUT)).isFalse();
            assertThat(lease.acquire(OUR_NEXT_BID, NO_LEADER_RECORD, TIMEOUT)).isInstanceOf(Rejected.class);
            lease.release(THEIR_BID, Optional.empty(), TIMEOUT);
            assertThat(lease.release(THEIR_BID, Optional.empty(), TIMEOUT)).isFalse();

            assertThat(subscriber.receivedMessages()).containsExactly(THEIR_BID.toString());
        }
        assertThat(lease.acquire(new Bid(OUR_BID.instance(), 3), NO_LEADER_RECORD, TIMEOUT))
                .isInstanceOf(Granted.class);
    }

    private static Set<String> keys() {
        return server.withClient(jedis -> jedis.keys("*"));
    }

    private static Optional<String> leaseValue() {
        return server.withClient(jedis -> Optional.ofNullable(jedis.get(KEYS.lease())));
    }

    private static long queryLong(Function<Jedis, Long> command) {
        return server.withClient(command);
    }
}
