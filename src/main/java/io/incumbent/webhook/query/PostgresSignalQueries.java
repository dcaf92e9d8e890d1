package io.incumbent.webhook.query;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.signal.SignalIds;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Implements the signal queries for PostgreSQL. */
@Singleton
public class PostgresSignalQueries implements SignalQueries {

    private static final String FILE = "webhook/queries.sql";
    private static final SqlStatement SELECT_TIME_SINCE_QUEUED = SqlStatement.load(FILE, "select_time_since_queued");
    private static final SqlStatement SELECT_SOURCES = SqlStatement.load(FILE, "select_sources");
    private static final SqlStatement SELECT_TRAFFIC = SqlStatement.load(FILE, "select_traffic");
    private static final SqlStatement SELECT_OLDEST_WAITING = SqlStatement.load(FILE, "select_oldest_waiting");

    private final QueryRunner runner;

    public PostgresSignalQueries(QueryRunner runner) {
        this.runner = runner;
    }

    @Override
    public String recentTrafficJson() {
        var since = SignalIds.lowerBound(Instant.now().minus(Duration.ofHours(1)));
        var query = forGroup(SELECT_TRAFFIC).with("since", since);
        return runner.query(query, row -> row.getString(1)).getFirst();
    }

    @Override
    public Optional<Queued> findQueued(UUID id) {
        var query = forGroup(SELECT_TIME_SINCE_QUEUED).with("id", id);
        return runner.query(query, row -> new Queued(row.getString(1), Duration.ofMillis(row.getLong(2)))).stream()
                .findFirst();
    }

    @Override
    public QueueCounts counts() {
        return runner.query(QueueCounts.statement(runner.group()), QueueCounts::fromRow)
                .getFirst();
    }

    @Override
    public List<String> sources(int limit) {
        return runner.query(forGroup(SELECT_SOURCES).with("limit", limit), row -> row.getString(1));
    }

    @Override
    public DeliveryHealth health() {
        var state = DeliveryState.read(runner);
        double oldestSeconds = runner.query(forGroup(SELECT_OLDEST_WAITING), row -> row.getLong(1) / 1e3)
                .getFirst();
        return new DeliveryHealth(
                state.dead(),
                oldestSeconds,
                state.failing(),
                state.pauses(),
                state.rejected(),
                RejectedWebhooks.readUnauthenticated(runner));
    }

    private SqlStatement forGroup(SqlStatement query) {
        return query.with("group_name", runner.group());
    }
}
