package io.incumbent.webhook.search;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.parse.SourceResolver;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.incumbent.webhook.signal.EmbeddedJson;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.StoredHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Implements the search for signals in PostgreSQL. */
@Singleton
public class PostgresSignalSearch implements SignalSearch {

    private static final String FILE = "webhook/search.sql";
    private static final SqlStatement SELECT_ENTRIES =
            SqlStatement.load(FILE, "select_entries").uncached();
    private static final SqlStatement SELECT_DETAILS = SqlStatement.load(FILE, "select_details");
    private static final SqlStatement SELECT_BODY_SIZE =
            SqlStatement.of("SELECT max(octet_length(body)) FROM signals WHERE id = :id");

    private final QueryRunner runner;
    private final SignalScan scan;
    private final EventTypes eventTypes;

    @Inject
    PostgresSignalSearch(QueryRunner runner, SignalScan scan, SourceResolver sources) {
        this(runner, scan, sources.settingsByName());
    }

    public PostgresSignalSearch(QueryRunner runner, SignalScan scan, Map<String, Source> sources) {
        this.runner = runner;
        this.scan = scan;
        this.eventTypes = new EventTypes(sources);
    }

    @Override
    public Page find(SignalFilter filter, Optional<UUID> cursor, int limit) {
        var found = scan.find(filter, cursor, limit);
        var ids = found.matches().stream().flatMap(Matches::ids).toList();
        // A signal may have changed its status since the scan has found it.
        var signals = entries(ids).stream()
                .filter(entry -> filter.status().isEmpty() || filter.status().equals(DeliveryStatus.of(entry.status())))
                .toList();
        return new Page(signals, found.next());
    }

    @Override
    public Count count(SignalFilter filter, Optional<UUID> cursor) {
        var found = scan.count(filter, cursor);
        var statuses = Matches.countByStatus(found.matches());
        return new Count(statuses.values().stream().mapToLong(Long::longValue).sum(), statuses, found.next());
    }

    @Override
    public List<Entry> entries(List<UUID> ids) {
        if (ids.isEmpty()) {
            return List.of();
        }
        var signals = ids.toArray(UUID[]::new);
        var types = eventTypes.read(runner, signals);
        return runner.query(SELECT_ENTRIES.with("signals", signals), row -> readEntry(row, types));
    }

    @Override
    public Optional<Details> findById(UUID id) {
        var types = eventTypes.read(runner, id);
        var query = SELECT_DETAILS.with("group_name", runner.group()).with("id", id);
        return runner.query(query, row -> readDetails(row, types)).stream().findFirst();
    }

    @Override
    public int bodySize(UUID id) {
        return runner.query(SELECT_BODY_SIZE.with("id", id), row -> row.getInt(1))
                .getFirst();
    }

    private static Entry readEntry(ResultSet row, Map<UUID, String> types) throws SQLException {
        var finishedAt = Sql.optionalInstant(row, "finished_at");
        var id = row.getObject("id", UUID.class);
        return new Entry(
                id,
                row.getString("source"),
                row.getString("key"),
                Optional.ofNullable(types.get(id)),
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

    private static Details readDetails(ResultSet row, Map<UUID, String> types) throws SQLException {
        var entry = readEntry(row, types);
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
                Sql.optionalString(row, "headers").map(text -> new StoredHeaders(StoredHeaders.decode(text)).values()),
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
