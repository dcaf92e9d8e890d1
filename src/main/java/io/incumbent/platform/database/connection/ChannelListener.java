package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.quarkus.agroal.DataSource;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Receives PostgreSQL notifications for the whole instance on one connection, which is open only while a subscriber is
 * active. The connection uses {@code incumbent.schema.direct-url} if that is set.
 *
 * <p>A notification can be lost when the connection fails, and may never get through a connection pooler. Subscribers
 * must therefore rely on polling for correctness, and use notifications only to reduce latency.
 */
@Singleton
public class ChannelListener {

    private static final Log LOG = Log.of(ChannelListener.class);

    /** How long the thread blocks on the socket before it checks which subscribers are active. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** An upper bound on the time needed to connect and run a statement. */
    private static final Duration DATABASE_TIMEOUT = Duration.ofMinutes(1);

    /** How often to run a test query, which detects a connection that was dropped without being closed. */
    private static final Duration HEALTH_CHECK_INTERVAL = Duration.ofSeconds(30);

    /** Receives the notifications of one channel. All methods run on the listener's thread and must not block. */
    public interface Subscriber {

        /** Returns whether notifications are currently needed. A change takes effect within a second. */
        default boolean isActive() {
            return true;
        }

        /** Called whenever listening starts or resumes. Notifications sent before this call may have been missed. */
        void onListening();

        /** Channels are database-wide, so the payload may come from another group or schema. */
        void onNotification(String payload);

        /** Called if the connection fails after {@link #onListening}. The listener then reconnects with backoff. */
        default void onConnectionLost() {}

        /**
         * Called before listening starts if the connection goes through a pooler that lost a test notification. A
         * subscriber that polls instead should become inactive, so that the connection is closed.
         */
        default void onPoolerDetected() {}
    }

    /** A subscriber's registration for a channel. */
    public final class Subscription implements AutoCloseable {

        private final String channel;
        private final Subscriber subscriber;

        private Subscription(String channel, Subscriber subscriber) {
            this.channel = channel;
            this.subscriber = subscriber;
        }

        /** Ends the subscription within a second. Does not block. */
        @Override
        public void close() {
            subscriptions.remove(this);
        }
    }

    private final FreshConnections connections;
    private final Loops loops;
    private final Duration healthCheckInterval;
    private final Backoff backoff = new Backoff(
            Duration.ofMillis(50),
            Duration.ofSeconds(2),
            () -> ThreadLocalRandom.current().nextLong());
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /** Held while the connection is in use. It is fair, so that {@link #tryWithConnection} gets it after one poll. */
    private final ReentrantLock connectionLock = new ReentrantLock(true);

    private volatile @Nullable Connection current;
    private volatile boolean poolerPresent;
    private boolean running; // Guarded by this.
    private boolean poolerLosesNotifications;
    private int consecutiveFailures;

    @Inject
    ChannelListener(@DataSource("setup") AgroalDataSource setup, SearchPath searchPath, Loops loops) {
        this(searchPath.appliedTo(FreshConnections.withSettingsOf(setup)), loops);
    }

    public ChannelListener(FreshConnections connections, Loops loops) {
        this(connections, loops, HEALTH_CHECK_INTERVAL);
    }

    ChannelListener(FreshConnections connections, Loops loops, Duration healthCheckInterval) {
        this.connections = connections;
        this.loops = loops;
        this.healthCheckInterval = healthCheckInterval;
    }

    /** Subscribes to a channel, whose name must be a lowercase SQL identifier. Does not block. */
    public synchronized Subscription subscribe(String channel, Subscriber subscriber) {
        var subscription = new Subscription(channel, subscriber);
        subscriptions.add(subscription);
        if (!running) {
            var loop = loops.create("database-listener", Work.CALLS_STORES);
            Thread.ofPlatform()
                    .name("database-listener")
                    .daemon()
                    .start(() -> loop.run(this::keepRunning, () -> runIteration(loop)));
            running = true;
        }
        return subscription;
    }

