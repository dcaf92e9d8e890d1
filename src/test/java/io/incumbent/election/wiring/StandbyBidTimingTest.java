package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.RedisCommandLog;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

/**
 * Tests how soon a standby bids after a release notification, after a missed notification, and while the lease key
 * contains a value that Incumbent did not write.
 */
@NeedsServers
class StandbyBidTimingTest {

    private static final int ROUNDS = 30;

    private static ElectionTestBed testBed;

    @BeforeAll
    static void setUp() {
        testBed = new ElectionTestBed(TestConfig.QUICK);
    }

    @AfterEach
    void resetTestBed() {
        testBed.reset();
    }

    @AfterAll
    static void tearDown() {
        testBed.close();
    }

    @Test
    void standbyBidsImmediatelyAfterNotification() {
        var members = testBed.start(2, TestConfig.WITHOUT_RENEWALS);
        var leader = testBed.awaitLeader();
        var standby =
                members.stream().filter(member -> member != leader).findFirst().orElseThrow();

        try (var redisLog = RedisCommandLog.of(testBed.redis())) {
            await().until(() -> testBed.subscriberCount() == 2);
            for (int round = 0; round < ROUNDS; round++) {
                var notification = "round-" + round;
                testBed.redis().withClient(jedis -> jedis.publish(testBed.keys().channel(), notification));
                var published = redisLog.awaitPublish(notification);
                assertThat(redisLog.awaitScript(standby.name(), published)).isGreaterThanOrEqualTo(published);
            }
        }
    }

    @Test
    void missedNotificationOnlyDelaysTakeover() {
        testBed.start(2, TestConfig.STABLE_AND_FREQUENT);
        var first = testBed.awaitLeader();
        var term = first.term().orElseThrow();
        await().until(() -> testBed.subscriberCount() == 2);

        testBed.redis()
                .withClient(jedis ->
                        jedis.clientKill(ClientKillParams.clientKillParams().type(ClientType.PUBSUB)));
        first.stop();
        var second = testBed.awaitLeader();

        assertThat(second).isNotEqualTo(first);
        assertThat(second.term().orElseThrow()).isGreaterThan(term);
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::reason)
                .containsExactly("shutdown", null);
    }

    @Test
    void doesNotBusyPollForeignLease() {
        testBed.redis().withClient(jedis -> jedis.set(testBed.keys().lease(), "put here by hand"));
        long before = evalCount();
        long start = System.nanoTime();
        var members = testBed.start(3);

        testBed.awaitLeader();
        long requests = evalCount() - before;
        var intervals =
                // Jitter shortens the 300 ms interval by up to 10%.
                Duration.ofNanos(System.nanoTime() - start).dividedBy(Duration.ofMillis(270));

        System.out.printf("requests by 3 instances against a foreign lease in %d intervals: %d%n", intervals, requests);
        // Allow six extra requests per instance. The winner takes over and stores its term, and the other instances
        // abandon their bids and bid again.
        assertThat(requests).isLessThan(members.size() * (intervals + 6));
    }

    private static long evalCount() {
        return commandStats()
                .lines()
                .filter(line -> line.startsWith("cmdstat_eval:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\w+:calls=(\\d+).*", "$1")))
                .sum();
    }

    private static String commandStats() {
        return testBed.redis().withClient(jedis -> jedis.info("commandstats"));
    }
}
