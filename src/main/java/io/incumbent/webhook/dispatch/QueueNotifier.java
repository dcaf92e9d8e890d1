package io.incumbent.webhook.dispatch;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;

/**
 * Notifies the other instances that signals have been stored. Calls in quick succession share one notification.
 *
 * <p>The notification is sent after the commit and never in the same transaction, because PostgreSQL serializes the
 * commits of transactions that use NOTIFY.
 */
final class QueueNotifier {

    private static final Log LOG = Log.of(QueueNotifier.class);

    private static final Duration MIN_INTERVAL = Duration.ofMillis(20);

    private final ConnectionPool connections;
    private final BatchQueue<String> requests;

    QueueNotifier(ConnectionPool connections, Executor threads, Loops loops) {
        this.connections = connections;
        this.requests = new BatchQueue<>(
                "notifications",
                /* workerCount= */ 1,
                /* maxBatchSize= */ Integer.MAX_VALUE,
                /* sizeInBytes= */ _ -> 0,
                groups -> Set.copyOf(groups).forEach(this::send),
                threads,
                loops);
    }

    /** Sends a notification, or coalesces it with the next one if one was just sent. Does not block. */
    void notifyInstances(String group) {
        requests.add(group);
    }

    private void send(String group) {
        try {
            connections.withConnection(
                    connection -> Sql.execute(connection, "SELECT pg_notify(?, ?)", QueueSubscriber.CHANNEL, group));
        } catch (SQLException | RuntimeException e) {
            // The other instances still find the signals by polling.
            LOG.debug("failed to notify other instances of new signals", e);
        }
        LockSupport.parkNanos(MIN_INTERVAL.toNanos());
    }
}
