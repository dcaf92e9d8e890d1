package io.incumbent.election.history;

import io.incumbent.election.postgres.InstanceHeartbeatConfig;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.apache.commons.lang3.compare.ComparableUtils;

/** Deletes this group's terms and instances once their retention period has passed. */
@Singleton
public final class HistoryRetention {

    /** The maximum number of rows of each kind that one transaction deletes. */
    static final int MAX_BATCH_SIZE = 500;

    private static final Duration MIN_RETENTION = Duration.ofSeconds(1);
    private static final Duration MAX_RETENTION = Duration.ofDays(36_500);

    private static final SqlStatement DELETE_TERMS = SqlStatement.load("election/history.sql", "delete_terms");
    private static final SqlStatement DELETE_INSTANCES = SqlStatement.load("election/history.sql", "delete_instances");

    private final InstanceIdentity identity;
    private final HistoryConfig config;

    /** @throws ConfigurationException if a retention period is out of range */
    public HistoryRetention(InstanceIdentity identity, HistoryConfig config, InstanceHeartbeatConfig heartbeats) {
        this.identity = identity;
        this.config = config;

        var history = config.retention();
        var instances = config.instanceRetention();
        ConfigRules.requireBetween(
                "incumbent.history.retention", history, MIN_RETENTION, MAX_RETENTION, Duration.ofDays(365));
        ConfigRules.requireBetween(
                "incumbent.history.instance-retention", instances, MIN_RETENTION, MAX_RETENTION, Duration.ofDays(1));
        // Reject a retention shorter than stale-after, which would delete live instances between their heartbeats.
        ConfigRules.requireNotAbove(
                "incumbent.instance.stale-after",
                heartbeats.staleAfter(),
                "incumbent.history.instance-retention",
                instances);
    }

    public record DeletedRows(int terms, int instances) {

        public static final DeletedRows NONE = new DeletedRows(0, 0);

        public boolean mayHaveMore() {
            return terms == MAX_BATCH_SIZE || instances == MAX_BATCH_SIZE;
        }
    }

    public Duration shortestRetention() {
        return ComparableUtils.min(config.retention(), config.instanceRetention());
    }

    /** Deletes one batch of expired rows in the connection's current transaction. */
    public DeletedRows deleteBatch(Connection connection) throws SQLException {
        return new DeletedRows(
                withBatch(DELETE_TERMS, config.retention()).execute(connection),
                withBatch(DELETE_INSTANCES, config.instanceRetention()).execute(connection));
    }

    private SqlStatement withBatch(SqlStatement statement, Duration retention) {
        return statement
                .with("group_name", identity.group())
                .with("retention_ms", retention)
                .with("limit", MAX_BATCH_SIZE);
    }
}
