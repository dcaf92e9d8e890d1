package io.incumbent.check.store;

import io.agroal.api.AgroalDataSource;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.schema.SchemaConfig;
import io.incumbent.platform.database.schema.SchemaInspection;
import io.quarkus.agroal.DataSource;
import jakarta.inject.Singleton;
import org.flywaydb.core.Flyway;

/** Creates the PostgreSQL checks with the connection and schema settings that an instance uses. */
@Singleton
class PostgresChecksFactory {

    private final AgroalDataSource traffic;
    private final AgroalDataSource setup;
    private final Flyway flyway;
    private final SchemaConfig schema;
    private final SearchPath searchPath;
    private final DatabaseErrorMessage errors;
    private final PoolStates pools;

    PostgresChecksFactory(
            AgroalDataSource traffic,
            @DataSource("setup") AgroalDataSource setup,
            Flyway flyway,
            SchemaConfig schema,
            SearchPath searchPath,
            DatabaseErrorMessage errors,
            PoolStates pools) {
        this.traffic = traffic;
        this.setup = setup;
        this.flyway = flyway;
        this.schema = schema;
        this.searchPath = searchPath;
        this.errors = errors;
        this.pools = pools;
    }

    PostgresChecks create(InstanceIdentity identity, Timing timing, LeaseStoreType leaseStore) {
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
