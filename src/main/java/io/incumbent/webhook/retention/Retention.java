package io.incumbent.webhook.retention;

import io.incumbent.election.FenceException;
import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.RetentionJob;
import io.incumbent.platform.loop.StopCheck;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.signal.SignalIds;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Deletes completed signals after {@code incumbent.signals.retention}, and dead-lettered signals after
 * {@code incumbent.signals.dead-retention} if that is set. Only the leader deletes rows.
 *
 * <p>The job deletes in small batches. After each batch it sleeps for as long as the batch took, so it occupies a
 * connection at most half of the time.
 */
@Singleton
final class Retention implements RetentionJob {

    private static final Log LOG = Log.of(Retention.class);

    static final int MAX_BATCH_SIZE = 500;

    /** The result if this instance is no longer the leader. It has no next ID, which ends the sweep. */
    private static final Batch EMPTY_FINAL_BATCH = new Batch(0, 0, Optional.empty());

    private static final Duration MIN_SLEEP = Duration.ofMillis(20);

    private static final SqlStatement DELETE_BATCH =
            SqlStatement.load("webhook/maintenance.sql", "delete_expired_signals");

    private final Leadership leadership;
    private final InstanceIdentity identity;
    private final SignalsConfig config;

    /**
     * The result of one statement.
     *
     * @param next the ID after which to continue, or empty if no rows remain
     */
    record Batch(int completed, int dead, Optional<UUID> next) {}

    Retention(Leadership leadership, InstanceIdentity identity, SignalsConfig config) {
        this.leadership = leadership;
        this.identity = identity;
        this.config = config;
    }

    @Override
    public String name() {
        return "Retention";
    }

    @Override
    public Duration shortestRetention() {
        return ComparableUtils.min(config.retention(), config.deadRetention().orElse(config.retention()));
    }

    @Override
    public void run(StopCheck stopCheck) throws InterruptedException {
        sweep(stopCheck);
    }

    /** Deletes all expired signals and returns their number. */
    int sweep(StopCheck stopCheck) throws InterruptedException {
        // IDs are ordered by time, so only those below beforeId can have expired. The local clock only limits this
        // range. The database clock decides which rows are deleted.
        var beforeId = SignalIds.lowerBound(Clock.systemUTC().instant().minus(shortestRetention()));
        var afterId = Optional.of(SignalIds.lowerBound(Instant.EPOCH));
        int batchSize = MAX_BATCH_SIZE;
        int completed = 0;
        int dead = 0;
        while (afterId.isPresent() && leadership.term().isPresent()) {
            long startedAt = System.nanoTime();
            var result = tryDeleteBatch(afterId.get(), beforeId, batchSize);
            if (result.isPresent()) {
                completed += result.get().completed();
                dead += result.get().dead();
                afterId = result.get().next();
                batchSize = Math.min(MAX_BATCH_SIZE, batchSize * 2);
            } else if (batchSize > 1) {
                batchSize = Math.max(1, batchSize / 4); // The batch may have failed because it took too long.
            } else {
                break; // The next sweep retries.
            }
            var batchTime = Duration.ofNanos(System.nanoTime() - startedAt);
            if (afterId.isPresent() && stopCheck.awaitStop(ComparableUtils.max(MIN_SLEEP, batchTime))) {
                break;
            }
        }
        if (completed + dead > 0) {
            LOG.info(LogMessage.of("deleted signals past their retention period")
                    .with("completed", completed)
                    .with("dead", dead));
        }
        return completed + dead;
    }

    /** Deletes one batch. Returns empty if the transaction failed, for example by exceeding the fence timeout. */
    private Optional<Batch> tryDeleteBatch(UUID afterId, UUID beforeId, int batchSize) {
        try {
            var result = leadership.runFenced((connection, _) -> deleteBatch(connection, afterId, beforeId, batchSize));
            return Optional.of(result.committed().orElse(EMPTY_FINAL_BATCH));
        } catch (FenceException | PoolExhaustedException e) {
            LOG.debug(
                    LogMessage.of("failed to delete signals past their retention period")
                            .with("batch", batchSize),
                    e);
            return Optional.empty();
        }
    }

    /**
     * Scans up to {@code batchSize} signals between the two IDs, exclusive, and deletes those that have outlived the
     * retention period for their status.
     */
    private Batch deleteBatch(Connection connection, UUID afterId, UUID beforeId, int batchSize) throws SQLException {
        return DELETE_BATCH
                .with("group_name", identity.group())
                .with("after", afterId)
                .with("before", beforeId)
                .with("limit", batchSize)
                .with("retention_ms", config.retention())
                .with("dead_retention_ms", config.deadRetention())
                .queryOne(connection, row -> readBatch(row, batchSize));
    }

    private static Batch readBatch(ResultSet row, int batchSize) throws SQLException {
        boolean mayHaveMore = row.getInt("scanned") == batchSize;
        return new Batch(
                row.getInt("completed"),
                row.getInt("dead"),
                mayHaveMore ? Optional.of(row.getObject("last_scanned", UUID.class)) : Optional.empty());
    }
}
