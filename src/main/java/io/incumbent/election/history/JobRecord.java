package io.incumbent.election.history;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Recurrence;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What PostgreSQL stores about a job, apart from its runs. An <em>invocation</em> is one {@code incumbent run --once}.
 * The invocations that the hosts start for the same scheduled time share a single run.
 *
 * @param expectEvery how often the job should succeed, if that has been recorded
 * @param expectedSince when {@code expectEvery} was first recorded
 * @param succeededAt the end of the last successful run. Runs of earlier releases are not included.
 * @param missedSince the start of the window of the latest invocation that could not start the job
 * @param missedCause why that invocation could not start the job, or empty if the cause was an outage
 * @param blocked the latest run that lasted so long that at least three later runs were skipped
 */
public record JobRecord(
        Optional<Recurrence> expectEvery,
        Optional<Instant> expectedSince,
        Optional<Instant> succeededAt,
        Optional<Instant> missedSince,
        Optional<String> missedCause,
        Optional<Blocked> blocked) {

    public record Blocked(long term, Instant since) {}

    /** Stands for a job that only an earlier release has run. */
    public static final JobRecord EMPTY = new JobRecord(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    private static final SqlStatement SELECT_JOBS =
            SqlStatement.load("election/history.sql", "select_jobs").uncached();

    /** Returns whether an invocation has given up, and no run has started in its window or later. */
    public boolean missedLastRun(List<JobRun> runs) {
        return missedSince
                .filter(since -> runs.stream().allMatch(run -> run.startedAt().isBefore(since)))
                .isPresent();
    }

    /** Returns the job of one group, or all jobs, by group name. */
    static Map<String, JobRecord> read(QueryRunner runner, Optional<String> group) {
        var query = SELECT_JOBS.with("group_name", group);
        return runner.query(query, row -> Map.entry(row.getString("group_name"), fromRow(row))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static JobRecord fromRow(ResultSet row) throws SQLException {
        long blockingTerm = row.getLong("blocking_term");
        return new JobRecord(
                recurrence(row),
                Sql.optionalInstant(row, "expected_since"),
                Sql.optionalInstant(row, "succeeded_at"),
                Sql.optionalInstant(row, "missed_since"),
                Sql.optionalString(row, "missed_cause"),
                Sql.optionalInstant(row, "blocked_at").map(since -> new Blocked(blockingTerm, since)));
    }

    private static Optional<Recurrence> recurrence(ResultSet row) throws SQLException {
        var interval = GroupSnapshotQuery.duration(row, "expect_every");
        if (interval.isPresent()) {
            return Optional.of(new Recurrence.Interval(interval.get()));
        }
        try {
            return Sql.optionalString(row, "expect_cron").map(text -> Recurrence.Cron.parse(text, "UTC"));
        } catch (IllegalArgumentException _) {
            // A later release may know more time zones. That must not hide the status of every group.
            return Optional.empty();
        }
    }
}
