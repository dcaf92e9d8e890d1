package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.http.RequestQuota;
import io.incumbent.api.queue.QueueCommandRequests.SingleRequest;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.QueueOperations.ChangeResult;
import io.incumbent.webhook.operations.SignalChange;
import io.incumbent.webhook.search.SignalSearch;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.quarkus.runtime.annotations.RegisterForReflection;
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

    /** @param more whether a caller that does not use the cursor should repeat its request */
    @RegisterForReflection
    record Retried(
            long retried, boolean more, @JsonUnwrapped BulkSteps.Response batch) {}

    private static final Duration MAX_WAIT_FOR_MEMORY = Duration.ofSeconds(2);

    /** Limits the bodies being returned to 1/16 of the heap, because a response needs several times a body's size. */
    private final RequestQuota bodyBytes = new RequestQuota(/* heapBytesPerUnit= */ 16);

    private final SignalSearch signals;
    private final QueueOperations operations;
    private final BulkSteps bulkSteps;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    SignalResource(
            SignalSearch signals,
            QueueOperations operations,
            BulkSteps bulkSteps,
            CallerDescriber callerDescriber,
            RequestBodies bodies) {
        this.signals = signals;
        this.operations = operations;
        this.bulkSteps = bulkSteps;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    /**
     * Parses the signal ID in a request path.
     *
     * @throws ProblemException with status 404 if the text is not a signal ID
     */
    static UUID parseId(String text) {
        return QueryParams.parseUuid(text).orElseThrow(() -> new ProblemException(Problem.noSuchSignal()));
    }

    static Response statusResponse(UUID signal, DeliveryStatus status) {
        return Response.ok(Map.of("id", signal, "status", status)).build();
    }

    @GET
    @Path("{id}")
    public SignalSearch.Details signal(@PathParam("id") String id, @Context RoutingContext context)
            throws InterruptedException {
        var responseEnded = RequestQuota.whenResponseEnds(context);
        var signal = parseId(id);
        bodyBytes.await(signals.bodySize(signal), MAX_WAIT_FOR_MEMORY, responseEnded);
        return signals.findById(signal).orElseThrow(() -> new ProblemException(Problem.noSuchSignal()));
    }

    /** The body is untrusted, so a browser must never render it. */
    @GET
    @Path("{id}/body")
    @Produces(MediaType.WILDCARD)
    public Response body(@PathParam("id") String id, @Context RoutingContext context) throws InterruptedException {
        return Response.ok(signal(id, context).rawBody(), MediaType.APPLICATION_OCTET_STREAM)
                .header("Content-Disposition", "attachment")
                .header("X-Content-Type-Options", "nosniff")
                .build();
    }

    @GET
    public SignalSearch.Page signals(@Context UriInfo uri) {
        var params = new QueryParams(uri);
        return signals.find(SignalFilters.parse(params), params.cursor(), params.limit());
    }

    @POST
    @Path("{id}/retry")
    public Response retry(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, SingleRequest::parse);
        var signal = parseId(id);
        var command = new QueueCommand(callerDescriber.describe(request), body.reason());
        return toResponse(operations.retry(signal, body.expected(), command), signal, DeliveryStatus.QUEUED);
    }

    @POST
    @Path("{id}/delete")
    public Response delete(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, SingleRequest::parse);
        var signal = parseId(id);
        var command = new QueueCommand(callerDescriber.describe(request), body.reason());
        return toResponse(operations.delete(signal, body.expected(), command), signal, DeliveryStatus.DELETED);
    }

    private static Response toResponse(ChangeResult result, UUID signal, DeliveryStatus newStatus) {
        return switch (result) {
            case ChangeResult.Changed() -> statusResponse(signal, newStatus);
            case ChangeResult.NotFound() -> Problem.noSuchSignal().toResponse();
            case ChangeResult.Left(var status) -> {
                var detail = "The signal was left unchanged, because it is %s (%s)."
                        .formatted(status, SignalChange.reasonForLeaving(status));
                var hint = newStatus == DeliveryStatus.DELETED && status.equals("PROCESSING")
                        ? " Pause its source, and delete it once the attempt has ended."
                        : "";
                yield Problem.of(409, "not-waiting", detail + hint).toResponse();
            }
        };
    }

    @POST
    @Path("retry")
    @Consumes(MediaType.APPLICATION_JSON)
    public Retried retrySelected(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var batch = bulkSteps.step(SignalChange.RETRY, request);
        // Other signals may have come to match since an earlier request made the selection.
        boolean mayHaveNewMatches = batch.continuedFrom().isPresent() && batch.total() > 0;
        return new Retried(
                batch.changedBefore().isPresent() ? 0 : batch.count(), // Only a dry run has this field.
                batch.next().isPresent() || mayHaveNewMatches,
                batch);
    }
}
