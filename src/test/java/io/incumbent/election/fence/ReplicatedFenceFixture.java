package io.incumbent.election.fence;

import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedWork;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.PostgresStandby;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** A primary and a streaming standby, both of which show instance {@code a} as the leader in term 1. */
final class ReplicatedFenceFixture implements AutoCloseable {

    final PostgresServer primary = PostgresServer.start();
    final LeadershipStoreFixture store = LeadershipStoreFixture.on(primary);
    final PostgresStandby standby;
    private final LeaderRecord leader;

    ReplicatedFenceFixture() {
        leader = store.instance("a").claimOrFail(1);
        store.execute(
                "UPDATE leadership SET expires_at = now() + interval '1 hour'",
                "ALTER FUNCTION incumbent_fence SET lock_timeout = '1min'");
        standby = primary.standby();
    }

    /** Waits until the standby has replayed everything that the primary has written so far. */
    void awaitReplay() {
        var position = store.rows("SELECT pg_switch_wal()").getFirst();
        var query = "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position);
        await().until(() ->
                LeadershipStoreFixture.rows(standby.url(store.url), query).contains("t"));
    }

    /** Runs the work in Incumbent's own fence, on a connection to the given URL. */
    <T> FencedResult<T> runFenced(String url, FencedWork<T> work) throws SQLException {
        try (var dataSource = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(1)
                        .connectionFactoryConfiguration(
                                factory -> factory.jdbcUrl(url).principal(new NamePrincipal(PostgresServer.USER)))))) {
            var meters = new SimpleMeterRegistry();
            var connections = new ConnectionPool(dataSource, TestConfig.of(PoolConfig.class, Map.of()), meters);
            var fence = new Fence(
                    connections, LeadershipStoreFixture.GROUP, Duration.ofMinutes(1), new FenceMeters(meters, () -> 0));
            return fence.run(leader.bid(), leader.term(), work);
        }
    }

    @Override
    public void close() {
        primary.close();
    }
}
