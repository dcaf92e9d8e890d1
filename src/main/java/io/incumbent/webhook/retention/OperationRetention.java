package io.incumbent.webhook.retention;

import io.incumbent.election.FenceException;
import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.RetentionJob;
import io.incumbent.platform.loop.StopCheck;
import jakarta.inject.Singleton;
import java.time.Duration;

/** Deletes expired bulk operations and dry runs, with the lists of their signals. Only the leader deletes rows. */
@Singleton
final class OperationRetention implements RetentionJob {

    private static final Log LOG = Log.of(OperationRetention.class);

    private static final SqlStatement DELETE_BATCH =
            SqlStatement.load("webhook/bulk_operations.sql", "delete_expired").uncached();

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Leadership leadership;
    private final String group;

    OperationRetention(Leadership leadership, InstanceIdentity identity) {
        this.leadership = leadership;
        this.group = identity.group();
    }

    @Override
    public String name() {
        return "OperationRetention";
    }

    @Override
    public Duration shortestRetention() {
        return Duration.ofHours(1);
    }

    @Override
    public void run(StopCheck stopCheck) throws InterruptedException {
        boolean mayHaveMore = deleteBatch();
        while (mayHaveMore && !stopCheck.awaitStop(PAUSE)) {
            mayHaveMore = deleteBatch();
        }
    }

    /** Returns false if nothing has expired, or if the rest is left to the next run. */
    private boolean deleteBatch() {
        if (leadership.term().isEmpty()) {
            return false;
        }
        var statement = DELETE_BATCH.with("group_name", group).with("limit", Retention.MAX_BATCH_SIZE);
        try {
            return leadership
                    .runFenced((connection, _) -> statement.queryOne(connection, row -> row.getBoolean(1)))
                    .committed()
                    .orElse(false);
        } catch (FenceException | PoolExhaustedException e) {
            LOG.debug("failed to delete expired bulk operations", e);
            return false;
        }
    }
}
