package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.incumbent.platform.database.driver.PostgresFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the election's connection pool, keeps it small, and tracks how long it has been exhausted.
 *
 * <p>The election's calls are short but often start at the same moment. To reuse one connection, a call waits briefly
 * for the others to finish, which is usually faster than opening a connection. If the wait times out, the call uses
 * another connection, so a hung call delays the others only by the wait and the time to connect. A call waits even if a
 * spare connection is already open, because that connection would otherwise stay in use and never be closed as idle.
 */
public final class MonitoredPool {

    private final AgroalDataSource pool;
    private final Duration sharingTimeout;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition returned = lock.newCondition();
    private int borrowers; // Guarded by lock.
    private volatile @Nullable Instant exhaustedSince;

    /**
     * @param pool must have metrics enabled
     * @param sharingTimeout how long a call waits for other calls before it uses another connection
     */
    public MonitoredPool(AgroalDataSource pool, Duration sharingTimeout) {
        this.pool = pool;
        this.sharingTimeout = sharingTimeout;
    }

    /** Runs {@code work} on a connection that no other call uses at the same time. */
    public <T> T withConnection(ConnectionPool.Work<T> work) throws SQLException {
        waitAndAddBorrower();
        try (var connection = getConnection()) {
            return work.run(connection);
        } finally {
            removeBorrower();
        }
    }

    private void waitAndAddBorrower() throws SQLException {
        lock.lock();
        try {
            long remainingNanos = sharingTimeout.toNanos();
            while (borrowers > 0 && remainingNanos > 0) {
                remainingNanos = returned.awaitNanos(remainingNanos);
            }
            borrowers++;
        } catch (InterruptedException e) {
            throw ConnectionOpener.interrupted(e);
        } finally {
            lock.unlock();
        }
    }

    private void removeBorrower() {
        lock.lock();
        try {
            borrowers--;
            returned.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private Connection getConnection() throws SQLException {
        try {
            var connection = pool.getConnection();
            exhaustedSince = null;
            return connection;
        } catch (SQLException e) {
            // Agroal reports the same timeout for a slow server, so also check that all connections are in use.
            if (PostgresFailure.of(e) == PostgresFailure.NO_CONNECTION_IN_TIME && isFull()) {
                exhaustedSince = Objects.requireNonNullElseGet(exhaustedSince, Instant::now);
            }
            throw e;
        }
    }

    public boolean isFull() {
        return inUse() >= size();
    }

    public PoolState state() {
        int inUse = inUse();
        return new PoolState(
                "coordination",
                size(),
                inUse,
                (int) pool.getMetrics().awaitingCount(),
                inUse >= size() ? Optional.ofNullable(exhaustedSince) : Optional.empty());
    }

    private int inUse() {
        return (int) pool.getMetrics().activeCount();
    }

    private int size() {
        return pool.getConfiguration().connectionPoolConfiguration().maxSize();
    }
}
