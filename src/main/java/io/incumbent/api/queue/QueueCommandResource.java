package io.incumbent.api.queue;

import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.queue.QueueCommandRequests.BulkDeleteRequest;
import io.incumbent.api.queue.QueueCommandRequests.PauseRequest;
import io.incumbent.api.queue.QueueCommandRequests.ReplayRequest;
import io.incumbent.webhook.operations.Batch;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/** Accepts the operator commands for the queue. Any instance can serve them. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class QueueCommandResource {

    private final QueueOperations operations;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    QueueCommandResource(QueueOperations operations, CallerDescriber callerDescriber, RequestBodies bodies) {
        this.operations = operations;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    @POST
    @Path("queue/pause")
    public QueueOperations.PauseState pause(@Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, PauseRequest.class);
        return operations.pause(body.source(), command(request, body.reason()));
    }

    @POST
    @Path("queue/resume")
    public QueueOperations.PauseState resume(@Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, PauseRequest.class);
        return operations
                .resume(body.source(), command(request, body.reason()))
                .orElseThrow(() -> new ProblemException(Problem.of(
                        409,
                        "Cannot resume one source while all sources are paused."
                                + " Resume without a source to end every pause.")));
    }

    @POST
    @Path("queue/replay")
    public String replay(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.read(request, ReplayRequest.class);
        return toJson(operations.replay(body.filter(), body.name(), body.cursor(), command(request, body.reason())));
    }

    @POST
    @Path("queue/delete")
    public String delete(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.read(request, BulkDeleteRequest.class);
        return toJson(
                body.dryRun()
                        ? Optional.of(operations.count(body.filter(), body.cursor()))
                        : operations.delete(body.filter(), body.cursor(), command(request, body.reason())));
    }

    private QueueCommand command(HttpServerRequest request, Optional<String> reason) {
        return new QueueCommand(callerDescriber.describe(request), reason);
    }

    private static String toJson(Optional<Batch> result) {
        var batch = result.orElseThrow(() -> new ProblemException(
                Problem.of(400, "The cursor does not belong to this operation. Start again without a cursor.")));
        return new JsonObject()
                .put("count", batch.count())
                .put("next", batch.next().map(BatchCursor::format).orElse(null))
                .put(
                        "continuedFrom",
                        batch.continuedFrom().map(Instant::toString).orElse(null))
                .encode();
    }
}
