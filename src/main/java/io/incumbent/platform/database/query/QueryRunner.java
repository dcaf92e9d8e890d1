package io.incumbent.platform.database.query;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import io.smallrye.faulttolerance.api.Guard;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.commons.lang3.compare.ComparableUtils;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Runs read-only queries on the traffic pool, so that they never delay a lease renewal. When a query times out, the
 * calling thread is interrupted. On a virtual thread, the interrupt also aborts a socket read. After several
 * consecutive failures, a circuit breaker rejects queries for a short time.
 */
@Singleton
public class QueryRunner {

    private static final int BREAKER_FAILURE_THRESHOLD = 5;

    private final ConnectionPool connections;
    private final String group;
    private final Guard guard;

    /**
     * The timeout for each of the two waits before a query, first for a permit and then for a connection. Their sum is
     * less than the query timeout, so a busy pool causes a {@link PoolExhaustedException} rather than a query timeout.
     */
    private final Duration acquisitionTimeout;

    /** Limits queries to a share of the pool, so that they cannot delay webhook ingestion and workers. */
    private final int maxConcurrentQueries;

    private final Semaphore permits;

    /** Ends an abandoned query on the server, where it would otherwise last until the pool's statement timeout. */
    private final TransactionTimeouts serverTimeouts;

    @Inject
    public QueryRunner(
            ConnectionPool connections,
            InstanceIdentity identity,
            QueryConfig config,
            @ConfigProperty(name = "incumbent.pool.max-size") int poolSize) {
        this.connections = connections;
        this.group = identity.group();
        this.acquisitionTimeout = config.timeout().multipliedBy(3).dividedBy(8);
        this.maxConcurrentQueries = Math.max(1, poolSize / 4);
        this.permits = new Semaphore(maxConcurrentQueries, true);
        this.serverTimeouts =
                new TransactionTimeouts(ComparableUtils.min(config.timeout(), connections.statementTimeout()));
        var builder = Guard.create().withDescription("query");
        builder.withTimeout()
                .duration(config.timeout().toMillis(), ChronoUnit.MILLIS)
                .done();
        builder.withCircuitBreaker()
                .when(QueryRunner::isDatabaseFailure)
                .requestVolumeThreshold(BREAKER_FAILURE_THRESHOLD)
                .failureRatio(1)
                .delay(1, ChronoUnit.SECONDS)
                .done();
        this.guard = builder.build();
    }

    private QueryRunner(QueryRunner shared, String group) {
        this.connections = shared.connections;
        this.group = group;
        this.acquisitionTimeout = shared.acquisitionTimeout;
        this.maxConcurrentQueries = shared.maxConcurrentQueries;
        this.permits = shared.permits;
        this.serverTimeouts = shared.serverTimeouts;
        this.guard = shared.guard;
    }

    /** Returns a runner for another group that shares the limits and the circuit breaker of this one. */
    public QueryRunner forGroup(String name) {
        return new QueryRunner(this, name);
    }

    /** A busy pool and invalid input do not count toward opening the circuit breaker. */
    private static boolean isDatabaseFailure(Throwable e) {
        return !(e instanceof PoolExhaustedException)
                && !(e instanceof SQLException sqlException && SqlStates.isDataError(sqlException));
    }

    public String group() {
        return group;
    }

    /**
     * Runs a query and returns its rows.
     *
     * @throws DatabaseUnavailableException if the query fails or times out
     * @throws PoolExhaustedException if no connection became free in time
     */
    public <T> List<T> query(SqlStatement statement, Sql.RowMapper<T> mapper) {
        return run(connection -> statement.query(connection, mapper));
    }

    /** Like {@link #query}, but only the pool's statement timeout limits it, and the circuit breaker ignores it. */
    public <T> List<T> queryWithoutQueryTimeout(SqlStatement statement, Sql.RowMapper<T> mapper) {
        return translateFailure(() -> runWithPermit(connection -> statement.query(connection, mapper)));
    }

    /** Like {@link #query}, but for many groups at once. Returns a lookup of the rows by group name. */
    public <T> Function<String, List<T>> queryEach(EachGroup groups, SqlStatement statement, Sql.RowMapper<T> mapper) {
        var rows = run(connection -> groups.query(connection, statement, mapper));
        return name -> rows.getOrDefault(name, List.of());
    }

    @SuppressWarnings("unchecked") // The guard returns the result of the callable unchanged.
    private <T> T run(ConnectionPool.Work<T> query) {
        ConnectionPool.Work<T> limited = connection -> {
            try (var _ = serverTimeouts.applyTemporarilyTo(connection)) {
                return query.run(connection);
            }
        };
        return translateFailure(() -> (T) guard.call(() -> runWithPermit(limited), Object.class));
    }

    private static <T> T translateFailure(Callable<T> query) {
        try {
            return query.call();
        } catch (PoolExhaustedException e) {
            throw e;
        } catch (Exception e) {
            throw new DatabaseUnavailableException(e);
        }
    }

    private <T> T runWithPermit(ConnectionPool.Work<T> query) throws SQLException, InterruptedException {
        if (!permits.tryAcquire(acquisitionTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new PoolExhaustedException(maxConcurrentQueries, acquisitionTimeout, permits.getQueueLength());
        }
        try {
            return connections.withConnection(acquisitionTimeout, query);
        } finally {
            permits.release();
        }
    }
}
