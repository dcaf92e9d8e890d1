package io.incumbent.election.history;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import jakarta.inject.Singleton;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Implements the leadership queries on PostgreSQL. */
@Singleton
public class PostgresLeadershipQueries implements LeadershipQueries {

    /** How many terms are searched for a job run. An invocation that skips the job leaves a term without a run. */
    private static final int SEARCHED_TERMS = 10_000;

    private static final SqlStatement SELECT_RUNS = SqlStatement.load("election/history.sql", "select_runs");
    private static final SqlStatement SELECT_HISTORY = SqlStatement.load("election/history.sql", "select_history");
    private static final SqlStatement SELECT_LATEST_TERM =
            SqlStatement.load("election/history.sql", "select_latest_term");

    private final QueryRunner runner;

    public PostgresLeadershipQueries(QueryRunner runner) {
        this.runner = runner;
    }

    @Override
    public List<Entry> history(Filter filter, int limit) {
        var query = historyStatement(runner.group(), filter, filter.after().map(Position::term), limit);
        return runner.query(query, PostgresLeadershipQueries::readEntry);
    }

    /** The group and the term are values, or {@code EachGroup.Column}s to query many groups at once. */
    static SqlStatement historyStatement(Object group, Filter filter, Object afterTerm, int limit) {
        return SELECT_HISTORY
                .with("group_name", group)
                .with("instance", filter.instance())
                .with("reason", filter.reason())
                .with("since", filter.from())
                .with("until", filter.to())
                .with("after_term", afterTerm)
                .with("after_gap_from", filter.after().flatMap(Position::gapFrom))
                .with("searched_terms", SEARCHED_TERMS)
                .with("limit", limit);
    }

    @Override
    public List<JobRun> runs(long lastTerm, int limit) {
        return runner.query(runsStatement(runner.group(), lastTerm, limit), PostgresLeadershipQueries::readRun);
    }

    static SqlStatement runsStatement(Object group, Object lastTerm, int limit) {
        return SELECT_RUNS
                .with("group_name", group)
                .with("last_term", lastTerm)
                .with("searched_terms", SEARCHED_TERMS)
                .with("limit", limit);
    }

    @Override
    public Optional<LatestTerm> latestTerm() {
        return runner.query(
                        SELECT_LATEST_TERM.with("group_name", runner.group()),
                        PostgresLeadershipQueries::readLatestTerm)
                .getFirst();
    }

    @Override
    public GroupSnapshot snapshot() {
        return GroupSnapshotQuery.combine(runner.query(
                GroupSnapshotQuery.statement(runner.group(), GroupSnapshotQuery.Instances.ALL),
                GroupSnapshotQuery::readRow));
    }

    @Override
    public Optional<Integer> claimBlocker(GroupSnapshot snapshot) {
        return Optional.ofNullable(ClaimBlockers.read(runner, List.of(snapshot)).get(runner.group()));
    }

    @Override
    public WorkSnapshot work() {
        return WorkSnapshot.combine(runner.query(WorkSnapshot.statement(runner.group()), WorkSnapshot::readRow));
    }

    @Override
    public Optional<JobRecord> job() {
        return JobRecord.read(runner, Optional.of(runner.group())).values().stream()
                .findFirst();
    }

    private static Optional<LatestTerm> readLatestTerm(ResultSet row) throws SQLException {
        if (row.getBoolean("standby")) {
            throw new SQLException(
                    "connected to a PostgreSQL standby, which may not have the latest term",
                    SqlStates.READ_ONLY_SQL_TRANSACTION);
        }
        long term = row.getLong("term");
        return row.wasNull()
                ? Optional.empty()
                : Optional.of(new LatestTerm(
                        term,
                        row.getString("instance"),
                        row.getBoolean("released"),
                        Duration.ofMillis(row.getLong("trusted_millis"))));
    }

    static JobRun readRun(ResultSet row) throws SQLException {
        return JobRun.read(row).orElseThrow();
    }

    static Entry readEntry(ResultSet row) throws SQLException {
        return new Entry(
                row.getString("kind"),
                row.getLong("term"),
                row.getString("instance"),
                row.getString("hostname"),
                Sql.instant(row, "began_at"),
                Sql.optionalInstant(row, "ended_at").orElse(null),
                row.getDouble("seconds"),
                row.getString("gained_reason"),
                row.getString("lost_reason"),
                row.getString("cause"),
                row.getString("cause_detail"),
                row.getString("seen_by"),
                Sql.optionalInstant(row, "renewed_at").orElse(null),
                row.getString("lost_detail"),
                row.getString("release_reason"),
                JobRun.read(row).orElse(null),
                row.getBoolean("idle"),
                row.getBoolean("work_overran"));
    }
}
