package io.incumbent.webhook.retention;

import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.loop.RetentionJob;
import io.incumbent.platform.loop.StopCheck;
import io.incumbent.webhook.intake.SignalsConfig;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Deletes the records of requests without an idempotency key after {@code incumbent.signals.retention}, including the
 * bodies that duplicates have left there. Only the leader deletes rows.
 */
@Singleton
final class RequestRetention implements RetentionJob {

    private static final SqlStatement DELETE_BATCH =
            SqlStatement.load("webhook/maintenance.sql", "delete_expired_requests");

    /** However short the retention is, the records must outlast a resend, a buffered copy and a late confirmation. */
    private static final Duration MIN_RETENTION = Duration.ofHours(1);

    private final Leadership leadership;
    private final String group;
    private final Duration retention;

    RequestRetention(Leadership leadership, InstanceIdentity identity, SignalsConfig config) {
        this.leadership = leadership;
        this.group = identity.group();
        this.retention = ComparableUtils.max(config.retention(), MIN_RETENTION);
    }

    @Override
    public String name() {
        return "RequestRetention";
    }

    @Override
    public Duration shortestRetention() {
        return retention;
    }

    @Override
    public void run(StopCheck stopCheck) throws InterruptedException {
        var statement = DELETE_BATCH
                .with("group_name", group)
                .with("retention_ms", retention)
                .with("limit", Retention.MAX_BATCH_SIZE);
        new FencedBatches(leadership, name())
                .run(
                        stopCheck,
                        Instant.EPOCH,
                        (connection, after) -> statement
                                .with("after", after)
                                .queryFirst(connection, row -> Sql.instant(row, "last_scanned")));
    }
}
