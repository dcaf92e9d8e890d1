package io.incumbent.check.store;

import io.agroal.api.AgroalDataSource;
import io.incumbent.check.Check;
import io.incumbent.check.Checklist;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.schema.SchemaConfig;
import io.incumbent.platform.database.schema.SchemaInspection;
import io.incumbent.platform.time.Ticker;
import io.quarkus.agroal.DataSource;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.flywaydb.core.Flyway;

/** Selects the checks of PostgreSQL and, if it holds the lease, Redis. */
@Singleton
class StoreChecklist {

    @Produces
    @Singleton
    Checklist.Stores select(
            PostgresChecks postgres,
            DataSourceChecks dataSources,
            Timing timing,
            Ticker ticker,
            Optional<RedisClient> redis,
            RedisKeys redisKeys,
            RedisConfig redisConfig,
            RedisReplicas replicas) {
        var checks = new ArrayList<Check>(List.of(postgres, dataSources));
        redis.ifPresent(
                client -> checks.add(new RedisChecks(client, redisKeys, redisConfig, postgres::awaitDatabaseId)));
        if (timing.ridesThroughDatabaseOutage()) {
            checks.add(new RedisReplicasCheck(
                    redis.orElseThrow(), redisKeys, replicas, timing, ticker, postgres::awaitRedisReplicas));
        }
        return () -> checks;
    }

    /** Uses the same connection and schema settings as an instance. */
    @Produces
    @Singleton
    PostgresChecks postgres(
            AgroalDataSource traffic,
            @DataSource("setup") AgroalDataSource setup,
            Flyway flyway,
            SchemaConfig schema,
            SearchPath searchPath,
            DatabaseErrorMessage errors,
            PoolStates pools,
            InstanceIdentity identity,
            Timing timing,
            LeaseStoreType leaseStore) {
        return new PostgresChecks(
                FreshConnections.withSettingsOf(traffic),
                schema.directUrl().map(_ -> FreshConnections.withSettingsOf(setup)),
                searchPath,
                new SchemaInspection(schema, flyway.getConfiguration(), errors, identity),
                new GroupChecks(identity, timing),
                errors,
                pools.maxConnections(),
                leaseStore);
    }
}
