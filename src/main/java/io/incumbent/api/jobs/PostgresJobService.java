package io.incumbent.api.jobs;

import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobService.CommandResponse;
import io.incumbent.api.jobs.JobService.JobList;
import io.incumbent.api.jobs.JobService.RunPage;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.JobCommand;
import io.incumbent.schedule.query.JobQueries;
import io.incumbent.schedule.query.ResultCode;
import io.incumbent.schedule.query.RunOutput;
import io.incumbent.schedule.query.RunPosition;
import io.incumbent.schedule.query.StoredJob;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/** Implements the endpoints for jobs and runs on PostgreSQL. */
@Singleton
class PostgresJobService implements JobService {

    private static final Pattern RUN_ID = Pattern.compile("\\d{1,18}");

    private final QueryRunner runner;
    private final ConnectionPool connections;

    PostgresJobService(QueryRunner runner, ConnectionPool connections) {
        this.runner = runner;
        this.connections = connections;
    }

    @Override
    public JobHealth health(String group) {
        return JobHealth.read(runner, group);
    }

    @Override
    public JobList jobs(Optional<String> group) {
        return new JobList(Job.allOf(new JobQueries(runner, group).jobs()).stream()
                .sorted(Comparator.comparing(job -> !job.needsAttention()))
                .toList());
    }

    @Override
    public RunPage runs(Optional<String> group, QueryParams params) {
        var queries = new JobQueries(runner, group);
        var filter = params.runFilter();
        int limit = params.limit();
        var found = queries.runs(filter, limit + 1); // The extra run shows whether there is a next page.
        if (found.isEmpty()) {
            // A misspelled name must not look like a job without runs.
            filter.job().ifPresent(name -> JobLookup.of(name, queries).requireMatches());
        }
        var runs = found.stream().limit(limit).toList();
        return new RunPage(
                runs, found.size() > limit ? RunPosition.of(runs.getLast()).cursor() : null);
    }

    @Override
    public RunOutput output(Optional<String> group, String id) {
        var detail = "There is no run with the ID %s. It may have been deleted.".formatted(LogText.quoted(id));
        return Optional.of(id)
                .filter(RUN_ID.asMatchPredicate())
                .flatMap(digits -> new JobQueries(runner, group).output(Long.parseLong(digits)))
                .orElseThrow(() -> new ProblemException(Problem.of(404, "no-such-run", detail)));
    }

    @Override
    public String groupOf(String name) {
        requireValid(name);
        return JobLookup.of(name, new JobQueries(runner, Optional.empty())).requireGroup();
    }

    @Override
    public CommandResponse execute(String group, String name, JobRequest request, String caller) throws SQLException {
        requireValid(name);
        var result = new JobCommand(request.action(), group, name, request.reason(), request.duration(), caller)
                .execute(connections)
                .orElseThrow(() -> JobLookup.of(name, new JobQueries(runner, Optional.of(group)))
                        .notControllable());
        var job = Job.of(result.job());
        if (request.action() != JobAction.RUN) {
            return new CommandResponse(job, null);
        }
        if (!result.changed()) {
            throw alreadyRunning(result.job());
        }
        return new CommandResponse(job, job.lastRun());
    }

    private static void requireValid(String name) {
        if (!LogText.isStorable(name, 1, QueryParams.MAX_JOB_NAME_LENGTH)) {
            throw JobLookup.notFound(LogText.quoted(name) + " is not a valid name for a job.");
        }
    }

    private static ProblemException alreadyRunning(StoredJob job) {
        var state = job.lastRun()
                .filter(run -> run.hasResult(ResultCode.PENDING))
                .map(_ -> "already has a run that is waiting for the leader")
                .orElse("is still running");
        var detail = "The job %s %s, and its runs never overlap.".formatted(LogText.quoted(job.name()), state);
        return new ProblemException(Problem.of(409, "job-running", detail));
    }
}
