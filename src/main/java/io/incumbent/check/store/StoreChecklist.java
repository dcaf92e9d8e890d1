package io.incumbent.check.store;

import io.incumbent.check.Check;
import io.incumbent.check.Checklist;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Selects the checks of PostgreSQL and, if it holds the lease, Redis. */
@Singleton
class StoreChecklist implements Checklist.Stores {

    private final List<Check> checks = new ArrayList<>();

    StoreChecklist(
            PostgresChecksFactory postgresFactory,
            DataSourceChecks dataSources,
            InstanceIdentity identity,
            Timing timing,
            Ticker ticker,
            LeaseStoreType leaseStore,
            Optional<RedisClient> redis,
            RedisKeys redisKeys,
            RedisConfig redisConfig,
            RedisReplicas replicas) {
        var postgres = postgresFactory.create(identity, timing, leaseStore);
        checks.add(postgres);
        checks.add(dataSources);
        redis.ifPresent(
                client -> checks.add(new RedisChecks(client, redisKeys, redisConfig, postgres::awaitDatabaseId)));
        if (timing.ridesThroughDatabaseOutage()) {
            checks.add(new RedisReplicasCheck(
                    redis.orElseThrow(), redisKeys, replicas, timing, ticker, postgres::awaitRedisReplicas));
        }
    }

    @Override
    public List<Check> checks() {
        return checks;
    }
}
