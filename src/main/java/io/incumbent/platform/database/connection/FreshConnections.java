package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.agroal.pool.ConnectionFactory;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Opens a new, unpooled connection on every call. An {@link Error}, such as a failure to create the driver's login
 * thread, is reported like any other connection failure.
 */
@FunctionalInterface
public interface FreshConnections {

    Connection open() throws SQLException;

    /** Returns a factory on whose connections the server enforces the timeout. This adds no round trip. */
    default FreshConnections withTimeout(Duration timeout) {
        return () -> {
            var connection = open();
            new TransactionTimeouts(timeout).applyTo(connection);
            return connection;
        };
    }

    /**
     * Returns a factory that opens connections directly, using the settings of a data source. The data source itself is
     * bypassed because Agroal counts connections even with pooling disabled, and leaks a slot if an attempt fails with
     * anything other than an {@link SQLException}.
     */
    static FreshConnections withSettingsOf(AgroalDataSource dataSource) {
        var factory = new ConnectionFactory(
                dataSource.getConfiguration().connectionPoolConfiguration().connectionFactoryConfiguration());
        return () -> {
            try {
                return factory.createConnection().getConnection();
            } catch (Error e) {
                throw ConnectionOpener.unreachable("could not open a connection: " + e, e);
            }
        };
    }
}
