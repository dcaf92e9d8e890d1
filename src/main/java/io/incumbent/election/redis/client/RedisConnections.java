package io.incumbent.election.redis.client;

import io.incumbent.platform.network.AsyncDnsTransport;
import io.quarkus.proxy.ProxyConfigurationRegistry;
import io.quarkus.redis.runtime.client.VertxRedisClientFactory;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.smallrye.config.SmallRyeConfig;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Provides the Redis client, which is configured through Quarkus but runs on a dedicated event loop. If it shared the
 * HTTP event loops, a flood of unauthenticated requests could delay renewals until leadership is lost.
 */
@Singleton
class RedisConnections implements RedisClient {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Vertx vertx;
    private final Supplier<Redis> clientFactory;
    private final Redis redis;
    private final boolean verifiesServer;
    private final List<String> addresses;

    RedisConnections(
            TlsConfigurationRegistry certificates,
            ProxyConfigurationRegistry proxies,
            ClientOptions options,
            RedisConfig redisConfig) {
        RedisTls.rejectUnsupportedSettings(ConfigProvider.getConfig());
        var clientName = VertxRedisClientFactory.DEFAULT_CLIENT;
        var quarkusConfig = ConfigProvider.getConfig()
                .unwrap(SmallRyeConfig.class)
                .getConfigMapping(io.quarkus.redis.runtime.client.config.RedisConfig.class);
        this.vertx = Vertx.newInstance(AsyncDnsTransport.createVertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(2)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false))));
        // ClientOptions can capture the options only while Quarkus creates a client, so create one and discard it.
        var clientConfig =
                Optional.ofNullable(quarkusConfig.clients().get(clientName)).orElseThrow();
        var core = vertx.getDelegate();
        VertxRedisClientFactory.create(clientName, core, clientConfig, certificates, proxies)
                .close();
        var clientOptions = options.options();
        var network = clientOptions.getNetClientOptions();
        RedisTls.configure(
                clientOptions, redisConfig, clientConfig.tlsConfigurationName().flatMap(certificates::get), core);
        this.addresses = List.copyOf(clientOptions.getEndpoints());
        this.verifiesServer = !network.isTrustAll() && "HTTPS".equals(network.getHostnameVerificationAlgorithm());
        var credentials = RedisCredentials.forRedis(redisConfig, Optional.ofNullable(clientOptions.getPassword()));
        var sentinelCredentials = RedisCredentials.forSentinels(redisConfig);
        this.clientFactory = () -> Redis.newInstance(sentinelCredentials
                .map(sentinel -> ClientOptions.createSentinelClient(core, clientOptions, credentials, sentinel))
                .orElseGet(() -> ClientOptions.createClient(core, clientOptions, credentials)));
        this.redis = clientFactory.get();
    }

    @Override
    public Redis connections() {
        return redis;
    }

    /** A new client also finds the primary again, through the Sentinels or the seed nodes. */
    @Override
    public void withNewConnection(Consumer<RedisAPI> work) {
        var client = clientFactory.get();
        try {
            work.accept(RedisAPI.api(client));
        } finally {
            client.close();
        }
    }

    @Override
    public boolean verifiesServer() {
        return verifiesServer;
    }

    @Override
    public Optional<List<String>> addresses() {
        return Optional.of(addresses);
    }

    @PreDestroy
    void close() {
        redis.close();
        vertx.close().await().atMost(CLOSE_TIMEOUT);
    }
}
