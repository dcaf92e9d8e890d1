package io.incumbent.webhook.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.signal.StoredHeaders;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the signals that match a filter, newest first. A scan is a series of short statements, so it holds neither a
 * connection nor a snapshot for long, and other queries get their turn in between.
 */
@Singleton
public class SignalScan {

    private static final Duration STATEMENT_TIME_LIMIT = Duration.ofMillis(200);

    /** After this time, the caller gets a cursor, so that it can report progress or give up. */
    private static final Duration CALL_TIME_LIMIT = Duration.ofSeconds(2);

    private static final int MAX_ROWS_PER_STATEMENT = 5_000;

    /** With this many candidates, visiting the signals in order is about as fast as looking them up. */
    private static final int TOO_MANY_CANDIDATES = 2_000;

    private static final byte[] UNICODE_ESCAPE_PATTERN = "%\\\\u%".getBytes(UTF_8);

    private static final String FILE = "webhook/search.sql";
    private static final SqlStatement SCAN = SqlStatement.load(FILE, "scan").uncached();
    private static final SqlStatement SELECT_CANDIDATES =
            SqlStatement.load(FILE, "select_candidates").uncached();

    /**
     * A part of the matches. It can have fewer than were requested, or none, although more exist.
     *
     * @param next the ID below which the scan continues, or empty if it has reached the end
     */
    public record Result(List<Matches> matches, Optional<UUID> next) {}

    /** @param next the newest signal that the statement has left to the next one */
    private record Row(Matches matches, Optional<UUID> next) {}

    private final QueryRunner runner;
    private final Ticker ticker;
    private final Duration statementTimeLimit;

    @Inject
    public SignalScan(QueryRunner runner, Ticker ticker) {
        this(runner, ticker, STATEMENT_TIME_LIMIT);
    }

    SignalScan(QueryRunner runner, Ticker ticker, Duration statementTimeLimit) {
        this.runner = runner;
        this.ticker = ticker;
        this.statementTimeLimit = statementTimeLimit;
    }

    /**
     * Finds up to {@code limit} matches.
     *
     * @param before the cursor from the previous result, or empty to start with the newest signal
     * @throws DatabaseUnavailableException if the database does not respond
     */
    public Result find(SignalFilter filter, Optional<UUID> before, int limit) {
        return scan(SCAN.with("lists_signals", true), filter, before, limit);
    }

    /** Like {@link #find}, but only counts the matches. */
    Result count(SignalFilter filter, Optional<UUID> before) {
        return scan(SCAN.with("lists_signals", false), filter, before, Long.MAX_VALUE);
    }

    private Result scan(SqlStatement statement, SignalFilter filter, Optional<UUID> before, long limit) {
        long startNanos = ticker.nanos();
        var filtered = withFilter(statement, filter);
        var matches = new ArrayList<Matches>();
        var position = before;
        long remaining = limit;
        do {
            var query = filtered.with("before", position).with("limit", Math.min(remaining, MAX_ROWS_PER_STATEMENT));
            // One large body can take seconds to parse. An outage is noticed earlier, by the query for candidates.
            for (var row : runner.queryWithoutQueryTimeout(query, SignalScan::readRow)) {
                position = row.next().map(SignalScan::justAbove);
                remaining -= row.matches().count();
                if (row.matches().count() > 0) {
                    matches.add(row.matches());
                }
            }
        } while (position.isPresent() && remaining > 0 && ticker.nanos() - startNanos < CALL_TIME_LIMIT.toNanos());
        return new Result(matches, position);
    }

    /** The variant bits of a signal ID keep the addition from overflowing. */
    private static UUID justAbove(UUID id) {
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() + 1);
    }

    private Optional<UUID[]> findCandidates(SignalFilter filter) {
        var query = SELECT_CANDIDATES
                .with("group_name", runner.group())
                .with("id", filter.id())
                .with("key", filter.key())
                .with("status", filter.status().map(Enum::name))
                .with("source", filter.source())
                .with("too_many", TOO_MANY_CANDIDATES);
        return runner.query(query, SignalScan::readCandidates).getFirst();
    }

    private SqlStatement withFilter(SqlStatement statement, SignalFilter filter) {
        var headers = filter.headers();
        var body = filter.body();
        return statement
                .with("group_name", runner.group())
                .with("candidates", findCandidates(filter))
                .with("time_limit_ms", statementTimeLimit)
                .with("status", filter.status().map(Enum::name))
                .with("source", filter.source())
                .with("key", filter.key())
                .with("error", filter.error())
                .with("exact_error", filter.exactError())
                .with("received_after", filter.receivedAfter())
                .with("received_before", filter.receivedBefore())
                .with("completed_after", filter.completedAfter())
                .with("completed_before", filter.completedBefore())
                .with("changed_before", filter.changedBefore())
                .with("attempted_before", filter.attemptedBefore())
                .with("reads_signal", filter.readsSignal())
                .with(
                        "header_names",
                        headers.stream().map(HeaderCondition::name).toArray(String[]::new))
                .with(
                        "header_values",
                        headers.stream()
                                .map(it -> StoredHeaders.encode(it.value()))
                                .toArray(String[]::new))
                .with(
                        "body_paths",
                        body.stream()
                                .map(it -> BodyCondition.toPath(it.pointer()))
                                .toArray(String[]::new))
                .with("body_strings", body.stream().map(BodyCondition::value).toArray(String[]::new))
                .with(
                        "body_literals",
                        body.stream().map(it -> it.literal().orElse(null)).toArray(String[]::new))
                .with(
                        "body_patterns",
                        body.stream().map(BodyCondition::likePattern).toArray(byte[][]::new))
                .with(
                        "number_patterns",
                        body.stream().flatMap(it -> it.numberPattern().stream()).toArray(String[]::new))
                .with("escape_pattern", UNICODE_ESCAPE_PATTERN);
    }

    private static Optional<UUID[]> readCandidates(ResultSet row) throws SQLException {
        var array = row.getArray("candidates");
        return array == null ? Optional.empty() : Optional.of((UUID[]) array.getArray());
    }

    private static Row readRow(ResultSet row) throws SQLException {
        var matches = new Matches(
                Sql.optionalString(row, "status").orElse(""),
                row.getLong("count"),
                Sql.optionalString(row, "signals").orElse(""),
                Sql.optionalString(row, "attempts").orElse(""),
                Sql.optionalString(row, "arrivals").orElse(""));
        return new Row(matches, Optional.ofNullable(row.getObject("next", UUID.class)));
    }
}
