package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.driver.LoginDriver;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A pool of one connection, with the driver and the session settings of the application. */
record SessionPool(AgroalDataSource dataSource, ConnectionPool connections) implements AutoCloseable {

    static SessionPool open(String url, Duration statementTimeout) throws SQLException {
        var dataSource = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(1)
                        .exceptionSorter(new PostgreSQLExceptionSorter())
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(url)
                                .connectionProviderClass(LoginDriver.class)
                                .principal(new NamePrincipal(PostgresServer.USER)))));
        var config = TestConfig.of(
                PoolConfig.class, Map.of("incumbent.pool.statement-timeout", statementTimeout.toMillis() + "ms"));
        dataSource.setPoolInterceptors(List.of(new PoolSession(
                statementTimeout, config.idleInTransactionTimeout(), new SearchPath(Optional.empty()), "orders")));
        return new SessionPool(dataSource, new ConnectionPool(dataSource, config, new SimpleMeterRegistry()));
    }

    int execute(String sql) throws SQLException {
        return connections.withConnection(SqlStatement.of(sql)::execute);
    }

    String query(SqlStatement statement) throws SQLException {
        return connections.withConnection(connection -> statement.queryOne(connection, row -> row.getString(1)));
    }

    @Override
    public void close() {
        dataSource.close();
    }
}
