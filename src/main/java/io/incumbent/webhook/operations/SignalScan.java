package io.incumbent.webhook.operations;

import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the signals that match a filter, one page at a time. No index covers completed signals, because it would slow
 * every delivery, so the scan follows the primary key.
 *
 * @param notRetriedSince excludes the signals that were retried at or after this time, which is the start of a replay
 */
record SignalScan(String group, SignalFilter filter, Optional<Instant> notRetriedSince) {

    static final UUID START = new UUID(0, 0);
    static final UUID END = new UUID(-1, -1);

    /** Limits how long a batch holds row locks. */
    static final int PAGE_SIZE = 1000;

    private static final int MAX_SCANNED_ROWS = 20_000;

    /** How many rows past a page {@link #withEarlierArrivals} searches. A signal further on may replay out of order. */
    private static final int LOOKAHEAD_ROWS = 10_000;

    private static final String FILE = "webhook/queue_operations.sql";
    private static final SqlStatement SELECT_SCAN_END =
            SqlStatement.load(FILE, "select_scan_end").uncached();
    private static final SqlStatement SELECT_MATCHES =
            SqlStatement.load(FILE, "select_matches").uncached();

    record Match(UUID signal, long arrival) {}

    /**
     * The result of one step of the scan, which can be empty even if later pages are not.
     *
     * @param next the ID after which the scan continues, or empty if it has reached the end
     */
    record Page(List<Match> matches, Optional<UUID> next) {

        UUID[] ids() {
            return matches.stream().map(Match::signal).toArray(UUID[]::new);
        }
    }

    Page pageAfter(Connection connection, UUID after) throws SQLException {
        var end = findScanEnd(connection, after, MAX_SCANNED_ROWS);
        var matches = select(connection, after, end, Optional.empty(), PAGE_SIZE);
        var next = matches.size() == PAGE_SIZE ? Optional.of(matches.getLast().signal()) : end;
        return new Page(matches, next);
    }

    /**
     * Extends a page so that a replay keeps the order of arrival. Instances assign IDs before the insert, on their own
     * clocks, so a signal on a later page may have arrived before one on this page. Such a signal is added if it has an
     * ordering key.
     */
    Page withEarlierArrivals(Connection connection, Page page) throws SQLException {
        var lastArrival = page.matches().stream().map(Match::arrival).max(Long::compare);
        if (lastArrival.isEmpty() || page.next().isEmpty()) {
            return page;
        }
        var after = page.next().get();
        var end = findScanEnd(connection, after, LOOKAHEAD_ROWS);
        var earlier = select(connection, after, end, lastArrival, LOOKAHEAD_ROWS);
        return new Page(Stream.concat(page.matches().stream(), earlier.stream()).toList(), page.next());
    }

    /** Returns the ID that is this many rows further on, or empty if the table ends before it. */
    private static Optional<UUID> findScanEnd(Connection connection, UUID after, int rows) throws SQLException {
        return SELECT_SCAN_END
                .with("after", after)
                .with("rows", rows)
                .queryFirst(connection, row -> row.getObject("signal", UUID.class));
    }

    /** @param arrivedBefore if present, only signals with an ordering key and an earlier arrival match */
    private List<Match> select(
            Connection connection, UUID after, Optional<UUID> end, Optional<Long> arrivedBefore, int limit)
            throws SQLException {
        return SELECT_MATCHES
                .with("group_name", group)
                .with("after", after)
                .with("until", end.orElse(END))
                .with("status", filter.status().name())
                .with("source", filter.source())
                .with("error", filter.error())
                .with("exact_error", filter.exactError())
                .with("received_after", filter.received().after())
                .with("received_before", filter.received().before())
                .with("changed_after", filter.changed().after())
                .with("changed_before", filter.changed().before())
                .with("not_retried_since", notRetriedSince)
                .with("arrived_before", arrivedBefore)
                .with("limit", limit)
                .query(connection, row -> new Match(row.getObject("signal", UUID.class), row.getLong("arrival")));
    }
}
