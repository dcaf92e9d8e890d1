package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSource.FlushMode;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogRateLimiter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.commons.lang3.compare.ComparableUtils;
import org.postgresql.PGConnection;

/**
 * Lends connections for regular traffic, one unit of work at a time. A transaction that the work leaves open is rolled
 * back. The work must not change session settings; see {@link PoolSession}.
 *
 * <p>Callers queue in this class rather than in Agroal, whose queue has three drawbacks. It has a single timeout for
 * all callers, an interrupted caller delays the following ones by up to a second, and waiting callers are not woken
 * when a broken connection frees capacity. The queue in this class is fair, gives each caller its own timeout, and is
 * not affected by interrupts of other callers.
 *
 * <p>A caller that holds a permit always finds an idle connection or the capacity to open one, so it never waits in
 * Agroal's queue. {@link ConnectionOpener} then obtains the connection.
 */
@Singleton
@Startup // Rejects an invalid configuration at startup instead of at the first request.
public class ConnectionPool {

    private static final Log LOG = Log.of(ConnectionPool.class);

    private static final Duration MIN_VALIDATION_INTERVAL = Duration.ofSeconds(1);

    /** A connection that was used within this window does not need to be validated. */
    private static final Duration RECENT_USE_WINDOW = Duration.ofMillis(100);

    /**
     * The total time that a connection may spend running work before its cached query plans are discarded. Otherwise, a
     * plan created while a table was small would keep using sequential scans after the table has grown.
     */
    private static final Duration PLAN_CACHE_RESET_THRESHOLD = Duration.ofSeconds(1);

    private final Map<PGConnection, Long> busyNanos = Collections.synchronizedMap(new WeakHashMap<>());
    private final AgroalDataSource pool;
    private final Duration acquisitionTimeout;
    private final Duration statementTimeout;
    private final int size;
    private final Semaphore permits;
    private final ConnectionOpener opener;
    private final PoolMeters meters;
    private volatile long lastReleaseNanos = System.nanoTime() - RECENT_USE_WINDOW.toNanos();
    private volatile boolean expectsTraffic = true;
    private final LogRateLimiter validationLimit = new LogRateLimiter(MIN_VALIDATION_INTERVAL, System::nanoTime);

    /** @throws ConfigurationException if the initial size exceeds the maximum size */
    public ConnectionPool(AgroalDataSource pool, PoolConfig config, MeterRegistry registry) {
        this.pool = pool;
        var sizes = pool.getConfiguration().connectionPoolConfiguration();
        ConfigRules.requireNotAbove(
                "incumbent.pool.initial-size", sizes.initialSize(), "incumbent.pool.max-size", sizes.maxSize());
        this.acquisitionTimeout = config.acquisitionTimeout();
        this.statementTimeout = config.statementTimeout();
        this.size = sizes.maxSize();
        this.permits = new Semaphore(size, true);
        this.opener = new ConnectionOpener(pool, permits, Thread::startVirtualThread);
        this.meters = new PoolMeters(registry, permits, size);
    }

    public int size() {
        return size;
    }

    public Duration statementTimeout() {
        return statementTimeout;
    }

    /** Returns the number of times that a connection has been borrowed. */
    public long borrowCount() {
        return pool.getMetrics().acquireCount();
    }

    /** Declares that this instance neither serves requests nor delivers signals, so the pool is normally empty. */
    public void expectNoTraffic() {
        expectsTraffic = false;
    }

    public boolean expectsTraffic() {
        return expectsTraffic;
    }

    public PoolState state() {
        int inUse = size - permits.availablePermits();
        return new PoolState(
                "traffic",
                size,
                inUse,
                permits.getQueueLength(),
                inUse >= size ? meters.exhaustedSince() : Optional.empty());
    }

    /** Calls {@link #withConnection(Duration, Work)} with the configured acquisition timeout. */
    public <T> T withConnection(Work<T> work) throws SQLException {
        return withConnection(acquisitionTimeout, work);
    }

    /**
     * Runs {@code work} on a dedicated connection that starts in autocommit mode. This method is thread-safe. An
     * interrupt cancels the wait for a connection, and on a virtual thread it also aborts a running statement.
     *
     * @param maxWait how long to wait for a connection, capped at the configured acquisition timeout
     * @throws PoolExhaustedException if no connection became free in time, in which case the work was not started
     * @throws SQLException if the work throws it, or if no connection could be opened and the work was not started
     */
    public <T> T withConnection(Duration maxWait, Work<T> work) throws SQLException {
        var connection = borrow(ComparableUtils.min(maxWait, acquisitionTimeout));
        long startNanos = System.nanoTime();
        boolean broken = false;
        boolean roleMayBeDropped = false;
        try {
            return work.run(connection);
        } catch (SQLException | RuntimeException e) {
            var cause = e instanceof SQLException ? e : e.getCause();
            broken = cause instanceof SQLException failure && SqlStates.isConnectionLost(failure);
            roleMayBeDropped = cause instanceof SQLException failure && SqlStates.mayBeDroppedRole(failure);
            throw e;
        } finally {
            release(connection, broken, System.nanoTime() - startNanos);
            if (broken || roleMayBeDropped) { // Either problem may affect the other connections too.
                validateIdleConnections();
            }
        }
    }

