package io.incumbent.election.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.RedisServer;
import io.vertx.mutiny.core.Vertx;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which Redis memory settings cause a warning that the lease may be evicted. */
@NeedsServers
class RedisEvictionCheckTest {

    private static RedisServer server;
    private static Vertx vertx;

    @BeforeAll
    static void start() {
        server = RedisServer.start("--maxmemory", "10mb");
        vertx = Vertx.vertx();
    }

    @AfterAll
    static void close() {
        vertx.close().await().atMost(Duration.ofSeconds(60));
        server.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"volatile-lru", "volatile-ttl", "volatile-random", "volatile-lfu", "allkeys-lru", "allkeys-lfu"})
    void warnsAboutPolicyThatMayEvictLease(String policy) {
        configureMemory("10mb", policy);

        try (var log = new LogCapture(RedisEvictionCheck.class)) {
            runCheck();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN Redis may evict the lease")
                    .contains("Set maxmemory-policy to noeviction in Redis")
                    .endsWith(" key=maxmemory-policy value=" + policy + " maxmemory=10485760");
        }
    }

    @Test
    void doesNotWarnWhenRedisNeverEvicts() {
        try (var log = new LogCapture(RedisEvictionCheck.class)) {
            configureMemory("10mb", "noeviction");
            runCheck();
            configureMemory("0", "volatile-lru");
            runCheck();

            assertThat(log.lines()).isEmpty();
        }
    }

    @Test
    void doesNotWarnWhenRedisOmitsMemorySettings() {
        assertThat(RedisEvictionCheck.warningFor("# Memory\r\nused_memory:1\r\n"))
                .isEmpty();
    }

    private static void runCheck() {
        var redis = RedisClients.create(vertx, server.url());
        new RedisEvictionCheck(Optional.of(() -> redis)).run();
    }

    private static void configureMemory(String memory, String policy) {
        server.withClient(client -> client.configSet("maxmemory", memory));
        server.withClient(client -> client.configSet("maxmemory-policy", policy));
    }
}
