package io.incumbent.election.history;

import io.incumbent.platform.database.connection.Sql;
import io.incumbent.platform.database.connection.SqlStatement;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What PostgreSQL stores about a job, apart from its runs.
 *
 * @param expectEvery how often the job should succeed, or empty if it cannot become overdue
 * @param expectedSince when an interval was first recorded
 * @param succeededAt the end of the last successful run. Runs of earlier releases are not included.
 * @param missedSince the start of the window of the latest invocation that gave up during an outage
 */
public record JobRecord(
        Optional<Duration> expectEvery,
        Optional<Instant> expectedSince,
        Optional<Instant> succeededAt,
        Optional<Instant> missedSince) {

    /** Stands for a job that only an earlier release has run. */
    public static final JobRecord EMPTY =
            new JobRecord(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    private static final SqlStatement SELECT_JOBS =
            SqlStatement.load("election/history.sql", "select_jobs").uncached();

    /** Returns whether an invocation has given up, and no run has started in its window or later. */
    public boolean missedLastRun(List<JobRun> runs) {
        return missedSince
                .filter(since -> runs.stream().allMatch(run -> run.startedAt().isBefore(since)))
                .isPresent();
    }

    /** Returns the job of one group, or all jobs, by group name. There are none before migration 16. */
    static Map<String, JobRecord> read(QueryRunner runner, Optional<String> group) {
        try {
            return runner
                    .query(
                            SELECT_JOBS.with("group_name", group),
                            row -> Map.entry(row.getString("group_name"), fromRow(row)))
                    .stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        } catch (DatabaseUnavailableException e) {
            if (e.isMissingTable()) {
                return Map.of();
            }
            throw e;
        }
    }

    private static JobRecord fromRow(ResultSet row) throws SQLException {
        return new JobRecord(
                GroupSnapshotQuery.duration(row, "expect_every"),
                Sql.optionalInstant(row, "expected_since"),
                Sql.optionalInstant(row, "succeeded_at"),
                Sql.optionalInstant(row, "missed_since"));
    }
}
