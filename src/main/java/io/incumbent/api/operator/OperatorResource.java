package io.incumbent.api.operator;

import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.operator.OperatorRequests.CommandRequest;
import io.incumbent.api.operator.OperatorRequests.StepDownRequest;
import io.incumbent.api.operator.OperatorRequests.TransferRequest;
import io.incumbent.api.operator.OperatorService.Command;
import io.incumbent.api.operator.OperatorService.Leader;
import io.incumbent.api.operator.OperatorService.Outcome;
import io.incumbent.election.OperatorAction;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** Accepts operator commands. Any instance can serve them, not only the leader. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class OperatorResource {

    private final OperatorService operatorService;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    OperatorResource(OperatorService operatorService, CallerDescriber callerDescriber, RequestBodies bodies) {
        this.operatorService = operatorService;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    @POST
    @Path("leadership/step-down")
    public Response stepDown(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, StepDownRequest::parse);
        var command = new Command(
                OperatorAction.STEP_DOWN, Optional.empty(), body.reason(), callerDescriber.describe(request));
        return toResponse(operatorService.handOver(command, body.term(), body.cooldown(), body.forced()));
    }

    @POST
    @Path("leadership/transfer")
    public Response transfer(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, TransferRequest::parse);
        var command = new Command(
                OperatorAction.TRANSFER,
                Optional.of(body.successor()),
                body.reason(),
                callerDescriber.describe(request));
        return toResponse(operatorService.handOver(command, body.term(), Duration.ZERO, body.forced()));
    }

    @POST
    @Path("leadership/pause")
    public Response pause(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        return toResponse(operatorService.pauseOrResume(readCommand(OperatorAction.PAUSE, Optional.empty(), request)));
    }

    @POST
    @Path("leadership/resume")
    public Response resume(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        return toResponse(operatorService.pauseOrResume(readCommand(OperatorAction.RESUME, Optional.empty(), request)));
    }

    @POST
    @Path("instances/{id}/cordon")
    public Response cordon(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return toResponse(
                operatorService.cordonOrUncordon(readCommand(OperatorAction.CORDON, Optional.of(id), request)));
    }

    @POST
    @Path("instances/{id}/uncordon")
    public Response uncordon(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        return toResponse(
                operatorService.cordonOrUncordon(readCommand(OperatorAction.UNCORDON, Optional.of(id), request)));
    }

    private Command readCommand(OperatorAction action, Optional<String> instance, HttpServerRequest request)
            throws InterruptedException {
        var body = bodies.readOptional(request, CommandRequest::parse);
        return new Command(action, instance, body.reason(), callerDescriber.describe(request));
    }

    private static Response toResponse(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done(var leader, var slowStop, var notice) ->
                Response.ok(toJson(leader, slowStop, notice)).build();
            case Outcome.InProgress(var leader, var slowStop) ->
                Response.accepted(toJson(leader, slowStop, Optional.empty())).build();
            case Outcome.Rejected(var kind, var detail) ->
                toProblem(kind, detail).toResponse();
        };
    }

    static Problem toProblem(String kind, String detail) {
        return Problem.of(kind.startsWith("no-such-") ? 404 : 409, kind, detail);
    }

    static String toJson(Optional<Leader> leader, Optional<SlowStop> slowStop, Optional<String> notice) {
        var json = new JsonObject()
                .put("leader", leader.map(Leader::instance).orElse(null))
                .put("term", leader.map(Leader::term).orElse(null));
        slowStop.ifPresent(stop -> json.put("work", stop.code()).put("warning", stop.warning()));
        notice.ifPresent(text -> json.put("notice", text));
        return json.encode();
    }
}
