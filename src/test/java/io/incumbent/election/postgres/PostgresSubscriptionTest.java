package io.incumbent.election.postgres;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.Bid;
import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.protocol.Election;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.TermStore;
import io.incumbent.election.store.TimeLimitedCalls;
import io.incumbent.election.store.Unused;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NeedsServers
class PostgresSubscriptionTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Map<String, String> SETTINGS = Map.of("incumbent.election.lease-store", "postgresql");
    private static final Timing TIMING = ElectionSettings.timing(TestConfig.of(ElectionConfig.class, SETTINGS));
    private static final Bid LEADER = new Bid("a", 1);

    /** The events and notifications that the dispatcher has passed on. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    private LeadershipStoreFixture database;
    private AgroalDataSource pool;
    private PostgresLease lease;
    private PostgresSubscription subscription;
    private volatile boolean canListen = true;

    @BeforeEach
    void connect() {
        database = LeadershipStoreFixture.create();
        pool = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL, 2);
        var store = LeadershipStoreFixture.newStore(pool, pool, SETTINGS);
        pool.getConfiguration().connectionPoolConfiguration().setAcquisitionTimeout(TIMEOUT);
        lease = new PostgresLease(store, "orders", Duration.ofMinutes(10), TIMING.reservation());
        subscription = newSubscription();
    }

    @AfterEach
    void close() {
        subscription.close();
        pool.close();
    }

    @Test
    void listensAndCatchesUpAfterReconnecting() throws InterruptedException {
        runSubscription();
        assertCatchesUp();

        handOverToThisInstance();
        assertThat(received.poll(1, MINUTES)).isEqualTo(new Notification.CommandIssued());
        assertThat(received.poll(1, MINUTES)).isEqualTo(new Event.ReleaseNotified(true));

        database.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                + " WHERE datname = current_database() AND application_name = 'listener'");
        assertCatchesUp();
    }

    @Test
    void pollsWhileItCannotListen() {
        lease.publish(new Notification.CommandIssued(), TIMEOUT);
        canListen = false;
        pollUntilReceived(2);

        handOverToThisInstance();
        pollUntilReceived(4);
        runSubscription();

        assertThat(received)
                .containsExactly(
                        new Notification.CommandIssued(),
                        Event.bidNow(),
                        new Notification.CommandIssued(),
                        new Event.ReleaseNotified(true));
    }

    /** After messages may have been missed, the instance must poll for operator commands and bid. */
    private void assertCatchesUp() throws InterruptedException {
        assertThat(received.poll(1, MINUTES)).isEqualTo(new Notification.CommandIssued());
        assertThat(received.poll(1, MINUTES)).isEqualTo(Event.bidNow());
    }

    private void handOverToThisInstance() {
        lease.acquire(LEADER, Optional.empty(), TIMEOUT);
        lease.publish(new Notification.CommandIssued(), TIMEOUT);
        lease.release(LEADER, Optional.of("b"), TIMEOUT);
    }

    private PostgresSubscription newSubscription() {
        FreshConnections connections = () -> {
            if (!canListen) {
                throw new SQLException("too many connections");
            }
            return PostgresServer.connect(database.url + "?ApplicationName=listener");
        };
        var errors = DatabaseErrorMessages.of(TestConfig.of(DatabaseConfig.class, SETTINGS));
        var calls = new TimeLimitedCalls(
                Runnable::run, LeaseStoreType.POSTGRESQL, errors, errors, TIMEOUT, InstantSource.system());
        return new PostgresSubscription(
                lease,
                new ChannelListener(connections, new Loops(System::nanoTime, new SimpleMeterRegistry())),
                new ElectionStores(lease, Unused.of(TermStore.class), calls, TIMING.callTimeout()),
                System::nanoTime,
                new NotificationDispatcher(
                        Identities.registered("orders", "b", "host", "1"), received::add, List.of(received::add)));
    }

    private void pollUntilReceived(int count) {
        await().until(() -> {
            runSubscription();
            return received.size() >= count;
        });
    }

    private void runSubscription() {
        long now = System.nanoTime();
        subscription.run(new Election(TIMING, RandomGenerator.getDefault()).start("b", now), now);
    }
}
