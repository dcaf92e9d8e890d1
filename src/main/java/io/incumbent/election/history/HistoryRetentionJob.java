package io.incumbent.election.history;

import io.incumbent.election.FenceException;
import io.incumbent.election.HistoryCleanup;
import io.incumbent.election.Leadership;
import io.incumbent.election.history.HistoryRetention.DeletedRows;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.RetentionJob;
import io.incumbent.platform.loop.StopCheck;
import jakarta.inject.Singleton;
import java.time.Duration;

/**
 * Deletes terms that ended longer ago than {@code incumbent.history.retention}, and instances that have sent no
 * heartbeat for {@code incumbent.history.instance-retention}. Only the leader deletes rows.
 */
@Singleton
final class HistoryRetentionJob implements RetentionJob, HistoryCleanup {

    private static final Log LOG = Log.of(HistoryRetentionJob.class);

    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private final Leadership leadership;
    private final HistoryRetention retention;

    HistoryRetentionJob(Leadership leadership, HistoryRetention retention) {
        this.leadership = leadership;
        this.retention = retention;
    }

    @Override
    public String name() {
        return "HistoryRetention";
    }

    @Override
    public Duration shortestRetention() {
        return retention.shortestRetention();
    }

    @Override
    public void run(StopCheck stopCheck) throws InterruptedException {
        boolean mayHaveMore = deleteBatch();
        while (mayHaveMore && !stopCheck.awaitStop(BATCH_DELAY)) {
            mayHaveMore = deleteBatch();
        }
    }

    @Override
    public void deleteOneBatch() {
        var _ = deleteBatch();
    }

    /** Deletes one batch and returns whether more expired rows may remain. */
    private boolean deleteBatch() {
        try {
            var result = leadership.runFenced((connection, _) -> retention.deleteBatch(connection));
            var deleted = result.committed().orElse(DeletedRows.NONE);
            if (!deleted.equals(DeletedRows.NONE)) {
                LOG.info(LogMessage.of("deleted history rows past their retention period")
                        .with("leaderships", deleted.terms())
                        .with("instances", deleted.instances()));
                return deleted.mayHaveMore();
            }
        } catch (FenceException | PoolExhaustedException e) {
            LOG.debug("failed to delete old history rows", e); // The next scheduled run retries the deletion.
        }
        return false;
    }
}
