package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

@NeedsServers
class ConnectionOpenerTest {

    /** Callers use the SQLSTATE to decide whether to retry, so errors from the pool need one too. */
    @Test
    void reportsPoolAcquisitionTimeoutAsConnectionFailure() throws SQLException {
        try (var server = PostgresServer.start();
                var pool = singleConnectionPool(server.url());
                var _ = borrowOnlyConnection(pool)) {
            var permits = new Semaphore(1);
            permits.acquireUninterruptibly();
            var opener = new ConnectionOpener(pool, permits, Thread::startVirtualThread);

            assertThatThrownBy(() -> opener.connect(Duration.ofMinutes(1), false))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("08001"))
                    .hasMessageContaining("timeout");
            assertThat(permits.availablePermits()).as("the permit is released").isOne();
        }
    }

    @Test
    void releasesPermitWhenThreadCannotBeStarted() throws SQLException {
        try (var pool = singleConnectionPool("jdbc:postgresql://127.0.0.1:1/nobody")) {
            var permits = new Semaphore(1);
            permits.acquireUninterruptibly();
            var opener = new ConnectionOpener(pool, permits, _ -> {
                throw new OutOfMemoryError("unable to create native thread");
            });

            assertThatThrownBy(() -> opener.connect(Duration.ofMinutes(1), false))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("native thread");
            assertThat(permits.availablePermits()).isOne();
        }
    }

    /**
     * Borrows the pool's only connection. Retries, because connecting can exceed the acquisition timeout on a busy
     * machine.
     */
    private static Connection borrowOnlyConnection(AgroalDataSource pool) {
        return await().ignoreExceptions().until(pool::getConnection, Objects::nonNull);
    }

    private static AgroalDataSource singleConnectionPool(String url) throws SQLException {
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(poolConfig -> poolConfig
                        .maxSize(1)
                        .acquisitionTimeout(Duration.ofMillis(50))
                        .connectionFactoryConfiguration(factoryConfig ->
                                factoryConfig.jdbcUrl(url).principal(new NamePrincipal(PostgresServer.USER)))));
    }
}
