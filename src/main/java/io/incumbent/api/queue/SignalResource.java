package io.incumbent.api.queue;

import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.http.RequestQuota;
import io.incumbent.api.queue.QueueCommandRequests.BulkRetryRequest;
import io.incumbent.api.queue.QueueCommandRequests.DeleteRequest;
import io.incumbent.webhook.dispatch.queue.ManualRetry;
import io.incumbent.webhook.dispatch.queue.ManualRetry.RetryResult;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.query.SignalQueries;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** Lists signals with their delivery status, and lets operators retry or delete them, on any instance. */
@Path("/signals")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class SignalResource {

    /** Limits the size of one bulk retry, so that its statement does not hold row locks for long. */
    private static final int MAX_RETRY_BATCH_SIZE = 1000;

    private static final Duration MAX_WAIT_FOR_MEMORY = Duration.ofSeconds(2);

    /** Limits the bodies being returned to 1/16 of the heap, because a response needs several times a body's size. */
    private final RequestQuota bodyBytes = new RequestQuota(/* heapBytesPerUnit= */ 16);

    private final SignalQueries signals;
    private final ManualRetry manualRetry;
    private final QueueOperations operations;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    SignalResource(
            SignalQueries signals,
            ManualRetry manualRetry,
            QueueOperations operations,
            CallerDescriber callerDescriber,
            RequestBodies bodies) {
        this.signals = signals;
        this.manualRetry = manualRetry;
        this.operations = operations;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    /**
     * Parses the signal ID in a request path.
     *
     * @throws ProblemException with status 404 if the text is not a signal ID
     */
    static UUID parseId(String text) {
        if (!QueryParams.UUID_PATTERN.matcher(text).matches()) {
            throw new ProblemException(Problem.noSuchSignal());
        }
        return UUID.fromString(text);
    }

    static Response statusResponse(UUID signal, DeliveryStatus status) {
        return Response.ok(Map.of("id", signal, "status", status)).build();
    }

    @GET
    @Path("{id}")
    public SignalQueries.Details signal(@PathParam("id") String id, @Context RoutingContext context)
            throws InterruptedException {
        var responseEnded = RequestQuota.whenResponseEnds(context);
        var signal = parseId(id);
        bodyBytes.await(signals.bodySize(signal), MAX_WAIT_FOR_MEMORY, responseEnded);
        return signals.findById(signal).orElseThrow(() -> new ProblemException(Problem.noSuchSignal()));
    }

    @GET
    public Response signals(@Context UriInfo uri) {
        var params = new QueryParams(uri);
        var filter = new SignalQueries.Filter(params.status(), params.source(), params.key(), params.cursor());
        return params.page(
                "signals",
                limit -> signals.findNewest(filter, limit),
                last -> last.id().toString());
    }

    @POST
    @Path("{id}/retry")
    public Response retry(@PathParam("id") String id, @Context HttpServerRequest request) throws SQLException {
        var signal = parseId(id);
        return switch (manualRetry.retry(signal, callerDescriber.describe(request))) {
            case RetryResult.Queued() -> statusResponse(signal, DeliveryStatus.QUEUED);
            case RetryResult.NotRetryable(var status) ->
                conflict("The signal is %s. Only DEAD, FAILED or COMPLETED signals can be retried.".formatted(status));
            case RetryResult.NotFound() -> Problem.noSuchSignal().toResponse();
        };
    }

    @POST
    @Path("{id}/delete")
    public Response delete(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, DeleteRequest::parse);
        var signal = parseId(id);
        return switch (operations.delete(signal, new QueueCommand(callerDescriber.describe(request), body.reason()))) {
            case DELETED -> statusResponse(signal, DeliveryStatus.DELETED);
            case IN_PROGRESS ->
                conflict("The signal is being delivered. Pause its source, and delete it once the attempt has ended.");
            case NOT_FOUND -> Problem.noSuchSignal().toResponse();
        };
    }

    private static Response conflict(String detail) {
        return Problem.of(409, "not-waiting", detail).toResponse();
    }

    @POST
    @Path("retry")
    @Consumes(MediaType.APPLICATION_JSON)
    public Response retrySelected(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.read(request, BulkRetryRequest::parse);
        var result = manualRetry.retry(body.selection(), MAX_RETRY_BATCH_SIZE, callerDescriber.describe(request));
        return Response.ok(Map.of("retried", result.retried(), "more", result.more()))
                .build();
    }
}
