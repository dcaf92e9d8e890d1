package io.incumbent.webhook.query;

import io.incumbent.platform.database.sql.SqlStatement;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A snapshot of the size of a group's queue. Counting stops at {@link #MAX_COUNT}, because the exact size of a very
 * large backlog is not worth the database load of counting it.
 *
 * @param asOf the time of the snapshot, according to this instance's clock
 * @param queued the signals that are waiting for an attempt and are not held back
 * @param failed the signals that are waiting for a retry
 * @param processing the signals whose claim is still valid
 * @param expiredClaims the signals whose claim expired without an outcome
 * @param held a lower bound for the signals that are waiting for an earlier one with the same ordering key
 * @param dead the dead-lettered signals
 * @param oldestDueSeconds how long the oldest claimable signal has been due, or zero if there is none
 */
@RegisterForReflection
public record QueueCounts(
        Instant asOf,
        int queued,
        int failed,
        int processing,
        int expiredClaims,
        int held,
        int dead,
        double oldestDueSeconds) {

    public static final int MAX_COUNT = 10_000;

    private static final SqlStatement COUNT_QUEUE = SqlStatement.load("webhook/queries.sql", "count_queue");

    public static QueueCounts read(Connection connection, String group) throws SQLException {
        return statement(group).queryOne(connection, QueueCounts::fromRow);
    }

    static SqlStatement statement(String group) {
        return COUNT_QUEUE.with("group_name", group);
    }

    static QueueCounts fromRow(ResultSet row) throws SQLException {
        return new QueueCounts(
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                row.getInt("queued"),
                row.getInt("failed"),
                row.getInt("processing"),
                row.getInt("expired_claims"),
                row.getInt("held"),
                row.getInt("dead"),
                row.getLong("oldest_due_millis") / 1e3);
    }
}
