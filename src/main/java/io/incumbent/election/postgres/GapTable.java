package io.incumbent.election.postgres;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.TermStore.GapCause;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The statements for the {@code leadership_gap} table, which records periods without a leader.
 *
 * <p>The claim or renewal that ends a gap also inserts its row. Each gap is therefore recorded exactly once, even if
 * the new leader crashes immediately afterward. The start and end times come from the adjacent terms and the database
 * clock, so a gap never overlaps a period in which a term was held. The cause is added later, by the first instance
 * that reports one.
 */
record GapTable(InstanceIdentity identity) {

    private static final SqlStatement UPDATE_CAUSE = SqlStatement.load("election/history.sql", "update_gap_cause");

    /** Returns the number of updated gaps, which is zero if no gap matches or its cause was already reported. */
    int recordCause(Connection connection, GapCause cause) throws SQLException {
        return UPDATE_CAUSE
                .with("group_name", identity.group())
                .with("instance", identity.instance())
                .with("term_before", cause.termBefore())
                .with("term_after", cause.termAfter())
                .with("cause", cause.code())
                .with("detail", cause.detail().orElse(""))
                .with("ended_here", cause.endedByThisInstance())
                .with("takeover_ms", Timing.TAKEOVER_ALLOWANCE)
                .with("since_start_ms", cause.timeSinceStart())
                .with("since_end_ms", cause.timeSinceEnd())
                .execute(connection);
    }
}
