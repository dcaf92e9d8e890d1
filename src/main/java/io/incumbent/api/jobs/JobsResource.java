package io.incumbent.api.jobs;

import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobService.CommandResponse;
import io.incumbent.api.jobs.JobService.JobList;
import io.incumbent.api.jobs.JobService.RunPage;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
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

/** Serves the jobs and runs of this instance's group. On an observer, it only lists runs, across all groups. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class JobsResource {

    private final JobService service;
    private final JobCommandHandler commands;
    private final String group;
    private final Optional<String> scope;

    JobsResource(JobService service, JobCommandHandler commands, InstanceIdentity identity, RunMode runMode) {
        this.service = service;
        this.commands = commands;
        this.group = identity.group();
        this.scope = runMode == RunMode.OBSERVE ? Optional.empty() : Optional.of(group);
    }

    @GET
    @Path("jobs")
    public JobList jobs() {
        return service.jobs(scope);
    }

    @GET
    @Path("runs")
    public RunPage runs(@Context UriInfo uri) {
        return service.runs(scope, new QueryParams(uri));
    }

    @GET
    @Path("runs/{id}/output")
    public RunOutput output(@PathParam("id") String id) {
        return service.output(scope, id);
    }

    @POST
    @Path("jobs/{name}/run")
    public CommandResponse run(@PathParam("name") String name, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return commands.handle(JobAction.RUN, group, name, request);
    }

    @POST
    @Path("jobs/{name}/suspend")
    public CommandResponse suspend(@PathParam("name") String name, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return commands.handle(JobAction.SUSPEND, group, name, request);
    }

    @POST
    @Path("jobs/{name}/resume")
    public CommandResponse resume(@PathParam("name") String name, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return commands.handle(JobAction.RESUME, group, name, request);
    }
}
