package io.incumbent.platform.database.query;

import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.ConnectionPool.Work;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Runs short, frequent queries without costing an idle instance an additional connection. While nothing else uses the
 * traffic pool, they run on the {@link ChannelListener}'s connection if it is open, so that the pool can close its idle
 * connections. They never use the election's connections, where they could delay a renewal.
 */
@Singleton
public final class BackgroundQueries {

    /** Kept short, because requests take priority when the pool is busy. */
    private static final Duration CONNECTION_TIMEOUT = Duration.ofMillis(250);

    private final ConnectionPool pool;
    private final ChannelListener listener;
    private volatile long lastBorrowCount;

    BackgroundQueries(ConnectionPool pool, ChannelListener listener) {
        this.pool = pool;
        this.listener = listener;
    }

    /** Runs a query, which must limit its own duration and must not return null. */
    public <T> T run(Work<T> query) throws SQLException {
        try {
            if (pool.borrowCount() == lastBorrowCount) { // The pool has been unused since the previous query.
                var result = listener.tryWithConnection(query);
                if (result.isPresent()) {
                    return result.get();
                }
            }
            return pool.withConnection(CONNECTION_TIMEOUT, query);
        } finally {
            lastBorrowCount = pool.borrowCount();
        }
    }
}
