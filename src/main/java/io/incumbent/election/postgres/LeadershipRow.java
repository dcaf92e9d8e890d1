package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.platform.database.sql.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A group's row in the {@code leadership} table, as returned by one statement.
 *
 * @param granted whether the statement took effect
 * @param released whether the holder released the term
 * @param remaining the time until the term expires according to the database clock, or zero if it has expired
 */
record LeadershipRow(boolean granted, LeaderRecord record, boolean released, Duration remaining) {

    /** Maps the current row. Returns empty if its columns are null, as in an outer join without a match. */
    static Optional<LeadershipRow> of(ResultSet row) throws SQLException {
        if (row.getString("bid") == null) {
            return Optional.empty();
        }
        var record = new LeaderRecord(
                Bid.parse(row.getString("bid")),
                new Term(row.getLong("term")),
                row.getString("hostname"),
                Sql.optionalInstant(row, "elected_at").orElseThrow());
        return Optional.of(new LeadershipRow(
                row.getBoolean("granted"),
                record,
                row.getBoolean("released"),
                Duration.ofMillis(row.getLong("left_millis"))));
    }

    boolean isHeld() {
        return !released && remaining.isPositive();
    }

    VerifyResponse toVerification() {
        if (released) {
            return new VerifyResponse.Observed(Optional.empty());
        }
        return isHeld() ? new VerifyResponse.Observed(Optional.of(record)) : new VerifyResponse.Expired(record);
    }
}
