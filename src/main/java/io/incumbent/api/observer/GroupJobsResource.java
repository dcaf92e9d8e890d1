package io.incumbent.api.observer;

import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobCommandHandler;
import io.incumbent.api.jobs.JobService;
import io.incumbent.api.jobs.JobService.CommandResponse;
import io.incumbent.api.jobs.JobService.JobList;
import io.incumbent.api.jobs.JobService.RunPage;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.RunOutput;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.UriInfo;
import java.sql.SQLException;
import java.util.Optional;

/** Serves the jobs and the runs of each group. These paths are reachable only on an observer. */
@Path("/groups")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class GroupJobsResource {

    private static final Problem OUTPUT_DENIED = Problem.of(
            403,
            "closed",
            "The observer's PostgreSQL role may not read the output of jobs. Grant it SELECT on job_outputs, or use"
                    + " 'incumbent logs' with the settings of the group's instances.");

    private static final Problem READ_ONLY = Problem.of(
            403,
            "closed",
            "The observer has read-only access to PostgreSQL, so it cannot run, suspend or resume a job. Use"
                    + " 'incumbent jobs' with the settings of the group's instances.");

    private final JobService service;
    private final JobCommandHandler commands;

    GroupJobsResource(JobService service, JobCommandHandler commands) {
        this.service = service;
        this.commands = commands;
    }

    @GET
    @Path("{group}/jobs")
    public JobList jobs(@PathParam("group") String group) {
        return service.jobs(Optional.of(GroupsResource.requireValid(group)));
    }

    @GET
    @Path("{group}/runs")
    public RunPage runs(@PathParam("group") String group, @Context UriInfo uri) {
        return service.runs(Optional.of(GroupsResource.requireValid(group)), new QueryParams(uri));
    }

    @GET
    @Path("{group}/runs/{id}/output")
    public RunOutput output(@PathParam("group") String group, @PathParam("id") String id) {
        try {
            return service.output(Optional.of(GroupsResource.requireValid(group)), id);
        } catch (DatabaseUnavailableException e) {
            throw e.isMissingPrivilege() ? new ProblemException(OUTPUT_DENIED) : e;
        }
    }

    @POST
    @Path("{group}/jobs/{name}/run")
    public CommandResponse run(
            @PathParam("group") String group, @PathParam("name") String name, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return execute(JobAction.RUN, group, name, request);
    }

    @POST
    @Path("{group}/jobs/{name}/suspend")
    public CommandResponse suspend(
            @PathParam("group") String group, @PathParam("name") String name, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return execute(JobAction.SUSPEND, group, name, request);
    }

    @POST
    @Path("{group}/jobs/{name}/resume")
    public CommandResponse resume(
            @PathParam("group") String group, @PathParam("name") String name, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return execute(JobAction.RESUME, group, name, request);
    }

    private CommandResponse execute(JobAction action, String group, String name, HttpServerRequest request)
            throws SQLException, InterruptedException {
        try {
            return commands.handle(action, GroupsResource.requireValid(group), name, request);
        } catch (SQLException e) {
            var state = SqlStates.state(e);
            if (state.equals(SqlStates.INSUFFICIENT_PRIVILEGE) || state.equals(SqlStates.READ_ONLY_SQL_TRANSACTION)) {
                throw new ProblemException(READ_ONLY);
            }
            throw e;
        }
    }
}
