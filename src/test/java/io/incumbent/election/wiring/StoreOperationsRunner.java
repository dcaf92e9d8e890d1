package io.incumbent.election.wiring;

import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.EndReason;
import io.incumbent.election.FencedResult;
import io.incumbent.election.Term;
import io.incumbent.election.fence.Fence;
import io.incumbent.election.fence.FenceMeters;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.stores.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** Runs every leadership store operation that a running instance needs. */
final class StoreOperationsRunner {

    private final String url;

    /**
     * Creates a runner for the given database.
     *
     * @param url a JDBC URL that specifies the database role to connect as
     */
    StoreOperationsRunner(String url) {
        this.url = url;
    }

    /** Runs all operations and releases leadership at the end. */
    void runAll() throws SQLException {
        var first = newInstance();
        first.register();
        first.writeHeartbeat();
        var term = first.claimOrFail(1).term();
        first.renew(1, term);
        first.removeOldRows(Map.of());
        first.readBack();
        runFencedWork(first, term);
        first.announceStepDown(term);
        first.read();
        first.release(1, EndReason.STEPPED_DOWN);

        var second = newInstance();
        second.claimOrFail(1);
        second.release(1, EndReason.SHUTDOWN);
        second.releaseCrashed(first.identity.instance());
        execute("SELECT * FROM leadership_history");
        execute("SELECT * FROM instances");
    }

    private LeadershipStoreFixture.Instance newInstance() {
        var identity = Identities.registered("orders", "i-" + UUID.randomUUID(), "host", "1.2.3");
        return new LeadershipStoreFixture.Instance(url, identity, LeadershipStoreFixture.TTL, Duration.ofSeconds(30));
    }

    private void runFencedWork(LeadershipStoreFixture.Instance leader, Term term) {
        try (var pool = TestCoordinator.pool(url, DataSourceImplementation.AGROAL, 1)) {
            var connections =
                    new ConnectionPool(pool, TestConfig.of(PoolConfig.class, Map.of()), new SimpleMeterRegistry());
            var result = new Fence(
                            connections,
                            "orders",
                            Duration.ofSeconds(2),
                            new FenceMeters(new SimpleMeterRegistry(), () -> 0))
                    .run(leader.bid(1), term, (connection, currentTerm) -> 7);
            if (!result.equals(new FencedResult.Committed<>(7, term))) {
                throw new AssertionError("the fenced work was not committed: " + result);
            }
        }
    }

    private void execute(String sql) throws SQLException {
        try (var connection = PostgresServer.connect(url);
                var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
