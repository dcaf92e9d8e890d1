package io.incumbent.election.postgres;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSource.FlushMode;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.SyncMeters.Operation;
import io.incumbent.election.store.SyncMeters.Store;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.MonitoredPool;
import io.incumbent.platform.database.connection.PoolSession;
import io.incumbent.platform.database.connection.PoolState;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.connection.SearchPath;
import io.quarkus.agroal.DataSource;
import io.smallrye.faulttolerance.api.Guard;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.commons.lang3.function.FailableConsumer;

/**
 * Runs the election's calls to PostgreSQL on its own connections, with retries and metrics.
 *
 * <p>Callers enforce their own timeout and may interrupt a call. On a virtual thread, an interrupt aborts the socket
 * read, and the driver closes the connection. An error or a timeout throws {@link LeadershipStoreException}.
 */
@Singleton
public final class ElectionConnections implements PoolStates {

    /**
     * How long a call waits for a connection, as a percentage of the call timeout. It must be below 100. Otherwise,
     * each call would queue behind an abandoned one, and the pool would never open a connection.
     */
    private static final int ACQUISITION_TIMEOUT_PERCENT = 75;

    /** How long a call waits for a busy connection before it uses another, as a percentage of the call timeout. */
    private static final int SHARING_TIMEOUT_PERCENT = 5;

    private final AgroalDataSource coordination;
    private final ConnectionPool trafficPool;
    private final MonitoredPool electionPool;
    private final FreshConnections freshConnections;
    private final SyncMeters syncMeters;
    private final Guard retryGuard;

    public ElectionConnections(
            @DataSource("coordination") AgroalDataSource coordination,
            @DataSource("verify") AgroalDataSource verify,
            SearchPath searchPath,
            ConnectionPool trafficPool,
            Timing timing,
            SyncMeters syncMeters) {
        var onePercent = timing.callTimeout().dividedBy(100);
        this.coordination = coordination;
        this.trafficPool = trafficPool;
        this.electionPool = new MonitoredPool(coordination, onePercent.multipliedBy(SHARING_TIMEOUT_PERCENT));
        this.freshConnections =
                searchPath.appliedTo(FreshConnections.withSettingsOf(verify)).withTimeout(timing.callTimeout());
        this.syncMeters = syncMeters;
        var pool = coordination.getConfiguration().connectionPoolConfiguration();
        pool.setAcquisitionTimeout(onePercent.multipliedBy(ACQUISITION_TIMEOUT_PERCENT));
        this.retryGuard = StoreRetryPolicy.of(timing.callTimeout(), pool.maxSize(), this::validateConnections);
    }

    @Override
    public List<PoolState> pools() {
        return List.of(trafficPool.state(), electionPool.state());
    }

    @Override
    public int maxConnections() {
        return trafficPool.expectsTraffic() ? PoolStates.super.maxConnections() : IDLE_CONNECTIONS;
    }

    /** Returns the source of connections that belong to no pool. */
    FreshConnections fresh() {
        return freshConnections;
    }

    /** Runs the work on the election's connection pool. */
    <T> T run(ConnectionPool.Work<T> work) {
        return call(pooled(work));
    }

    /** Runs the work on the election's connection pool and records it in the metrics. */
    <T> T run(Operation operation, ConnectionPool.Work<T> work) {
        return call(operation, pooled(work));
    }

    /** Like {@link #run}, but uses a new connection if blocked calls occupy the whole pool. */
    <T> T runWithoutQueueing(ConnectionPool.Work<T> work) {
        if (!electionPool.isFull()) {
            return run(work);
        }
        return call(() -> {
            try (var connection = freshConnections.open()) {
                return work.run(connection);
            }
        });
    }

    /** Runs idempotent work with a timeout and retries. Do not use this method for term claims or renewals. */
    <T> T runWithRetry(ConnectionPool.Work<T> work) {
        return retry(pooled(work));
    }

    /** Like {@link #runWithRetry}, but records each attempt in the metrics. */
    void updateWithRetry(Operation operation, FailableConsumer<Connection, SQLException> update) {
        var call = pooled(connection -> {
            update.accept(connection);
            return true;
        });
        retry(metered(operation, call));
    }

    /** Runs a call that manages its own connection and records it in the metrics. */
    <T> T call(Operation operation, Callable<T> call) {
        return call(metered(operation, call));
    }

    /** Runs a call that manages its own connection. */
    <T> T call(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            validateConnections();
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new LeadershipStoreException(e);
        }
    }

    @SuppressWarnings("unchecked") // The fault tolerance guard returns the result of the call unchanged.
    private <T> T retry(Callable<T> call) {
        return call(() -> (T) retryGuard.call(call::call, Object.class));
    }

    private <T> Callable<T> metered(Operation operation, Callable<T> call) {
        return () -> syncMeters.measure(Store.POSTGRES, operation, call::call);
    }

    private <T> Callable<T> pooled(ConnectionPool.Work<T> work) {
        return () -> electionPool.withConnection(work);
    }

    /** Evicts invalid connections. This is the only way for the pool to detect that its server has become a replica. */
    private void validateConnections() {
        coordination.flush(FlushMode.INVALID);
    }

    /** Thrown when PostgreSQL responds with an error or not in time. The call may still have taken effect. */
    static final class LeadershipStoreException extends RuntimeException {

        LeadershipStoreException(Throwable cause) {
            super(cause);
        }
    }

    /** Configures the sessions of the election's connection pool, so that the server also enforces the call timeout. */
    @Singleton
    @DataSource("coordination")
    static class CoordinationSession extends PoolSession {

        CoordinationSession(Timing timing, SearchPath searchPath, InstanceIdentity identity) {
            super(timing.callTimeout(), timing.callTimeout(), searchPath, identity.group());
        }
    }
}
