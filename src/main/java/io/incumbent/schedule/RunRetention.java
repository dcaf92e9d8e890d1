package io.incumbent.schedule;

import io.incumbent.election.FenceException;
import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.RetentionJob;
import io.incumbent.platform.loop.StopCheck;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Deletes old runs with their output, and the rows of retired jobs and former hosts. Runs are kept for
 * {@code incumbent.history.retention}, but a frequent job keeps only its recent ones. Only the leader deletes rows.
 */
@Singleton
final class RunRetention implements RetentionJob {

    private static final Log LOG = Log.of(RunRetention.class);

    /** A run is deleted early if it is older than this, and not among the {@link #KEPT_RUNS} latest of its job. */
    static final Duration RECENT = Duration.ofDays(7);

    static final int KEPT_RUNS = 1000;

    private static final int BATCH_SIZE = 1000;
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private static final SqlStatement SELECT_NEXT_JOB = SqlStatement.load(ScheduleTable.FILE, "select_next_job");
    private static final SqlStatement DELETE_RUNS = SqlStatement.load(ScheduleTable.FILE, "delete_runs");
    private static final SqlStatement DELETE_UNUSED = SqlStatement.load(ScheduleTable.FILE, "delete_unused");

    private final Leadership leadership;
    private final InstanceIdentity identity;
    private final Duration retention;

    RunRetention(
            Leadership leadership,
            InstanceIdentity identity,
            @ConfigProperty(name = "incumbent.history.retention") Duration retention) {
        this.leadership = leadership;
        this.identity = identity;
        this.retention = retention;
    }

    @Override
    public String name() {
        return "RunRetention";
    }

    @Override
    public Duration shortestRetention() {
        return retention;
    }

    @Override
    public void run(StopCheck stopCheck) throws InterruptedException {
        try {
            var finishedJob = Optional.of("");
            while (finishedJob.isPresent() && !stopCheck.awaitStop(BATCH_DELAY)) {
                var after = finishedJob.get();
                finishedJob = leadership
                        .runFenced((connection, _) -> deleteBatch(connection, after))
                        .committed()
                        .flatMap(job -> job);
            }
        } catch (FenceException | PoolExhaustedException e) {
            LOG.debug("failed to delete old runs", e); // The next scheduled run retries the deletion.
        }
    }

    /** Works on the first job after the given one. Returns the last job that is finished, or empty if all are. */
    private Optional<String> deleteBatch(Connection connection, String after) throws SQLException {
        var job = SELECT_NEXT_JOB
                .with("group_name", identity.group())
                .with("after", after)
                .queryFirst(connection, row -> row.getString("job"));
        if (job.isEmpty()) {
            withBatch(DELETE_UNUSED).execute(connection);
            return job;
        }
        int deleted = withBatch(DELETE_RUNS)
                .with("job", job.get())
                .with("recent_ms", RECENT)
                .with("kept", KEPT_RUNS)
                .execute(connection);
        return deleted == BATCH_SIZE ? Optional.of(after) : job;
    }

    private SqlStatement withBatch(SqlStatement statement) {
        return statement
                .with("group_name", identity.group())
                .with("retention_ms", retention)
                .with("limit", BATCH_SIZE);
    }
}
