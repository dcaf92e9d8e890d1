package io.incumbent.election.redis.client;

import io.incumbent.election.protocol.Timing;
import io.quarkus.arc.Unremovable;
import io.quarkus.redis.client.RedisOptionsCustomizer;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Captures the client options that Quarkus builds from {@code quarkus.redis.*}, which it exposes only to customizers,
 * and creates the client that they describe.
 */
@Singleton
@Unremovable
class ClientOptions implements RedisOptionsCustomizer {

    private final Timing timing;
    private volatile RedisOptions options = new RedisOptions();

    ClientOptions(Timing timing) {
        this.timing = timing;
    }

    /** Raises the read idle timeout if necessary, because a subscription may be silent between two lease renewals. */
    @Override
    public void customize(String client, RedisOptions clientOptions) {
        var network = clientOptions.getNetClientOptions();
        int seconds = network.getReadIdleTimeout();
        int minSeconds = Math.toIntExact(timing.renewInterval().multipliedBy(3).toSeconds());
        network.setReadIdleTimeout(seconds == 0 ? 0 : Math.max(seconds, minSeconds)); // 0 disables the timeout.
        options = clientOptions;
    }

    /** Returns the options of the most recently created client. */
    RedisOptions options() {
        return options;
    }

    static Redis createClient(Vertx vertx, RedisOptions options, Supplier<RedisCredentials> credentials) {
        var clients = standaloneFactory(vertx, options, credentials);
        return switch (options.getType()) {
            case CLUSTER -> new ClusterClient(vertx, options, clients);
            case SENTINEL ->
                new SentinelClient(vertx, options, clients.compose(SentinelAddress::withCredentials), clients);
            case STANDALONE, REPLICATION -> new ReconnectingClient(vertx, options, credentials);
        };
    }

    /** Creates a client for Sentinels that do not use the Redis credentials. */
    static Redis createSentinelClient(
            Vertx vertx, RedisOptions options, Supplier<RedisCredentials> redis, Supplier<RedisCredentials> sentinel) {
        if (options.getType() != RedisClientType.SENTINEL) {
            throw new ConfigurationException("A Sentinel password is set, but quarkus.redis.client-type is not"
                    + " sentinel. Set the client type, or remove incumbent.redis.sentinel-password and"
                    + " incumbent.redis.sentinel-password-file.");
        }
        return new SentinelClient(
                vertx,
                options,
                standaloneFactory(vertx, options, sentinel).compose(SentinelAddress::withoutCredentials),
                standaloneFactory(vertx, options, redis));
    }

    private static Function<String, Redis> standaloneFactory(
            Vertx vertx, RedisOptions options, Supplier<RedisCredentials> credentials) {
        return address -> new ReconnectingClient(
                vertx,
                new RedisOptions(options).setType(RedisClientType.STANDALONE).setEndpoints(List.of(address)),
                credentials);
    }
}
