package io.incumbent.webhook.query;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.incumbent.webhook.signal.EmbeddedJson;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.SignalIds;
import io.incumbent.webhook.signal.StoredHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Singleton;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Implements the signal queries for PostgreSQL. */
@Singleton
public class PostgresSignalQueries implements SignalQueries {

    private static final String FILE = "webhook/queries.sql";
    private static final SqlStatement SELECT_ENTRIES =
            SqlStatement.load(FILE, "select_entries").uncached();
    private static final SqlStatement SELECT_DETAILS = SqlStatement.load(FILE, "select_details");
    private static final SqlStatement SELECT_TIME_SINCE_QUEUED = SqlStatement.load(FILE, "select_time_since_queued");
    private static final SqlStatement SELECT_SOURCES = SqlStatement.load(FILE, "select_sources");
    private static final SqlStatement SELECT_BODY_SIZE =
            SqlStatement.of("SELECT max(octet_length(body)) FROM signals WHERE id = :id");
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
    public Optional<Details> findById(UUID id) {
        var query = forGroup(SELECT_DETAILS).with("id", id);
        return runner.query(query, PostgresSignalQueries::readDetails).stream().findFirst();
    }

    @Override
    public int bodySize(UUID id) {
        return runner.query(SELECT_BODY_SIZE.with("id", id), row -> row.getInt(1))
                .getFirst();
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
        return new DeliveryHealth(state.dead(), oldestSeconds, state.failing(), state.pauses(), state.rejected());
    }

    @Override
    public List<Entry> findNewest(Filter filter, int limit) {
        var query = forGroup(SELECT_ENTRIES)
                .with("status", filter.status().map(Enum::name))
                .with("source", filter.source())
                .with("key", filter.key())
                .with("before", filter.before())
                .with("limit", limit);
        return runner.query(query, PostgresSignalQueries::readEntry);
    }

    private SqlStatement forGroup(SqlStatement query) {
        return query.with("group_name", runner.group());
    }

    private static Entry readEntry(ResultSet row) throws SQLException {
        var finishedAt = Sql.optionalInstant(row, "finished_at");
        return new Entry(
                row.getObject("id", UUID.class),
                row.getString("source"),
                row.getString("key"),
                Sql.optionalString(row, "ordering_key"),
                row.getString("status"),
                Sql.instant(row, "received_at"),
                row.getString("received_by"),
                optionalLong(row, "received_term"),
                finishedAt.isEmpty() ? Sql.optionalInstant(row, "due_at") : Optional.empty(),
                row.getInt("attempt"),
                finishedAt,
                Sql.optionalString(row, "detail"));
    }

    private static Details readDetails(ResultSet row) throws SQLException {
        var entry = readEntry(row);
        var body = row.getBytes("body");
        boolean json = row.getBoolean("json");
        return new Details(
                entry,
                Sql.optionalString(row, "content_type"),
                Sql.optionalString(row, "traceparent"),
                Sql.optionalString(row, "tracestate"),
                Sql.optionalInstant(row, "retried_at"),
                Sql.optionalString(row, "retried_by"),
                Stream.concat(pastAttempts(row), currentAttempt(row, entry).stream())
                        .toList(),
                Sql.optionalString(row, "headers").map(StoredHeaders::new).map(StoredHeaders::values),
                json ? Optional.empty() : Optional.of(body),
                json ? new EmbeddedJson(new SignalBody(body)) : EmbeddedJson.NULL);
    }

    /** Reads the earlier attempts, which are stored in the same JSON format that the API returns. */
    private static Stream<Attempt> pastAttempts(ResultSet row) throws SQLException {
        return new JsonArray(row.getString("past"))
                .stream().map(attempt -> ((JsonObject) attempt).mapTo(Attempt.class));
    }

    /**
     * Reads the most recent attempt from the claim columns. Returns empty if that attempt failed, because it is then
     * already in {@code past}. Also returns empty if the signal is queued, was never claimed, or has a status from a
     * newer version.
     */
    private static Optional<Attempt> currentAttempt(ResultSet row, Entry entry) throws SQLException {
        var claimedAt = Sql.optionalInstant(row, "claimed_at");
        boolean hasCurrentAttempt = DeliveryStatus.of(entry.status())
                .filter(status -> status != DeliveryStatus.QUEUED && status != DeliveryStatus.FAILED)
                .isPresent();
        if (!hasCurrentAttempt || claimedAt.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Attempt(
                entry.attempt(),
                row.getString("claimed_by"),
                optionalLong(row, "claimed_term"),
                claimedAt.get(),
                entry.finishedAt(),
                entry.status().toLowerCase(Locale.ROOT),
                entry.finishedAt().flatMap(_ -> entry.detail())));
    }

    private static Optional<Long> optionalLong(ResultSet row, String column) throws SQLException {
        return Optional.ofNullable(row.getObject(column, Long.class));
    }
}
