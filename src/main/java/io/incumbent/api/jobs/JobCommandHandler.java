package io.incumbent.api.jobs;

import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.schedule.query.JobAction;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Singleton;
import java.sql.SQLException;

/** Executes the HTTP request of an operator command for a job, on an instance or an observer. */
@Singleton
public class JobCommandHandler {

    private final JobService service;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    JobCommandHandler(JobService service, CallerDescriber callerDescriber, RequestBodies bodies) {
        this.service = service;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    public JobService.CommandResponse handle(JobAction action, String group, String name, HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, json -> JobRequest.parse(action, json));
        return service.execute(group, name, body, callerDescriber.describe(request));
    }
}
