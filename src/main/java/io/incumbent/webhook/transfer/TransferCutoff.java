package io.incumbent.webhook.transfer;

import io.incumbent.platform.database.connection.ConnectionPool.Work;
import io.incumbent.platform.logging.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Aborts a transfer of large bodies in a single message if the link turns out to be slow. Such a transfer keeps the
 * link's queue full, which delays the election's renewals. The server cannot always interrupt a message.
 */
public final class TransferCutoff {

    private static final Log LOG = Log.of(TransferCutoff.class);

    /** A webhook's request has timed out by then, and the leader has missed at most one renewal. */
    private static final Duration LIMIT = Duration.ofMillis(2500);

    private final Connection connection;
    private final CountDownLatch finished = new CountDownLatch(1);

    private TransferCutoff(Connection connection) {
        this.connection = connection;
    }

    /** Runs work that is safe to repeat in parts. If it takes too long, it fails as if the connection were lost. */
    public static <T> T run(Connection connection, Work<T> work) throws SQLException {
        var cutoff = new TransferCutoff(connection);
        Thread.startVirtualThread(cutoff::watch);
        try {
            return work.run(connection);
        } finally {
            cutoff.finish();
        }
    }

    private void watch() {
        try {
            if (!finished.await(LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
                abortUnlessFinished();
            }
        } catch (SQLException e) {
            LOG.debug("failed to abort a slow transfer", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Excludes {@link #finish}, after which the connection can belong to another caller. */
    private synchronized void abortUnlessFinished() throws SQLException {
        if (finished.getCount() > 0) {
            connection.unwrap(Connection.class).abort(Runnable::run);
        }
    }

    private synchronized void finish() {
        finished.countDown();
    }
}
