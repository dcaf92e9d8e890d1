package io.incumbent.election.history;

import static io.incumbent.election.history.GroupSnapshotQuery.duration;
import static io.incumbent.election.history.GroupSnapshotQuery.instant;

import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.election.history.WorkSnapshot.Holder;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads a {@link WorkSnapshot}. */
public final class WorkSnapshotQuery {

    /** Only this many failures are kept for each instance name, so a longer list could have holes. */
    private static final int MAX_FAILURES = FailureBackoff.MAX_FAILURES;

    private static final SqlStatement SELECT_WORK = SqlStatement.load("election/history.sql", "select_work");

    record Row(Instant now, Optional<Holder> holder, Optional<Instant> stableAt, Optional<Failure> failure) {}

    private WorkSnapshotQuery() {}

    public static WorkSnapshot read(Connection connection, String group) throws SQLException {
        return combine(statement(group).query(connection, WorkSnapshotQuery::readRow));
    }

    static SqlStatement statement(Object group) {
        return SELECT_WORK.with("group_name", group).with("limit", MAX_FAILURES);
    }

    static WorkSnapshot combine(List<Row> rows) {
        var first = rows.getFirst();
        var failures = rows.stream().flatMap(row -> row.failure().stream()).toList();
        return new WorkSnapshot(first.now(), first.holder(), first.stableAt(), failures);
    }

    static Row readRow(ResultSet row) throws SQLException {
        return new Row(
                instant(row, "now"),
                row.getObject("latest_term") == null ? Optional.empty() : Optional.of(readHolder(row)),
                Sql.optionalInstant(row, "stable_at"),
                row.getString("instance") == null ? Optional.empty() : Optional.of(readFailure(row)));
    }

    private static Holder readHolder(ResultSet row) throws SQLException {
        var startTimeout = duration(row, "start_timeout_ms");
        return new Holder(
                row.getLong("latest_term"),
                Duration.between(instant(row, "elected_at"), instant(row, "renewed_at")),
                Sql.optionalString(row, "work"),
                duration(row, "starting_ms").map(elapsed -> new WorkStart(elapsed, startTimeout)));
    }

    private static Failure readFailure(ResultSet row) throws SQLException {
        return new Failure(
                row.getLong("term"),
                row.getString("instance"),
                row.getString("hostname"),
                instant(row, "failed_at"),
                row.getString("cause"),
                row.getObject("exit_code", Integer.class),
                row.getBoolean("quick"),
                Optional.ofNullable(row.getObject("ready_ms", Long.class)).map(Duration::ofMillis),
                Duration.ofMillis(row.getLong("ready_afterward_ms")));
    }
}
