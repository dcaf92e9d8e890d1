package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.postgresql.Driver;

/** Verifies that failed logins do not leak slots in the data source that is used to verify claims. */
@NeedsServers
class FailedLoginsTest {

    /** The number of failed logins. It exceeds the pool size, so leaking a slot per failure would exhaust the pool. */
    private static final int FAILED_LOGIN_COUNT = 10;

    @Test
    void failedLoginsDoNotExhaustPool() throws SQLException {
        var database = LeadershipStoreFixture.create();
        try (var pool = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL, 3);
                var verifyDataSource = failingDataSource(database.url)) {
            var store = LeadershipStoreFixture.newStore(pool, verifyDataSource, TestConfig.DEFAULT);
            FailingDriver.remainingFailures.set(FAILED_LOGIN_COUNT);

            for (int i = 0; i < FAILED_LOGIN_COUNT; i++) {
                assertThatThrownBy(store::readBack).hasRootCauseInstanceOf(OutOfMemoryError.class);
            }
            assertThat(store.readBack()).isNotNull();
        }
    }

    private static AgroalDataSource failingDataSource(String url) throws SQLException {
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .dataSourceImplementation(DataSourceImplementation.AGROAL_POOLLESS)
                .connectionPoolConfiguration(pool -> pool.maxSize(3)
                        .acquisitionTimeout(Duration.ofSeconds(1))
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(url)
                                .connectionProviderClass(FailingDriver.class)
                                .principal(new NamePrincipal(PostgresServer.USER)))));
    }

    /** A JDBC driver that fails logins with an {@link OutOfMemoryError}, as if no thread could be created. */
    public static final class FailingDriver extends Driver {

        private static final AtomicInteger remainingFailures = new AtomicInteger();

        @Override
        public @Nullable Connection connect(String url, @Nullable Properties info) throws SQLException {
            if (remainingFailures.getAndDecrement() > 0) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return super.connect(url, info);
        }
    }
}
