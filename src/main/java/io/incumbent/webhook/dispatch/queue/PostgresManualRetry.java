package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.webhook.signal.LocalWakeup;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.UUID;

/**
 * Implements manual retries in PostgreSQL. Rows are selected by status and locked, so a concurrent claim or outcome is
 * never overwritten.
 */
@Singleton
class PostgresManualRetry implements ManualRetry {

    private static final Log LOG = Log.of(PostgresManualRetry.class);

    private static final String FILE = "webhook/manual_retry.sql";
    private static final SqlStatement RETRY_LISTED =
            SqlStatement.load(FILE, "retry_listed").uncached();
    private static final SqlStatement RETRY_SELECTED =
            SqlStatement.load(FILE, "retry_selected").uncached();
    private static final SqlStatement ANY_SELECTED =
            SqlStatement.load(FILE, "any_selected").uncached();

    private static final String SELECT_STATUS = "SELECT status FROM deliveries WHERE signal = ? AND group_name = ?";

    private final ConnectionPool connections;
    private final String group;
    private final LocalWakeup wakeup;

    PostgresManualRetry(ConnectionPool connections, InstanceIdentity identity, LocalWakeup wakeup) {
        this.connections = connections;
        this.group = identity.group();
        this.wakeup = wakeup;
    }

    @Override
    public RetryResult retry(UUID signal, String requestedBy) throws SQLException {
        var update = RETRY_LISTED
                .with("group_name", group)
                .with("signals", new UUID[] {signal})
                .with("statuses", new String[] {"FAILED", "DEAD", "COMPLETED"})
                .with("requested_by", requestedBy);
        int updated = connections.withConnection(update::execute);
        if (updated == 0) {
            var status = connections.withConnection(connection ->
                    Sql.queryFirst(connection, SELECT_STATUS, row -> row.getString("status"), signal, group));
            return status.<RetryResult>map(RetryResult.NotRetryable::new).orElseGet(RetryResult.NotFound::new);
        }

        LOG.info(LogMessage.of("signal retried manually").with("signal", signal).with("by", requestedBy));
        wakeup.notifySignalsDue();
        return new RetryResult.Queued();
    }

    @Override
    public BulkResult retry(Selection selection, int limit, String requestedBy) throws SQLException {
        var update =
                withSelection(RETRY_SELECTED, selection).with("limit", limit).with("requested_by", requestedBy);
        var result = connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            int retried = update.execute(connection);
            boolean hasMore = withSelection(ANY_SELECTED, selection).queryOne(connection, row -> row.getBoolean(1));
            connection.commit();
            return new BulkResult(retried, hasMore);
        });

        if (result.retried() > 0) {
            LOG.info(LogMessage.of("signals retried manually")
                    .with("count", result.retried())
                    .with("status", selection.status())
                    .with("by", requestedBy));
            wakeup.notifySignalsDue();
        }
        return result;
    }

    private SqlStatement withSelection(SqlStatement statement, Selection selection) {
        return statement
                .with("group_name", group)
                .with("status", selection.status().name())
                .with("source", selection.source())
                .with("error", selection.error())
                .with("exact_error", selection.exactError())
                .with("received_after", selection.receivedAfter())
                .with("received_before", selection.receivedBefore())
                .with("attempted_before", selection.attemptedBefore());
    }
}