    /**
     * Like {@link #withConnection(Work)}, but does not leave a connection open in a pool that was empty. Use this for
     * infrequent work that an idle instance also performs.
     */
    public <T> T withTemporaryConnection(Work<T> work) throws SQLException {
        boolean wasEmpty = pool.getMetrics().availableCount() == 0 && permits.availablePermits() == size;
        long borrowCountBefore = borrowCount();
        try {
            return withConnection(work);
        } finally {
            if (wasEmpty && borrowCount() == borrowCountBefore + 1) { // No other caller has used the pool since.
                pool.flush(FlushMode.IDLE);
            }
        }
    }

    /**
     * Evicts invalid idle connections. Validation is the only way to detect that the PostgreSQL server has become a
     * replica. It runs at most once per second, because Agroal does not wake a waiting caller after validating a
     * connection.
     */
    private void validateIdleConnections() {
        if (validationLimit.tryAcquire("idle").isPresent()) {
            pool.flush(FlushMode.INVALID);
        }
    }

    private Connection borrow(Duration maxWait) throws SQLException {
        long startNanos = System.nanoTime();
        acquirePermit(maxWait, startNanos);
        long now = System.nanoTime();
        boolean hasRecentConnection = now - lastReleaseNanos < RECENT_USE_WINDOW.toNanos()
                && pool.getMetrics().availableCount() > 0;
        return opener.connect(maxWait.minusNanos(now - startNanos), hasRecentConnection);
    }

    private void acquirePermit(Duration maxWait, long startNanos) throws SQLException {
        try {
            // Pass a timeout of zero, because tryAcquire() without a timeout would overtake waiting callers.
            if (permits.tryAcquire(0, TimeUnit.NANOSECONDS)) {
                meters.recordImmediateAcquisition();
                return;
            }
            if (!permits.tryAcquire(maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
                var waited = Duration.ofNanos(System.nanoTime() - startNanos);
                opener.requireResponsive(waited);
                throw meters.recordTimeout(waited);
            }
            meters.recordWait(Duration.ofNanos(System.nanoTime() - startNanos));
        } catch (InterruptedException e) {
            throw ConnectionOpener.interrupted(e);
        }
    }

    /** Returns a connection to the pool. Errors are only logged, so that they do not change the caller's result. */
    private void release(Connection connection, boolean broken, long elapsedNanos) {
        try (connection) {
            if (!broken && reset(connection, elapsedNanos)) {
                lastReleaseNanos = System.nanoTime();
            } else {
                PoolSession.close(connection);
            }
        } catch (SQLException e) {
            LOG.debug("failed to return a connection to the pool", e);
        } finally {
            permits.release();
        }
    }

    /**
     * Prepares a connection for reuse and returns whether that succeeded. A round trip is needed only to roll back an
     * open transaction or to discard cached query plans. Behind a pooler such as PgBouncer, no plans are cached.
     */
    private boolean reset(Connection connection, long elapsedNanos) {
        try {
            rollBack(connection);
            var session = connection.unwrap(PGConnection.class);
            boolean cachesPlans = session.getPrepareThreshold() != 0;
            if (cachesPlans
                    && busyNanos.merge(session, elapsedNanos, Long::sum) > PLAN_CACHE_RESET_THRESHOLD.toNanos()) {
                busyNanos.remove(session);
                Sql.execute(connection, "DISCARD PLANS");
            }
            return true;
        } catch (SQLException e) {
            LOG.debug("closing a connection that could not be reset", e);
            return false;
        }
    }

    /** Rolls back any open transaction, and leaves the connection in autocommit mode. */
    static void rollBack(Connection connection) throws SQLException {
        // A transaction that an SQL statement started can be rolled back only with autocommit off. Turning autocommit
        // off does not commit anything.
        connection.setAutoCommit(false);
        connection.rollback();
        connection.setAutoCommit(true);
    }

    /** A unit of work on a borrowed connection. It must not close the connection or keep a reference to it. */
    @FunctionalInterface
    public interface Work<T> {
        T run(Connection connection) throws SQLException;
    }
}
