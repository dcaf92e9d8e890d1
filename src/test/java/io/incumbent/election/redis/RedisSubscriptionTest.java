package io.incumbent.election.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.time.Deadline;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

/**
 * Tests the subscription against a real Redis, through a proxy that can drop traffic. There is no election loop, so the
 * tests call the listener's periodic task directly.
 */
@NeedsServers
class RedisSubscriptionTest {

    private static final RedisKeys KEYS = RedisKeys.of("orders");
    /** With this timing, a lost subscription is restored within a third of the renew interval. */
    private static final Timing TIMING = new Timing(
            Duration.ofMillis(300),
            Duration.ofMillis(60),
            Duration.ofMillis(30),
            Duration.ofMillis(50),
            Duration.ofMillis(50),
            Timing.RedisOutage.STEP_DOWN);

    /** No leader publishes keepalives here, so a short timeout would end a healthy subscription. */
    private static final Duration LONG_IDLE_TIMEOUT = Duration.ofHours(1);

    private static final Role ROLE =
            new Role.Standby(new Bid("ours", 1), new Deadline(0), new Deadline(0), Optional.empty(), 0);

    private final List<Event> events = new CopyOnWriteArrayList<>();
    private RedisServer server;
    private TcpProxy proxy;
    private Vertx vertx;
    private Redis client;
    private RedisSubscription subscription;

    @BeforeEach
    void startListener() {
        server = RedisServer.start();
        proxy = new TcpProxy(server.port());
        vertx = Vertx.vertx();
        subscribe(LONG_IDLE_TIMEOUT);
    }

    private void subscribe(Duration idleTimeout) {
        client = RedisClients.create(vertx, "redis://127.0.0.1:" + proxy.port(), idleTimeout);
        subscription = new RedisSubscription(
                () -> client,
                KEYS,
                RedisClients.log(KEYS),
                TIMING,
                System::nanoTime,
                new NotificationDispatcher(
                        Identities.registered("orders", "b-2", "host", "1"), events::add, List.of()));
        awaitSubscribed();
    }

    @AfterEach
    void close() {
        client.close();
        vertx.close().await().atMost(Duration.ofSeconds(60));
        proxy.close();
        server.close();
    }

    @Test
    void reportsReleasesButNotRenewals() {
        publish("");
        publish("ours/1");
        publish("");
        publish("ours/1 b-2");

        await().until(() -> events.size() == 2);
        assertThat(events)
                .containsExactly(new Event.ReleaseNotified(new Bid("ours", 1)), new Event.ReleaseNotified(true));
    }

    @Test
    void resubscribesAfterRedisRestart() {
        server.restart();

        assertReceivesNotifications();
    }

    @Test
    void resubscribesAfterRepeatedConnectionKills() {
        for (int i = 0; i < RedisClients.poolSize() + 5; i++) {
            killSubscribers();
            awaitSubscribed();
        }

        assertReceivesNotifications();
        assertThat(RedisAPI.api(client).ping(List.of()).await().atMost(Duration.ofSeconds(60)))
                .isNotNull();
    }

    /** The connection stays open but drops all data, so only the client's idle timeout can detect the failure. */
    @Test
    void resubscribesAfterConnectionGoesSilent() {
        killSubscribers();
        client.close();
        subscribe(Duration.ofSeconds(1));
        proxy.setBlackhole(true);
        await().until(() -> {
            runIfDue(); // The subscription may have timed out before the proxy started to drop data.
            publish("");
            return proxy.blackholedConnections() > 0;
        });
        proxy.setBlackhole(false);

        assertReceivesNotifications();
    }

    @Test
    void rejectedSubscriptionsDoNotExhaustConnectionPool() throws InterruptedException {
        try (var log = new LogCapture(RedisRecordLog.class)) {
            server.withClient(jedis -> jedis.aclSetUser("default", "resetchannels"));
            killSubscribers();
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                runIfDue();
                return rejectedCount() > RedisClients.poolSize() + RedisClients.maxPoolWaiting();
            });
            log.awaitLine("NOPERM");
            assertThat(log.lines()).singleElement().asString().contains("NOPERM", "+subscribe &" + KEYS.channel());
        }

        assertThat(RedisAPI.api(client).ping(List.of()).await().atMost(Duration.ofSeconds(60)))
                .isNotNull();
        server.withClient(jedis -> jedis.aclSetUser("default", "allchannels"));
        assertReceivesNotifications();
    }

    @Test
    void wakesLoopOnceAfterResubscribing() {
        killSubscribers();
        publish("ours/1");

        awaitSubscribed();

        await().until(() -> !events.isEmpty());
        assertThat(events).containsExactly(Event.bidNow());
    }

    /** Names this instance as the successor, because resubscribing alone produces an event without a successor. */
    private void assertReceivesNotifications() {
        await().until(() -> {
            runIfDue();
            publish("ours/1 b-2");
            return events.contains(new Event.ReleaseNotified(true));
        });
    }

    private void awaitSubscribed() {
        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            runIfDue();
            return subscriberCount() == 1;
        });
    }

    /** Returns how many commands Redis has rejected for lack of permission. */
    private long rejectedCount() {
        var count = Pattern.compile("errorstat_NOPERM:count=(\\d+)")
                .matcher(server.withClient(jedis -> jedis.info("errorstats")));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    /** Runs the listener's periodic task if its deadline has passed, as the election loop would. */
    private void runIfDue() {
        long now = System.nanoTime();
        if (subscription.dueAt().hasPassed(now)) {
            subscription.run(ROLE, now);
        }
    }

    private long subscriberCount() {
        return server.withClient(
                jedis -> Long.parseLong(jedis.pubsubNumSub(KEYS.channel()).get(KEYS.channel())));
    }

    private void publish(String notification) {
        server.withClient(jedis -> jedis.publish(KEYS.channel(), notification));
    }

    private void killSubscribers() {
        server.withClient(
                jedis -> jedis.clientKill(ClientKillParams.clientKillParams().type(ClientType.PUBSUB)));
    }
}
