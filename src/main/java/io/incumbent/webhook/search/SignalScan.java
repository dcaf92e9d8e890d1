package io.incumbent.webhook.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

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

    /** @param evaluated false if the statement's time was up before it reached this signal */
    private record Row(SignalState state, boolean evaluated) {}

    private final QueryRunner runner;
    private final Ticker ticker;

    public SignalScan(QueryRunner runner, Ticker ticker) {
        this.runner = runner;
        this.ticker = ticker;
    }

    /**
     * Passes up to {@code limit} matches to the consumer. It can find fewer, or none, although more exist.
     *
     * @param before the result of the previous call, or empty to start with the newest signal
     * @return the ID below which the scan continues, or empty if it has reached the end
     * @throws DatabaseUnavailableException if the database does not respond
     */
    public Optional<UUID> scan(SignalFilter filter, Optional<UUID> before, int limit, Consumer<SignalState> matches) {
        long startNanos = ticker.nanos();
        var candidates = findCandidates(filter);
        var position = before;
        int remaining = limit;
        do {
            // The additional row shows whether there are more.
            int maxRows = Math.min(remaining, MAX_ROWS_PER_STATEMENT) + 1;
            var rows = runner.query(statement(filter, candidates, position, maxRows), SignalScan::readRow);
            var found =
                    rows.stream().limit(maxRows - 1).takeWhile(Row::evaluated).toList();
            found.forEach(row -> matches.accept(row.state()));
            if (found.size() == rows.size()) {
                return Optional.empty();
            }
            remaining -= found.size();
            position = Optional.of(justAbove(rows.get(found.size()).state().signal()));
        } while (remaining > 0 && ticker.nanos() - startNanos < CALL_TIME_LIMIT.toNanos());
        return position;
    }

    /** The variant bits of a signal ID keep the addition from overflowing. */
    private static UUID justAbove(UUID id) {
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() + 1);
    }

    private Optional<UUID[]> findCandidates(SignalFilter filter) {
        if (filter.id().isPresent()) {
            return Optional.of(new UUID[] {filter.id().get()});
        }
        var query = SELECT_CANDIDATES
                .with("group_name", runner.group())
                .with("key", filter.key())
                .with("status", filter.status().map(Enum::name))
                .with("source", filter.source())
                .with("too_many", TOO_MANY_CANDIDATES);
        return runner.query(query, SignalScan::readCandidates).getFirst();
    }

    private SqlStatement statement(SignalFilter filter, Optional<UUID[]> candidates, Optional<UUID> before, int limit) {
        var headers = filter.headers();
        var body = filter.body();
        return SCAN.with("group_name", runner.group())
                .with("before", before)
                .with("candidates", candidates)
                .with("limit", limit)
                .with("time_limit_ms", STATEMENT_TIME_LIMIT)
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
                        headers.stream().map(HeaderCondition::value).toArray(String[]::new))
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
        return new Row(SignalState.fromRow(row), row.getBoolean("matches"));
    }
}
