package io.incumbent.check.store;

import io.agroal.api.AgroalDataSource;
import io.incumbent.check.Check;
import io.incumbent.check.Result;
import io.incumbent.platform.config.DataSourceUrl;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.schema.SchemaConfig;
import io.quarkus.agroal.DataSource;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.eclipse.microprofile.config.Config;

/**
 * Logs in with the data sources that {@link PostgresChecks} does not use. Each of them can have its own URL and driver
 * properties, and no leader is elected unless all of them reach the same database.
 */
@Singleton
class DataSourceChecks implements Check {

    private final FreshConnections traffic;
    private final Map<String, FreshConnections> others = new LinkedHashMap<>();
    private final DatabaseErrorMessage errors;
    private final Config config;

    private record Login(String database, String user) {}

    DataSourceChecks(
            AgroalDataSource traffic,
            @DataSource("coordination") AgroalDataSource coordination,
            @DataSource("verify") AgroalDataSource verify,
            @DataSource("setup") AgroalDataSource setup,
            SchemaConfig schema,
            SearchPath searchPath,
            DatabaseErrorMessage errors,
            Config config) {
        this.traffic = searchPath.appliedTo(FreshConnections.withSettingsOf(traffic));
        others.put("coordination", searchPath.appliedTo(FreshConnections.withSettingsOf(coordination)));
        others.put("verify", searchPath.appliedTo(FreshConnections.withSettingsOf(verify)));
        // With a direct URL, the setup data source uses that URL, which PostgresChecks already checks.
        if (schema.directUrl().isEmpty()) {
            others.put("setup", searchPath.appliedTo(FreshConnections.withSettingsOf(setup)));
        }
        this.errors = errors;
        this.config = config;
    }

    @Override
    public String name() {
        return "postgresql.data-sources";
    }

    @Override
    public void run(Consumer<Result> results) {
        Login expected;
        try {
            expected = logIn(traffic);
        } catch (SQLException _) {
            results.accept(Result.skipped(name(), "There is no working connection to compare them with."));
            return;
        }
        others.forEach((dataSource, connections) -> results.accept(check(dataSource, connections, expected)));
    }

    private Result check(String dataSource, FreshConnections connections, Login expected) {
        var name = "postgresql." + dataSource;
        Login actual;
        try {
            actual = logIn(connections);
        } catch (SQLException e) {
            return CheckSession.failure(name, e, errors);
        }
        var key = DataSourceUrl.of(config, dataSource).key();
        if (!actual.database().equals(expected.database())) {
            return Result.failed(
                    name,
                    key + " connects to a different database than the traffic pool.",
                    "Set it to the address of the same database on the primary.");
        }
        return actual.user().equals(expected.user())
                ? Result.ok(name, "This data source connects to the same database.")
                : Result.skipped(
                        name,
                        "%s connects to the same database as user %s, whose privileges are not checked."
                                .formatted(key, actual.user()));
    }

    private static Login logIn(FreshConnections connections) throws SQLException {
        try (var connection = connections.open()) {
            return new Login(
                    PoolerChecks.identifyDatabase(connection),
                    connection.getMetaData().getUserName());
        }
    }
}
