package io.incumbent.election.wiring;

import io.incumbent.election.fence.Fence;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.postgres.LeadershipStore;
import io.incumbent.election.postgres.LockWatch;
import io.incumbent.election.postgres.PostgresLease;
import io.incumbent.election.postgres.PostgresSubscription;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.RedisConsents;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.RedisLease;
import io.incumbent.election.redis.RedisRecordLog;
import io.incumbent.election.redis.RedisSubscription;
import io.incumbent.election.redis.ReplicaCounter;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.redis.client.RedisErrorMessage;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.Threads;
import io.incumbent.election.store.TimeLimitedCalls;
import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Ticker;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Produces the stores that {@code incumbent.election.lease-store} selects. The Redis client is created only if the
 * lease is in Redis, so other beans must inject an {@code Optional<RedisClient>} rather than the client itself.
 */
@Singleton
final class StoreBeans {

    private static final Log LOG = Log.of(StoreBeans.class);

    private final LeaseStoreType type;
    private final InstanceIdentity identity;
    private final Timing timing;
    private final Ticker ticker;

    StoreBeans(ElectionConfig config, InstanceIdentity identity, Timing timing, Ticker ticker) {
        this.type = config.leaseStore();
        this.identity = identity;
        this.timing = timing;
        this.ticker = ticker;
    }

    @Produces
    @Singleton
    LeaseStoreType type() {
        return type;
    }

    @Produces
    @Singleton
    Optional<RedisClient> redis(Provider<RedisClient> client) {
        return switch (type) {
            case REDIS -> Optional.of(client.get());
            case POSTGRESQL -> {
                warnAboutRedisSettings();
                yield Optional.empty();
            }
        };
    }

    /** Warns instead of failing, so that a switch in either direction changes only one setting. */
    private static void warnAboutRedisSettings() {
        var ignored = ConfigKeys.redisKeysInUse(ConfigProvider.getConfig());
        if (!ignored.isEmpty()) {
            LOG.warn(LogMessage.of("some settings are ignored because incumbent.election.lease-store is postgresql")
                    .with("keys", String.join(",", ignored)));
        }
    }

    @Produces
    @Singleton
    RedisKeys redisKeys() {
        return RedisKeys.of(identity.group());
    }

    @Produces
    @Singleton
    RedisReplicas redisReplicas(RedisConfig config) {
        config.replicas().ifPresent(count -> ConfigRules.requireAtLeast(RedisReplicas.SETTING, count, 0, 2));
        return new RedisReplicas(config.replicas().map(OptionalInt::of).orElse(OptionalInt.empty()));
    }

    @Produces
    @Singleton
    StoreCalls calls(DatabaseErrorMessage database, RedisErrorMessage redis) {
        var minOutage = timing.callTimeout().multipliedBy(2);
        return new TimeLimitedCalls(Threads.VIRTUAL, type, database, redis, minOutage, InstantSource.system());
    }

    @Produces
    @Singleton
    Environment.Stores stores(
            StoreCalls calls,
            Optional<RedisClient> redis,
            RedisReplicas replicas,
            LeadershipStore store,
            ChannelListener listener,
            DatabaseReadiness database,
            Fence fence,
            LockWatch locks,
            LeadershipQueries history,
            SyncMeters meters) {
        LeaseStore lease;
        BiFunction<ElectionStores, NotificationDispatcher, NotificationSubscription> subscribe;
        if (redis.isPresent()) {
            var keys = redisKeys();
            var logRateLimiter = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
            var log = new RedisRecordLog(identity, keys, store::databaseId, logRateLimiter);
            lease = new RedisLease(
                    redis.get(),
                    keys,
                    timing.ttl(),
                    timing.reservation(),
                    store::databaseId,
                    new SecureRandom(),
                    log,
                    meters,
                    Optional.of(new ReplicaCounter(redis.get().commands(), replicas, timing, ticker)));
            subscribe = (_, dispatcher) -> new RedisSubscription(redis.get(), keys, log, timing, ticker, dispatcher);
        } else {
            var postgresLease = new PostgresLease(store, identity.group(), timing.ttl(), timing.reservation());
            lease = postgresLease;
            subscribe = (stores, dispatcher) ->
                    new PostgresSubscription(postgresLease, listener, stores, ticker, dispatcher);
        }
        var consents = redis.<ConsentStore>map(
                it -> new RedisConsents(it.connections(), redisKeys(), store::databaseId, replicas));
        return new Environment.Stores(
                calls, lease, consents, store, subscribe, database, fence::drain, history::termBefore, locks::blocker);
    }
}
