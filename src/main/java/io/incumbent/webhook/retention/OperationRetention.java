package io.incumbent.webhook.retention;

import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.loop.RetentionJob;
import io.incumbent.platform.loop.StopCheck;
import jakarta.inject.Singleton;
import java.time.Duration;

/** Deletes expired bulk operations and dry runs, with the lists of their signals. Only the leader deletes rows. */
@Singleton
final class OperationRetention implements RetentionJob {

    private static final SqlStatement DELETE_BATCH =
            SqlStatement.load("webhook/bulk_operations.sql", "delete_expired").uncached();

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
        var statement = DELETE_BATCH.with("group_name", group).with("limit", Retention.MAX_BATCH_SIZE);
        // The statement needs no position. It only returns whether anything had expired.
        new FencedBatches(leadership, name())
                .run(
                        stopCheck,
                        true,
                        (connection, _) -> statement
                                .queryFirst(connection, row -> row.getBoolean(1))
                                .filter(found -> found));
    }
}
