package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStore;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Event.HolderMismatch;
import io.incumbent.election.protocol.Event.StoresAgreed;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.RedisLease;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.UnmonitoredCalls;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.time.Deadline;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests split-brain detection, which compares the leader stored in Redis with the one stored in PostgreSQL. */
@NeedsServers
class SplitBrainCheckTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final RedisKeys KEYS = RedisKeys.of("default");
    private static final Timing TIMING =
            ElectionSettings.timing(TestConfig.of(ElectionConfig.class, TestConfig.DEFAULT));

    /** The maximum duration of the two store calls in one check. */
    private static final Duration CHECK_DURATION = TIMING.callTimeout().multipliedBy(2);

    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final Bid THEIR_BID = new Bid("theirs", 1);
    private static final LeaderRecord THEIR_RECORD =
            new LeaderRecord(THEIR_BID, new Term(9), "host", Instant.ofEpochSecond(9));

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static Vertx vertx;
    private static Redis client;
    private static AgroalDataSource pool;
    private static AgroalDataSource readBackPool;
    private static LeadershipStoreFixture database;
    private static RedisLease lease;
    private static LeadershipStore leadershipStore;

    private final List<Event> events = new ArrayList<>();
    private final SplitBrainLog log = new SplitBrainLog(new SimpleMeterRegistry(), LeaseStoreType.REDIS);
    private Duration elapsed = Duration.ZERO;
    private SplitBrainCheck check;

    @BeforeAll
    static void start() {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
        vertx = Vertx.vertx();
        client = RedisClients.create(vertx, redis.url());
        lease = RedisClients.lease(RedisAPI.api(client), KEYS, Duration.ofMinutes(1));
        database = LeadershipStoreFixture.on(postgres);
        pool = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL, 3);
        readBackPool = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL_POOLLESS, 3);
        leadershipStore = LeadershipStoreFixture.newStore(pool, readBackPool, TestConfig.DEFAULT);
    }

    @AfterAll
    static void close() {
        client.close();
        vertx.close().await().atMost(TIMEOUT);
        pool.close();
        readBackPool.close();
        redis.close();
    }

    @BeforeEach
    void clearStores() {
        redis.withClient(jedis -> jedis.flushAll());
        database.clear();
        check = newCheck(TIMING.renewInterval());
    }

    private SplitBrainCheck newCheck(Duration interval) {
        UnmonitoredCalls storeCalls = SplitBrainCheckTest::callSynchronously;
        var stores = new ElectionStores(lease, leadershipStore, storeCalls, TIMING.callTimeout());
        return new SplitBrainCheck(TIMING, () -> 0, stores, events::add, interval, log);
    }

    @Test
    void reportsHolderMismatchThatLastsLongerThanTtl() {
        claim(OUR_BID);
        storeInRedis(THEIR_RECORD);

        runCheck();
        advanceTime(TIMING.ttl());
        runCheck();
        assertThat(log.count()).isZero();
        advanceTime(CHECK_DURATION);
        try (var capture = new LogCapture(SplitBrainLog.class)) {
            runCheck();
            assertThat(capture.lines())
                    .singleElement()
                    .asString()
                    .startsWith(
                            "ERROR <<<<< split brain redis=theirs/1 redisTerm=9 postgres=ours/1 postgresTerm=1 since=");
        }
        assertThat(log.count()).isEqualTo(1);
    }

    @Test
    void reportsHolderOnlyInRedis() {
        storeInRedis(THEIR_RECORD);

        runCheck();
        advanceTime(TIMING.ttl().plus(CHECK_DURATION));
        runCheck();

        assertThat(log.count()).isEqualTo(1);
    }

    @Test
    void reportsHolderOnlyInPostgresql() {
        claim(OUR_BID);

        runCheck();
        advanceTime(TIMING.ttl().plus(CHECK_DURATION));
        runCheck();

        assertThat(log.count()).isEqualTo(1);
    }

    @Test
    void ignoresTransientMismatch() {
        var record = claim(OUR_BID);
        runCheck();
        storeInRedis(record);
        runCheck();
        redis.withClient(jedis -> jedis.del(KEYS.lease()));
        runCheck();

        assertThat(log.count()).isZero();
    }

    /** If the release call to Redis times out, the old lease remains until it expires. That is not a split brain. */
    @Test
    void ignoresLeaseLeftBehindByFormerLeader() {
        var record = claim(OUR_BID);
        storeInRedis(record);
        onVirtualThread(() -> leadershipStore.release(OUR_BID, EndReason.STEPPED_DOWN, Optional.empty()));

        for (int i = 0; i < 4; i++) {
            runCheck();
            advanceTime(TIMING.renewInterval());
        }
        redis.withClient(jedis -> jedis.del(KEYS.lease())); // Simulate the expiry of the lease.
        runCheck();

        assertThat(log.count()).isZero();
    }

    @Test
    void rechecksMismatchAfterOneRenewInterval() {
        check = newCheck(TIMING.renewInterval().multipliedBy(10));
        storeInRedis(THEIR_RECORD);
        long start = System.nanoTime();

        runCheck();
        runCheck();

        assertThat(check.dueAt()
                        .hasPassed(System.nanoTime() + TIMING.renewInterval().toNanos()))
                .isTrue();
        assertThat(check.dueAt().hasPassed(start + TIMING.renewInterval().toNanos() - 1))
                .isFalse();
    }

    @Test
    void reportsOnlyAgreementWhenStoresAgree() {
        runCheck();
        runCheck();
        var record = claim(OUR_BID);
        storeInRedis(record);
        runCheck();
        runCheck(leaderRole(record));
        runCheck(leaderRole(record));

        assertThat(log.count()).isZero();
        assertThat(events).as("from the one check by a standby").containsExactly(new StoresAgreed(record.term()));
    }

    @Test
    void ignoresCandidateWithoutTerm() {
        lease.acquire(THEIR_BID, Optional.empty(), TIMEOUT);

        runCheck();
        runCheck();

        assertThat(log.count()).isZero();
    }

    @Test
    void redisErrorIsNotSplitBrain() {
        var record = claim(OUR_BID);
        redis.withClient(jedis -> jedis.aclSetUser("default", "-eval"));
        try {
            runCheck();
            runCheck();
            runCheck(leaderRole(new LeaderRecord(THEIR_BID, new Term(2), "host", record.since())));
        } finally {
            redis.withClient(jedis -> jedis.aclSetUser("default", "+eval"));
        }

        assertThat(log.count()).isZero();
        assertThat(events).isEmpty();
    }

    @Test
    void postgresqlErrorIsNotSplitBrain() {
        storeInRedis(THEIR_RECORD);
        allowConnections(false);
        try {
            runCheck();
            runCheck(leaderRole(THEIR_RECORD));
            runCheck();
        } finally {
            allowConnections(true);
        }

        assertThat(log.count()).isZero();
        assertThat(events).isEmpty();
    }

    @Test
    void notifiesLeaderOfDifferentHolderOnFirstCheck() {
        storeInRedis(THEIR_RECORD);
        var holder = claim(OUR_BID);

        runCheck(leaderRole(THEIR_RECORD));

        assertThat(events).containsExactly(new HolderMismatch(THEIR_BID, Optional.of(holder)));
    }

    @Test
    void notifiesLeaderWhoseTermWasReleased() {
        var record = claim(OUR_BID);
        storeInRedis(record);
        onVirtualThread(() -> leadershipStore.release(OUR_BID, EndReason.STEPPED_DOWN, Optional.empty()));

        runCheck(leaderRole(record));

        assertThat(events).containsExactly(new HolderMismatch(OUR_BID, Optional.empty()));
    }

    @Test
    void doesNotNotifyLeaderAfterValidityPeriod() {
        claim(OUR_BID);

        runCheck(leaderRole(THEIR_RECORD, new Deadline(System.nanoTime())));

        assertThat(events).isEmpty();
    }

    /** Makes PostgreSQL accept or reject logins. Each check reads the term on a new connection. */
    private static void allowConnections(boolean allowed) {
        var name = database.url.substring(database.url.lastIndexOf('/') + 1);
        PostgresServer.execute(postgres.url(), "ALTER DATABASE " + name + " ALLOW_CONNECTIONS " + allowed);
    }

    private static LeaderRecord claim(Bid bid) {
        var granted = new ArrayList<LeaderRecord>();
        onVirtualThread(() -> {
            if (leadershipStore.claim(bid, Term.NONE, Continuity.NONE) instanceof TermResponse.Granted(var record)) {
                granted.add(record);
            }
        });
        return granted.getFirst();
    }

    private static void storeInRedis(LeaderRecord record) {
        lease.acquire(record.bid(), Optional.of(record), TIMEOUT);
    }

    private void runCheck() {
        runCheck(new Role.Stopped(new Bid("watcher", 1)));
    }

    private void runCheck(Role role) {
        check.run(role, System.nanoTime() + elapsed.toNanos());
    }

    /** Advances the clock that the split-brain check uses. This does not expire the lease or the term in the stores. */
    private void advanceTime(Duration time) {
        elapsed = elapsed.plus(time);
    }

    private static Role leaderRole(LeaderRecord record) {
        return leaderRole(record, Deadline.after(Duration.ofMinutes(1), System.nanoTime()));
    }

    private static Role leaderRole(LeaderRecord record, Deadline trustDeadline) {
        return SampleRoles.leader(
                record.bid(),
                record,
                trustDeadline,
                trustDeadline,
                trustDeadline,
                trustDeadline,
                trustDeadline,
                Renewals.GRANTED,
                Optional.empty());
    }

    /** Runs the work on a virtual thread and waits for it to finish. */
    private static void onVirtualThread(Runnable work) {
        try {
            Thread.ofVirtual().start(work).join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs the call and its callback before returning. */
    private static <T> void callSynchronously(
            CallKind callKind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
        onVirtualThread(() -> callback.accept(tryCall(call)));
    }

    private static <T> Optional<T> tryCall(Callable<T> call) {
        try {
            return Optional.of(call.call());
        } catch (Exception e) {
            return Optional.empty();
        }
    }
}
