package io.incumbent.schedule.query;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.SqlStatement;
import java.util.List;
import java.util.Optional;

/**
 * Queries jobs and runs. Every method throws {@link DatabaseUnavailableException} if the database does not respond.
 *
 * @param group the group to query, or empty for all groups
 */
public record JobQueries(QueryRunner runner, Optional<String> group) {

    private static final String FILE = "schedule/queries.sql";
    private static final SqlStatement SELECT_RUNS =
            SqlStatement.load(FILE, "select_runs").uncached();
    private static final SqlStatement SELECT_OUTPUT = SqlStatement.load(FILE, "select_output");
    private static final SqlStatement SELECT_JOBS =
            SqlStatement.load(FILE, "select_jobs").uncached();
    private static final SqlStatement SELECT_HOSTS =
            SqlStatement.load(FILE, "select_hosts").uncached();
    private static final SqlStatement SELECT_NAMES =
            SqlStatement.load(FILE, "select_names").uncached();

    /** Returns the runs that match the filter, the latest due time first. */
    public List<Run> runs(RunFilter filter, int limit) {
        return runner.query(runsStatement(Optional.empty(), filter, limit), Run::read);
    }

    /** Returns a run with its output, or empty if there is no such run. */
    public Optional<RunOutput> output(long id) {
        return runner.query(runsStatement(Optional.of(id), RunFilter.NONE, 1), Run::read).stream()
                .flatMap(run -> runner.query(SELECT_OUTPUT.with("id", id), row -> RunOutput.read(run, row)).stream())
                .findFirst();
    }

    SqlStatement runsStatement(Optional<Long> id, RunFilter filter, int limit) {
        return SELECT_RUNS
                .with("group_name", group)
                .with("id", id)
                .with("job", filter.job())
                .with("results", filter.results().stream().map(ResultCode::code).toArray(String[]::new))
                .with("only_unusual", filter.matchesOnlyUnusualRuns())
                .with("since", filter.from())
                .with("until", filter.to())
                .with("after_due", filter.after().map(RunPosition::dueAt))
                .with("after_id", filter.after().map(RunPosition::id))
                .with("after_term", filter.after().map(RunPosition::term))
                .with("after_group", filter.after().map(RunPosition::group))
                .with("limit", limit);
    }

    /** Returns the crontab jobs that are not retired, by group and name. */
    public List<StoredJob> jobs() {
        return runner.query(jobsStatement(group, Optional.empty()), StoredJob::read);
    }

    static SqlStatement jobsStatement(Optional<String> group, Optional<String> job) {
        return SELECT_JOBS.with("group_name", group).with("job", job);
    }

    /** Returns the reports of the live instances, by group and hostname. */
    public List<HostReport> hosts() {
        return runner.query(SELECT_HOSTS.with("group_name", group), HostReport::read);
    }

    /** Returns all names. A retired job of {@code incumbent run --once} is included only if it is the wanted one. */
    public List<JobName> names(String wanted) {
        return runner.query(SELECT_NAMES.with("group_name", group).with("job", wanted), JobName::read);
    }
}
