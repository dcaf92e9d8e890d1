package io.incumbent.election.redis;

import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.redis.client.RedisFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.vertx.mutiny.redis.client.Command;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisConnection;
import io.vertx.mutiny.redis.client.Request;
import io.vertx.mutiny.redis.client.Response;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Subscribes to the group's Redis channel. If the subscription ends, this class resubscribes within a second and then
 * triggers a bid, in case it missed a release.
 *
 * <p>This class uses the client's connections directly. The higher-level data source leaks a connection whenever
 * SUBSCRIBE is rejected, which would soon leave none in the pool for the lease.
 */
public final class RedisSubscription implements NotificationSubscription {

    private static final Log LOG = Log.of(RedisSubscription.class);
    private static final Duration MAX_RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Redis redis;
    private final RedisKeys keys;
    private final RedisRecordLog log;
    private final Timing timing;
    private final NotificationDispatcher dispatcher;
    private final AtomicBoolean connectingOrOpen = new AtomicBoolean();
    private volatile boolean subscribedBefore;
    private volatile boolean interrupted;
    private volatile Deadline dueAt;

    /** Creates a subscription that connects on its first run. */
    public RedisSubscription(
            RedisClient redis,
            RedisKeys keys,
            RedisRecordLog log,
            Timing timing,
            Ticker ticker,
            NotificationDispatcher dispatcher) {
        this.redis = redis.connections();
        this.keys = keys;
        this.log = log;
        this.timing = timing;
        this.dispatcher = dispatcher;
        this.dueAt = new Deadline(ticker.nanos());
    }

    @Override
    public Deadline dueAt() {
        return dueAt;
    }

    @Override
    public void run(Role role, long now) {
        var interval = timing.renewInterval().dividedBy(3);
        dueAt = Deadline.after(ComparableUtils.min(interval, MAX_RETRY_INTERVAL), now);
        if (connectingOrOpen.compareAndSet(false, true)) {
            try {
                redis.connect()
                        .subscribe()
                        .with(connection -> new Subscription(connection).open(), this::onConnectFailure);
            } catch (RuntimeException e) {
                // Clear the flag, or the subscription would never be retried.
                onConnectFailure(e);
            }
        }
    }

    @Override
    public boolean isDisconnected() {
        return interrupted;
    }

    private void onConnectFailure(Throwable cause) {
        interrupted = true;
        LOG.debug("failed to subscribe to lease release notifications", cause);
        connectingOrOpen.set(false);
    }

    /** A subscription on one connection. Several handlers may report that it has ended, but it is closed only once. */
    private final class Subscription {

        private final RedisConnection connection;
        private final AtomicBoolean closed = new AtomicBoolean();

        Subscription(RedisConnection connection) {
            this.connection = connection;
        }

        void open() {
            connection.handler(this::onPush);
            connection.endHandler(this::close);
            connection.exceptionHandler(this::onFailure);
            connection
                    .send(Request.cmd(Command.SUBSCRIBE).arg(keys.channel()))
                    .subscribe()
                    .with(_ -> onSubscribed(), this::onFailure);
        }

        private void onSubscribed() {
            LOG.debug("subscribed to lease release notifications");
            if (subscribedBefore) {
                dispatcher.onMessagesMissed();
            }
            subscribedBefore = true;
            interrupted = closed.get(); // The connection may have ended before this reply was handled.
        }

        /** Ignores empty messages, which are keepalives that the leader publishes with each renewal. */
        private void onPush(Response push) {
            // A rejected SUBSCRIBE is reported only through this handler.
            if (push.getDelegate() instanceof Throwable error) {
                onFailure(error);
            } else if (push.size() == 3 && push.get(0).toString().equals("message")) {
                var payload = push.get(2).toString(); // A pub/sub message consists of its type, channel and payload.
                if (!payload.isEmpty()) {
                    dispatcher.onMessage(payload);
                }
            }
        }

        private void onFailure(Throwable cause) {
            if (RedisFailure.of(cause) == RedisFailure.RIGHTS_MISSING) {
                log.logSubscribeError(cause);
            }
            LOG.debug("subscription to lease release notifications ended", cause);
            close();
        }

        private void close() {
            if (closed.compareAndSet(false, true)) {
                // Bypass the Mutiny wrapper. It looks up the CDI context, which no longer exists if the connection ends
                // after shutdown.
                var _ = connection.getDelegate().close();
                interrupted = true;
                connectingOrOpen.set(false);
            }
        }
    }
}
