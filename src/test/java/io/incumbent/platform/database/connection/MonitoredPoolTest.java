package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;

@Timeout(60)
@NeedsServers
class MonitoredPoolTest {

    @Test
    void concurrentCallsShareOneConnection() throws Exception {
        try (var dataSource = newDataSource()) {
            var pool = new MonitoredPool(dataSource, Duration.ofMinutes(1));
            var secondCall = new FutureTask<>(() -> pool.withConnection(MonitoredPoolTest::backendPid));

            int firstPid = pool.withConnection(connection -> {
                var thread = Thread.startVirtualThread(secondCall);
                await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                return backendPid(connection);
            });

            assertThat(secondCall.get()).isEqualTo(firstPid);
            assertThat(dataSource.getMetrics().creationCount()).isOne();
        }
    }

    @Test
    void hungCallDoesNotBlockOtherCalls() throws Exception {
        try (var dataSource = newDataSource()) {
            var pool = new MonitoredPool(dataSource, Duration.ofMillis(10));

            boolean usedAnotherConnection =
                    pool.withConnection(hung -> pool.withConnection(MonitoredPoolTest::backendPid) != backendPid(hung));

            assertThat(usedAnotherConnection).isTrue();
        }
    }

    /** Otherwise, periodic calls that start together would keep the spare connection from ever being closed as idle. */
    @Test
    void concurrentCallsLeaveASpareConnectionUnused() throws Exception {
        try (var dataSource = newDataSource()) {
            try (var _ = dataSource.getConnection();
                    var _ = dataSource.getConnection()) {
                assertThat(dataSource.getMetrics().activeCount()).isEqualTo(2);
            }
            var pool = new MonitoredPool(dataSource, Duration.ofMinutes(1));
            var secondCall = new FutureTask<>(() -> pool.withConnection(MonitoredPoolTest::backendPid));

            int firstPid = pool.withConnection(connection -> {
                var thread = Thread.startVirtualThread(secondCall);
                await().until(() -> secondCall.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
                return backendPid(connection);
            });

            assertThat(secondCall.get()).isEqualTo(firstPid);
        }
    }

    private static int backendPid(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getBackendPID();
    }

    private static AgroalDataSource newDataSource() throws SQLException {
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .metricsEnabled()
                .connectionPoolConfiguration(pool -> pool.maxSize(3)
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(
                                        PostgresServer.shared().url())
                                .principal(new NamePrincipal(PostgresServer.USER)))));
    }
}
