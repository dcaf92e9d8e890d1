package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.logging.DurationText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.lang3.compare.ComparableUtils;
import org.jspecify.annotations.Nullable;

/**
 * Obtains connections from Agroal, each on a separate thread.
 *
 * <p>When a direct caller times out or is interrupted, Agroal closes the connection that it is opening or validating.
 * With a slow server, no caller would ever get a connection. This class lets the attempt finish in the background, so
 * the next caller can use the connection. The attempt holds the original caller's permit until then, so there are never
 * more connections than permits.
 */
final class ConnectionOpener {

    /**
     * The minimum connection timeout. A caller may acquire its permit just before its deadline, and still needs time to
     * fetch an idle connection.
     */
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);

    private final AgroalDataSource pool;
    private final Semaphore permits;
    private final Executor executor;
    private final AtomicInteger abandonedAttempts = new AtomicInteger();

    ConnectionOpener(AgroalDataSource pool, Semaphore permits, Executor executor) {
        this.pool = pool;
        this.permits = permits;
        this.executor = executor;
    }

    /**
     * Returns a connection for a caller that holds a permit. The caller keeps the permit on success. On failure, this
     * class releases the permit.
     *
     * @param hasIdleConnection whether the pool has a recently used idle connection. Such a connection needs no I/O, so
     *     it is fetched on the calling thread.
     * @throws SQLException if no connection is available in time
     */
    Connection connect(Duration maxWait, boolean hasIdleConnection) throws SQLException {
        var pending = new CompletableFuture<Connection>();
        var timeout = ComparableUtils.max(maxWait, MIN_TIMEOUT);
        try {
            Executor opener = hasIdleConnection ? Runnable::run : executor;
            opener.execute(() -> open(pending));
        } catch (RuntimeException | Error e) {
            // The thread could not be started. Fail the attempt here so that its permit is released.
            pending.completeExceptionally(e);
        }
        try {
            return pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw releasePermitAfter(e);
        } catch (TimeoutException e) {
            return getNowOrCancel(
                    pending, unreachable("could not get a connection within " + DurationText.of(timeout), e));
        } catch (InterruptedException e) {
            return getNowOrCancel(pending, interrupted(e));
        }
    }

    /**
     * Throws if the database is unresponsive. Callers use this after they time out waiting for a permit, to distinguish
     * an outage from a busy pool.
     *
     * @throws SQLException if earlier connection attempts are still waiting for the database to respond
     */
    void requireResponsive(Duration waited) throws SQLException {
        if (abandonedAttempts.get() > 0) {
            throw unreachable(
                    "could not get a connection within " + DurationText.of(waited)
                            + ": PostgreSQL is not responding to connection attempts",
                    null);
        }
    }

    static SQLException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return unreachable("interrupted while waiting for a connection", e);
    }

    private void open(CompletableFuture<Connection> pending) {
        try {
            var connection = pool.getConnection();
            if (!pending.complete(connection)) { // The caller has abandoned the attempt.
                connection.close();
                finishAbandonedAttempt();
            }
        } catch (SQLException | RuntimeException | Error e) {
            if (!pending.completeExceptionally(e)) {
                finishAbandonedAttempt();
            }
        }
    }

    /**
     * Returns the connection if the attempt has just completed. Otherwise, cancels the attempt and throws
     * {@code reason}. The opening thread then releases the permit.
     */
    private Connection getNowOrCancel(CompletableFuture<Connection> pending, SQLException reason) throws SQLException {
        abandonedAttempts.incrementAndGet();
        if (pending.cancel(false)) {
            throw reason;
        }
        abandonedAttempts.decrementAndGet();
        if (pending.isCompletedExceptionally()) {
            throw releasePermitAfter(new ExecutionException(pending.exceptionNow()));
        }
        return pending.resultNow();
    }

    private void finishAbandonedAttempt() {
        abandonedAttempts.decrementAndGet();
        permits.release();
    }

    private SQLException releasePermitAfter(ExecutionException e) {
        permits.release();
        // Agroal's own exceptions, such as its acquisition timeout, have no SQL state.
        return e.getCause() instanceof SQLException sqlException && sqlException.getSQLState() != null
                ? sqlException
                : unreachable("could not open a connection: " + e.getCause(), e);
    }

    static SQLException unreachable(String message, @Nullable Throwable cause) {
        return new SQLTransientConnectionException(message, SqlStates.UNABLE_TO_CONNECT, cause);
    }
}
