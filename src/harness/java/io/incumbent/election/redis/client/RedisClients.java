package io.incumbent.election.redis.client;

import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.RedisLease;
import io.incumbent.election.redis.RedisRecordLog;
import io.incumbent.election.redis.ReplicaCounter;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.logging.LogRateLimiter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.runtime.configuration.DurationConverter;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import io.vertx.redis.client.RedisOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import org.eclipse.microprofile.config.spi.Converter;

/** Creates Redis clients without Quarkus, using the pool sizes and timeouts from application.properties. */
public final class RedisClients {

    private static final Converter<Duration> DURATION_CONVERTER = new DurationConverter();
    private static final Properties APPLICATION_PROPERTIES = loadApplicationProperties();

    /**
     * How long a lease is reserved for a successor. It is long enough not to expire by accident on a busy machine, and
     * short enough for a test to wait for its expiry.
     */
    public static final Duration RESERVATION = Duration.ofSeconds(5);

    private RedisClients() {}

    public static Redis create(Vertx vertx, String url) {
        return create(vertx, url, DURATION_CONVERTER.convert(redisProperty("tcp.read-idle-timeout")));
    }

    /** Creates a client with a custom read idle timeout, so that a test detects dead connections sooner. */
    public static Redis create(Vertx vertx, String url, Duration readIdleTimeout) {
        var options = new RedisOptions()
                .setConnectionString(url)
                .setMaxPoolSize(Integer.parseInt(redisProperty("max-pool-size")))
                .setMaxPoolWaiting(Integer.parseInt(redisProperty("max-pool-waiting")));
        options.getNetClientOptions()
                .setHostnameVerificationAlgorithm("") // This is the Quarkus default.
                .setReadIdleTimeout((int) readIdleTimeout.toSeconds())
                .setConnectTimeout((int) DURATION_CONVERTER
                        .convert(redisProperty("tcp.connection-timeout"))
                        .toMillis());
        return Redis.newInstance(
                ClientOptions.createClient(vertx.getDelegate(), options, () -> new RedisCredentials("", "")));
    }

    /** Creates a lease with a fixed database ID. */
    public static RedisLease lease(RedisAPI redis, RedisKeys keys, Duration ttl) {
        return lease(redis, keys, ttl, "00000000-0000-0000-0000-000000000001");
    }

    public static RedisLease lease(RedisAPI redis, RedisKeys keys, Duration ttl, String databaseId) {
        return lease(redis, keys, ttl, databaseId, Optional.empty());
    }

    public static RedisLease lease(
            RedisAPI redis, RedisKeys keys, Duration ttl, String databaseId, Optional<ReplicaCounter> counter) {
        return new RedisLease(
                withCommands(redis),
                keys,
                ttl,
                RESERVATION,
                () -> databaseId,
                new SecureRandom(),
                log(keys, databaseId),
                new SyncMeters(new SimpleMeterRegistry(), System::nanoTime, LeaseStoreType.REDIS),
                counter);
    }

    private static RedisClient withCommands(RedisAPI commands) {
        return new RedisClient() {
            @Override
            public Redis connections() {
                throw new AssertionError("the lease only sends commands");
            }

            @Override
            public RedisAPI commands() {
                return commands;
            }
        };
    }

    public static RedisRecordLog log(RedisKeys keys) {
        return log(keys, "00000000-0000-0000-0000-000000000001");
    }

    private static RedisRecordLog log(RedisKeys keys, String databaseId) {
        var identity = Identities.registered("orders", "instance-of-a-test", "host", "1");
        return new RedisRecordLog(
                identity, keys, () -> databaseId, new LogRateLimiter(Duration.ofMinutes(1), System::nanoTime));
    }

    public static int poolSize() {
        return Integer.parseInt(redisProperty("max-pool-size"));
    }

    public static int maxPoolWaiting() {
        return Integer.parseInt(redisProperty("max-pool-waiting"));
    }

    private static String redisProperty(String key) {
        return APPLICATION_PROPERTIES.getProperty("quarkus.redis." + key);
    }

    private static Properties loadApplicationProperties() {
        try (var file = RedisClients.class.getResourceAsStream("/application.properties")) {
            var properties = new Properties();
            properties.load(file);
            return properties;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
