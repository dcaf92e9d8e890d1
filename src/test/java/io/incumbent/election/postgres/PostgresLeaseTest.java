package io.incumbent.election.postgres;

import static io.incumbent.election.postgres.LeadershipStoreFixture.GROUP;
import static io.incumbent.election.redis.LeaseContract.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.LeaseResponse.Granted;
import io.incumbent.election.protocol.LeaseResponse.Rejected;
import io.incumbent.election.redis.LeaseContract;
import io.incumbent.election.redis.LeaseUnderTest;
import io.incumbent.election.store.Notification;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NeedsServers
class PostgresLeaseTest implements LeaseContract {

    private static final Duration TTL = Duration.ofMinutes(5);
    private static final Duration RESERVATION = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static LeadershipStoreFixture database;
    private static AgroalDataSource pool;
    private static LeadershipStore store;
    private static PostgresLease lease;

    @BeforeAll
    static void connect() {
        database = LeadershipStoreFixture.create();
        pool = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL, 4);
        store = LeadershipStoreFixture.newStore(pool, pool, Map.of("incumbent.election.lease-store", "postgresql"));
        pool.getConfiguration().connectionPoolConfiguration().setAcquisitionTimeout(TIMEOUT);
        store.registerInstance();
        lease = new PostgresLease(store, GROUP, TTL, RESERVATION);
    }

    @AfterAll
    static void close() {
        pool.close();
    }

    @BeforeEach
    void clear() {
        database.execute("DELETE FROM leadership_lease; DELETE FROM leadership; DELETE FROM leadership_history;"
                + " DELETE FROM instance_metadata");
    }

    @Test
    void grantsOnlyOneOfTheFirstBidsOfAGroup() throws SQLException {
        var responses = whileUncommitted(
                "INSERT INTO leadership_lease (group_name) VALUES ('" + GROUP + "')",
                List.of(() -> bid(OUR_BID), () -> bid(THEIR_BID)));

        assertThat(responses).filteredOn(Granted.class::isInstance).hasSize(1);
        assertThat(responses).filteredOn(Rejected.class::isInstance).hasSize(1);
    }

    @Test
    void bidsThatWaitedForTheRowLockSeeTheWinner() throws SQLException {
        lease.probe(TIMEOUT);

        var responses = whileUncommitted(
                "SELECT FROM leadership_lease FOR UPDATE", List.of(() -> bid(OUR_BID), () -> bid(THEIR_BID)));

        var winner = lease.holder(TIMEOUT).orElseThrow();
        assertThat(responses).filteredOn(Granted.class::isInstance).hasSize(1);
        assertThat(responses)
                .filteredOn(Rejected.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.holder()).isEqualTo(winner));
    }

    @Test
    void leaseStartsAfterTheWaitForTheRowLock() throws SQLException {
        lease.probe(TIMEOUT);
        try (var blocker = PostgresServer.connect(database.url)) {
            blocker.setAutoCommit(false);
            blocker.createStatement().execute("SELECT FROM leadership_lease FOR UPDATE");
            var response = async(() -> bid(OUR_BID));
            awaitBlockedStatements(1);
            var waitingAt = database.rows("SELECT clock_timestamp()").getFirst();
            blocker.commit();

            assertThat(response.join()).isInstanceOf(Granted.class);
            assertThat(database.rows("SELECT expires_at - ttl > '" + waitingAt + "' FROM leadership_lease"))
                    .containsExactly("t");
        }
    }

    @Test
    void rejectsBidWithoutWaitingForUnfinishedRenewal() throws SQLException {
        lease.acquire(OUR_BID, record(OUR_BID, 7), TIMEOUT);
        try (var lostLeader = PostgresServer.connect(database.url)) {
            lostLeader.setAutoCommit(false);
            lostLeader.createStatement().execute("UPDATE leadership_lease SET expires_at = clock_timestamp() + ttl");

            assertThat(async(() -> bid(THEIR_BID))).succeedsWithin(TIMEOUT).isInstanceOf(Rejected.class);
        }
    }

    @Test
    void rejectedBidsAndReadsWriteNothing() {
        lease.acquire(OUR_BID, record(OUR_BID, 7), TIMEOUT);
        var before = database.rows("SELECT xmin, xmax, ctid FROM leadership_lease");

        assertThat(bid(THEIR_BID)).isInstanceOf(Rejected.class);
        lease.probe(TIMEOUT);
        lease.readNotifications();

        assertThat(database.rows("SELECT xmin, xmax, ctid FROM leadership_lease"))
                .isEqualTo(before);
    }

    @Test
    void commitsAsynchronouslyWithoutChangingTheSession() throws SQLException {
        var fresh = LeadershipStoreFixture.create();
        fresh.recordCommitModes();
        fresh.execute("CREATE CONSTRAINT TRIGGER at_commit AFTER UPDATE ON leadership_lease"
                + " DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION record()");
        var table = new LeaseTable(GROUP, TTL, RESERVATION);
        try (var connection = PostgresServer.connect(fresh.url + "?prepareThreshold=1")) {
            connection.createStatement().execute("SET synchronous_commit = remote_apply");

            // The driver treats a statement differently once it has been prepared.
            table.acquire(connection, OUR_BID, NO_LEADER_RECORD);
            table.acquire(connection, OUR_BID, NO_LEADER_RECORD);
            table.publish(connection, "message", "channel");
            table.release(connection, OUR_BID, Optional.empty(), "channel");
            fresh.instance("a").leadershipTable.claim(connection, new Bid("a", 1), Term.NONE, Continuity.NONE);
        }

        assertThat(fresh.recordedCommitModes()).containsExactly("off", "off", "off", "off", "off", "remote_apply");
    }

    /** The other session waits for a synchronous replica during its commit, and holds the notification lock. */
    @Test
    void releasesWhileAnotherApplicationBlocksNotifications() throws SQLException {
        try (var server = PostgresServer.start()) {
            var fresh = LeadershipStoreFixture.on(server);
            PostgresServer.execute(server.url(), "ALTER SYSTEM SET synchronous_standby_names = 'missing'");
            server.restart();
            var _ = CompletableFuture.runAsync(
                    () -> fresh.execute("SET synchronous_commit = on", "CREATE TABLE other (); NOTIFY other"),
                    Thread::startVirtualThread);
            await("the commit hangs")
                    .until(() -> !fresh.rows("SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                            .isEmpty());

            var table = new LeaseTable(GROUP, TTL, RESERVATION);
            try (var connection = PostgresServer.connect(fresh.url + "?socketTimeout=30")) {
                table.acquire(connection, OUR_BID, NO_LEADER_RECORD);
                assertThat(table.release(connection, OUR_BID, Optional.empty(), "channel"))
                        .isTrue();
                assertThat(table.readNotifications(connection).messages()).containsExactly(OUR_BID.toString());
            }
        }
    }

    @Test
    void connectionRemainsUsableIfNotificationHangs() throws SQLException {
        var fresh = LeadershipStoreFixture.create();
        fresh.execute("CREATE OR REPLACE FUNCTION pg_catalog.pg_notify(text, text) RETURNS void LANGUAGE sql"
                + " AS 'SELECT pg_sleep(600)'");
        var table = new LeaseTable(GROUP, TTL, RESERVATION);
        try (var connection = PostgresServer.connect(fresh.url)) {
            connection.setNetworkTimeout(Runnable::run, 30_000);

            assertThat(table.publish(connection, "message", "channel")).isTrue();
            assertThat(table.readNotifications(connection).messages()).containsExactly("message");
        }
    }

    @Test
    void rejectsBidsAndProbesWhileAnotherBidHoldsTheTerm() {
        var instance = database.instance("with-redis");
        var leader = instance.claimOrFail(1);
        database.execute("UPDATE leadership SET expires_at = clock_timestamp() + interval '10 minutes'");

        assertThat(List.of(bid(OUR_BID), lease.probe(TIMEOUT)))
                .allSatisfy(response -> assertThat(response).isInstanceOfSatisfying(Rejected.class, rejected -> {
                    assertThat(rejected.holder()).isEqualTo(new LeaseHolder(leader.bid(), Optional.of(leader)));
                    assertThat(rejected.remaining()).isBetween(Duration.ofMinutes(5), Duration.ofMinutes(10));
                }));

        instance.release(1, EndReason.STEPPED_DOWN);
        assertThat(bid(OUR_BID)).isInstanceOf(Granted.class);
    }

    @Test
    void termBlocksNeitherRenewalsNorItsOwnBid() {
        var leader = database.instance("a").claimOrFail(1);

        assertThat(bid(leader.bid())).isInstanceOf(Granted.class);
        lease().expire();
        assertThat(lease.acquire(OUR_BID, record(OUR_BID, 7), TIMEOUT)).isInstanceOf(Granted.class);
    }

    @Test
    void rejectionLastsUntilBothLeaseAndTermHaveExpired() {
        var leader = database.instance("a").claimOrFail(1);
        lease.acquire(leader.bid(), Optional.of(leader), TIMEOUT);
        database.execute("UPDATE leadership SET expires_at = clock_timestamp() + interval '30 minutes'");

        assertThat(bid(OUR_BID))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.remaining()).isGreaterThan(TTL));
    }

    @Test
    void leavesExpiredAndEndlessTermsToTheClaim() {
        database.instance("a").claimOrFail(1);

        for (var expiry : List.of("clock_timestamp()", "'infinity'", "'-infinity'")) {
            database.execute("UPDATE leadership SET expires_at = " + expiry);
            assertThat(bid(OUR_BID)).as(expiry).isInstanceOf(Granted.class);
        }
    }

    @Test
    void capsLeaseToTheTtlOfItsHolder() {
        new PostgresLease(store, GROUP, TTL.multipliedBy(4), RESERVATION).acquire(OUR_BID, NO_LEADER_RECORD, TIMEOUT);
        lease().removeExpiry();

        assertThat(lease.probe(TIMEOUT))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        held -> assertThat(held.remaining()).isBetween(TTL.multipliedBy(3), TTL.multipliedBy(4)));
    }

    @Test
    void groupsHaveSeparateLeasesAndChannels() {
        var other = new PostgresLease(store, "g".repeat(100), TTL, RESERVATION);
        bid(OUR_BID);

        assertThat(other.acquire(THEIR_BID, NO_LEADER_RECORD, TIMEOUT)).isInstanceOf(Granted.class);
        assertThat(other.channel()).isNotEqualTo(lease.channel()).matches("[a-z][a-z0-9_]{40,62}");
    }

    @Test
    void storesRecentNotificationsInOrder() {
        var initial = lease.readNotifications();
        bid(OUR_BID);

        lease.publish(new Notification.StepDownAnnounced(OUR_BID), TIMEOUT);
        assertThat(lease.release(THEIR_BID, Optional.empty(), TIMEOUT)).isFalse();
        assertThat(lease.release(OUR_BID, Optional.of("b"), TIMEOUT)).isTrue();

        var afterRelease = lease.readNotifications();
        assertThat(afterRelease.since(initial)).contains(List.of("leaving " + OUR_BID, OUR_BID + " b"));
        assertThat(afterRelease.since(afterRelease)).contains(List.of());
        assertThat(initial.since(afterRelease)).as("after lost commits").isEmpty();

        var later = IntStream.rangeClosed(1, LeaseTable.KEPT_NOTIFICATIONS)
                .mapToObj(term -> new Notification.HandoverMessage(
                        Notification.HandoverMessage.Kind.NOMINATED, "b", new Term(term), 0))
                .toList();
        later.forEach(notification -> lease.publish(notification, TIMEOUT));

        assertThat(lease.readNotifications().since(afterRelease))
                .contains(later.stream().map(Notification::text).toList());
        assertThat(lease.readNotifications().since(initial))
                .as("after too many messages")
                .isEmpty();
    }

    @Test
    void probeFailsOnReadOnlyServer() throws SQLException {
        try (var connection = PostgresServer.connect(database.url)) {
            connection.createStatement().execute("SET default_transaction_read_only = on");

            assertThatThrownBy(() -> new LeaseTable(GROUP, TTL, RESERVATION).read(connection))
                    .hasMessageContaining("read-only");
        }
    }

    private static LeaseResponse bid(Bid bid) {
        return lease.acquire(bid, NO_LEADER_RECORD, TIMEOUT);
    }

    /** Runs the calls concurrently, and commits the statement once all of them are waiting for it. */
    private static List<LeaseResponse> whileUncommitted(String statement, List<Supplier<LeaseResponse>> calls)
            throws SQLException {
        try (var blocker = PostgresServer.connect(database.url)) {
            blocker.setAutoCommit(false);
            blocker.createStatement().execute(statement);
            var responses = calls.stream().map(PostgresLeaseTest::async).toList();
            awaitBlockedStatements(calls.size());
            blocker.commit();
            return responses.stream().map(CompletableFuture::join).toList();
        }
    }

    private static CompletableFuture<LeaseResponse> async(Supplier<LeaseResponse> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }

    private static void awaitBlockedStatements(int count) {
        var query = "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";
        await().until(() -> database.rows(query).size() == count);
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
                update("released_at = released_at - reservation");
            }

            @Override
            public void rewindClockDuringReservation() {
                update("released_at = released_at + interval '1 hour'");
            }

            @Override
            public Duration ttl() {
                return TTL;
            }

            @Override
            public void expire() {
                update("expires_at = clock_timestamp()");
            }

            @Override
            public void removeExpiry() {
                update("expires_at = 'infinity'");
            }

            @Override
            public void writeForeignValue() {
                database.execute("INSERT INTO leadership_lease (group_name, bid, expires_at) VALUES ('" + GROUP
                        + "', 'by hand', 'infinity')");
            }

            @Override
            public void deleteAllKeys() {
                database.execute("DELETE FROM leadership_lease");
            }

            private void update(String assignment) {
                database.execute("UPDATE leadership_lease SET " + assignment);
            }
        };
    }
}