    /**
     * Runs short work on the listener's connection, after waiting up to two seconds for it. Notifications are
     * delayed until the work has finished. A transaction that the work leaves open is rolled back.
     *
     * @return the result, or empty if the work was not started because there is no usable direct connection
     */
    public <T> Optional<T> tryWithConnection(ConnectionPool.Work<T> work) throws SQLException {
        try {
            if (!connectionLock.tryLock(POLL_TIMEOUT.multipliedBy(2).toNanos(), TimeUnit.NANOSECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            throw ConnectionOpener.interrupted(e);
        }
        try {
            var connection = current;
            if (connection == null || poolerPresent) {
                return Optional.empty();
            }
            try {
                return Optional.of(work.run(connection));
            } finally {
                endTransaction(connection);
            }
        } finally {
            connectionLock.unlock();
        }
    }

    /** Rolls back, because an open transaction holds up notifications. If that fails, the listener reconnects. */
    private static void endTransaction(Connection connection) throws SQLException {
        try {
            ConnectionPool.rollBack(connection);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** The thread ends when no subscription is left. {@link #subscribe} then has to start a new one. */
    private synchronized boolean keepRunning() {
        running = !subscriptions.isEmpty();
        return running;
    }

    private void runIteration(Loop loop) throws InterruptedException {
        if (activeSubscriptions().isEmpty()) {
            loop.await(POLL_TIMEOUT);
            return;
        }
        loop.expectProgressWithin(DATABASE_TIMEOUT);
        var listening = new HashSet<Subscription>();
        try (var connection = connections.open()) {
            listen(connection, listening, loop);
        } catch (SQLException e) {
            // Other components already log database outages, and polling works without notifications.
            LOG.debug("failed to listen for notifications", e);
            listening.forEach(subscription -> subscription.subscriber.onConnectionLost());
            consecutiveFailures++;
            loop.await(backoff.delayAfter(consecutiveFailures));
        }
    }

    /** Delivers notifications until no subscriber is active. */
    private void listen(Connection connection, Set<Subscription> listening, Loop loop) throws SQLException {
        poolerPresent = PoolerCheck.adaptToPooler(connection);
        poolerLosesNotifications = poolerPresent && !PoolerCheck.receivesNotifications(connection, connections);
        var nextHealthCheck = Deadline.after(healthCheckInterval, System.nanoTime());
        current = connection;
        try {
            while (true) {
                loop.expectProgressWithin(DATABASE_TIMEOUT);
                connectionLock.lock();
                try {
                    if (nextHealthCheck.hasPassed(System.nanoTime())) {
                        PoolerCheck.execute(connection, "SELECT 1");
                        nextHealthCheck = Deadline.after(healthCheckInterval, System.nanoTime());
                    }
                    updateSubscriptions(connection, listening);
                    if (listening.isEmpty()) {
                        return;
                    }
                    poll(connection, listening);
                } finally {
                    connectionLock.unlock();
                }
            }
        } finally {
            current = null;
        }
    }

    private void poll(Connection connection, Set<Subscription> listening) throws SQLException {
        var session = connection.unwrap(PGConnection.class);
        for (var notification : session.getNotifications(Math.toIntExact(POLL_TIMEOUT.toMillis()))) {
            listening.stream()
                    .filter(subscription -> subscription.channel.equals(notification.getName()))
                    .forEach(subscription -> subscription.subscriber.onNotification(notification.getParameter()));
        }
        consecutiveFailures = 0;
    }

    /** Listens on exactly the channels of the active subscribers, and updates {@code listening} to match. */
    private void updateSubscriptions(Connection connection, Set<Subscription> listening) throws SQLException {
        var active = activeSubscriptions();
        for (var subscription : List.copyOf(listening)) {
            if (!active.contains(subscription)) {
                listening.remove(subscription);
                if (listening.stream().noneMatch(other -> other.channel.equals(subscription.channel))) {
                    PoolerCheck.execute(connection, "UNLISTEN " + subscription.channel);
                }
            }
        }
        for (var subscription : active) {
            if (listening.contains(subscription)) {
                continue;
            }
            if (poolerLosesNotifications) {
                subscription.subscriber.onPoolerDetected(); // The subscriber may become inactive.
            }
            if (subscription.subscriber.isActive()) {
                PoolerCheck.execute(connection, "LISTEN " + subscription.channel);
                listening.add(subscription);
                subscription.subscriber.onListening();
            }
        }
    }

    private List<Subscription> activeSubscriptions() {
        return subscriptions.stream()
                .filter(subscription -> subscription.subscriber.isActive())
                .toList();
    }
}
