package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The statements for the {@code leadership_lease} table. As in {@link LeadershipTable}, each transaction is a single
 * round trip in autocommit mode, so a process that is paused at any point cannot leave a lock behind.
 *
 * @param ttl how long the lease lasts without a renewal
 * @param reservation how long a released lease is reserved for the successor
 */
record LeaseTable(String group, Duration ttl, Duration reservation) {

    private static final Log LOG = Log.of(LeaseTable.class);

    /** The number of notifications that the row keeps, which is enough for one handover. */
    static final int KEPT_NOTIFICATIONS = 12;

    private static final String FILE = "election/leadership_lease.sql";
    private static final SqlStatement PREPARE_ROW =
            SqlStatement.load(FILE, "prepare_row").expendable();
    private static final SqlStatement CAP_EXPIRY =
            SqlStatement.load(FILE, "cap_expiry").expendable();
    private static final SqlStatement ACQUIRE =
            SqlStatement.load(FILE, "acquire").expendable();
    private static final SqlStatement READ = SqlStatement.load(FILE, "read");
    private static final SqlStatement RELEASE =
            SqlStatement.load(FILE, "release").expendable();
    private static final SqlStatement PUBLISH =
            SqlStatement.load(FILE, "publish").expendable();
    private static final SqlStatement NOTIFY = SqlStatement.load(FILE, "notify");
    private static final SqlStatement READ_NOTIFICATIONS = SqlStatement.load(FILE, "read_notifications");

    /** Acquires the lease for a bid, or renews it for the leader whose {@code record} is given. */
    LeaseRow acquire(Connection connection, Bid bid, Optional<LeaderRecord> record) throws SQLException {
        var term = record.map(LeaderRecord::term).orElse(Term.NONE);
        return prepareRowAndCapExpiry()
                .then(ACQUIRE.with("group_name", group)
                        .with("bid", bid.toString())
                        .with("instance", bid.instance())
                        .with("all_bids", Bid.allOf(bid.instance()).toString())
                        .with("ttl_ms", ttl)
                        .with("term", term.number())
                        .with("hostname", record.map(LeaderRecord::hostname).orElse(""))
                        .with("elected_at", record.map(LeaderRecord::since).orElse(Instant.EPOCH)))
                .queryOne(connection, LeaseRow::of);
    }

    LeaseRow read(Connection connection) throws SQLException {
        return prepareRowAndCapExpiry().then(READ.with("group_name", group)).queryOne(connection, LeaseRow::of);
    }

    /** Returns whether the bid held the lease. */
    boolean release(Connection connection, Bid bid, Optional<String> successor, String channel) throws SQLException {
        var message = bid + successor.map(" "::concat).orElse("");
        var release = RELEASE.with("group_name", group)
                .with("bid", bid.toString())
                .with("successor", successor.orElse(""))
                .with("reservation_ms", reservation)
                .with("message", message)
                .with("kept", KEPT_NOTIFICATIONS);
        return updateAndNotify(connection, release, channel, message);
    }

    /** Returns whether the message was stored in the row, which fails if the row was deleted concurrently. */
    boolean publish(Connection connection, String message, String channel) throws SQLException {
        var publish = PUBLISH.with("group_name", group).with("message", message).with("kept", KEPT_NOTIFICATIONS);
        return updateAndNotify(connection, publish, channel, message);
    }

    /** Returns whether the row was updated. The row stores the message, so a failed NOTIFY is not an error. */
    private boolean updateAndNotify(Connection connection, SqlStatement update, String channel, String message)
            throws SQLException {
        boolean updated =
                prepareRow().then(update).queryFirst(connection, _ -> true).isPresent();
        if (updated) {
            try {
                NOTIFY.with("channel", channel).with("message", message).execute(connection);
            } catch (SQLException e) {
                LOG.debug("failed to send a notification; the other instances will poll instead", e);
            }
        }
        return updated;
    }

    RecentNotifications readNotifications(Connection connection) throws SQLException {
        Sql.RowMapper<RecentNotifications> mapper = row -> new RecentNotifications(
                row.getLong(1), List.of((String[]) row.getArray(2).getArray()));
        return READ_NOTIFICATIONS.with("group_name", group).queryOne(connection, mapper);
    }

    /** Creates the group's row if it is missing, and makes the commit asynchronous. */
    private SqlStatement prepareRow() {
        return PREPARE_ROW.with("group_name", group);
    }

    /** Like {@link #prepareRow}, but also shortens a lease whose expiry is more than one TTL in the future. */
    private SqlStatement prepareRowAndCapExpiry() {
        return prepareRow().then(CAP_EXPIRY.with("group_name", group).with("ttl_ms", ttl));
    }

    /**
     * @param count the total number of notifications that have been published for the group
     * @param messages the most recent notifications, oldest first
     */
    record RecentNotifications(long count, List<String> messages) {

        /**
         * Returns the messages that were published after an earlier read. Returns empty if some of them are no longer
         * stored, or if the count has decreased because PostgreSQL lost its latest commits.
         */
        Optional<List<String>> since(RecentNotifications earlier) {
            long published = count - earlier.count;
            return published < 0 || published > messages.size()
                    ? Optional.empty()
                    : Optional.of(messages.subList(messages.size() - (int) published, messages.size()));
        }
    }
}
