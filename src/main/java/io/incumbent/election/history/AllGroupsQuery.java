package io.incumbent.election.history;

import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.platform.database.sql.EachGroup.Column;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads every group in the database, with a number of statements that does not depend on the number of groups. */
public final class AllGroupsQuery {

    private static final SqlStatement SELECT_GROUPS = SqlStatement.load("election/history.sql", "select_groups");

    /**
     * What is stored about one group.
     *
     * @param history only the newest entry of the snapshot's term, which shows whether the group is idle
     * @param claimBlocker the process ID of a PostgreSQL backend that keeps the group from electing a leader
     */
    public record Group(
            String name,
            GroupSnapshot snapshot,
            List<Entry> history,
            List<JobRun> runs,
            WorkSnapshot work,
            Optional<JobRecord> job,
            Optional<Integer> claimBlocker) {}

    private AllGroupsQuery() {}

    /** Returns the names of the groups that {@link #read} would return, in the same order. */
    public static List<String> names(QueryRunner runner) {
        var names = namesOfElections(runner);
        names.addAll(JobRecord.read(runner, Optional.empty()).keySet());
        return List.copyOf(names);
    }

    private static SortedSet<String> namesOfElections(QueryRunner runner) {
        return new TreeSet<>(runner.query(SELECT_GROUPS, row -> row.getString("group_name")));
    }

    /** Returns the groups by name, each with at most the given number of runs. */
    public static List<Group> read(QueryRunner runner, int maxRuns) {
        var names = namesOfElections(runner);
        var jobs = JobRecord.read(runner, Optional.empty());
        names.addAll(jobs.keySet());
        var snapshots = readSnapshots(runner, EachGroup.named(names));
        // The other statements run later, so they must ignore terms that the snapshots do not include.
        Function<String, Long> latestTerm =
                name -> snapshots.apply(name).term().map(TermRow::term).orElse(0L);
        var groups = new EachGroup(names.stream().collect(Collectors.toMap(name -> name, latestTerm)));
        // The history is paged newest first, so paging from NEXT_TERM (the snapshot's term + 1) skips newer terms.
        var history = runner.queryEach(
                groups,
                PostgresLeadershipQueries.historyStatement(Column.NAME, Filter.NONE, Column.NEXT_TERM, /* limit= */ 1),
                PostgresLeadershipQueries::readEntry);
        var runs = runner.queryEach(
                groups,
                PostgresLeadershipQueries.runsStatement(Column.NAME, Column.TERM, maxRuns),
                PostgresLeadershipQueries::readRun);
        var work = runner.queryEach(groups, WorkSnapshot.statement(Column.NAME), WorkSnapshot::readRow);
        var blockers = ClaimBlockers.read(runner, names.stream().map(snapshots).toList());
        return names.stream()
                .map(name -> new Group(
                        name,
                        snapshots.apply(name),
                        history.apply(name),
                        runs.apply(name),
                        WorkSnapshot.combine(work.apply(name)),
                        Optional.ofNullable(jobs.get(name)),
                        Optional.ofNullable(blockers.get(name))))
                .toList();
    }

    private static Function<String, GroupSnapshot> readSnapshots(QueryRunner runner, EachGroup groups) {
        var statement = GroupSnapshotQuery.statement(Column.NAME, GroupSnapshotQuery.Instances.NOT_STOPPED);
        return runner.queryEach(groups, statement, AllGroupsQuery::readRowOfPrimary)
                .andThen(GroupSnapshotQuery::combine);
    }

    private static GroupSnapshotQuery.Row readRowOfPrimary(ResultSet result) throws SQLException {
        var row = GroupSnapshotQuery.readRow(result);
        if (!row.primary()) {
            throw new SQLException(
                    "connected to a PostgreSQL standby, which may be out of date", SqlStates.READ_ONLY_SQL_TRANSACTION);
        }
        return row;
    }
}
