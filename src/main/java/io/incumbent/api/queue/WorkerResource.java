package io.incumbent.api.queue;

import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.RequestQuota;
import io.incumbent.api.queue.WorkerRequests.ClaimRequest;
import io.incumbent.api.queue.WorkerRequests.CompleteRequest;
import io.incumbent.api.queue.WorkerRequests.ExtendRequest;
import io.incumbent.api.queue.WorkerRequests.FailRequest;
import io.incumbent.webhook.dispatch.delivery.RetrySchedule;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.query.SignalQueries;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets pull workers claim signals over HTTP and report the outcome, using a token that identifies the claim.
 *
 * <p>If the response to a claim is lost, its signals become available again when the claim expires, just as they do
 * after a worker crashes.
 */
@Path("/signals")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class WorkerResource {

    /** The Retry-After value on a standby. It gives a load balancer time to route requests to the leader. */
    private static final int LEADER_RETRY_SECONDS = 1;

    /** Limits the total number of source names in the claim requests in progress. A name takes about 200 bytes. */
    private final RequestQuota sourceNameQuota = new RequestQuota(2048);

    private final ClaimStore claims;
    private final SignalQueries signals;
    private final RetrySchedule retrySchedule;
    private final RequestBodies bodies;
    private final DispatchConfig dispatchConfig;
    private final SourcesConfig sourcesConfig;
    private final KnownSources knownSources;

    WorkerResource(
            ClaimStore claims,
            SignalQueries signals,
            RetrySchedule retrySchedule,
            RequestBodies bodies,
            DispatchConfig dispatchConfig,
            SourcesConfig sourcesConfig,
            KnownSources knownSources) {
        this.claims = claims;
        this.signals = signals;
        this.retrySchedule = retrySchedule;
        this.bodies = bodies;
        this.dispatchConfig = dispatchConfig;
        this.sourcesConfig = sourcesConfig;
        this.knownSources = knownSources;
    }

    @POST
    @Path("claims")
    public Response claim(@Context RoutingContext context) throws SQLException, InterruptedException {
        var responseEnded = RequestQuota.whenResponseEnds(context);
        var body = bodies.read(context.request(), ClaimRequest::parse);
        body.requireKnownSources(knownSources::canReceiveSignals);
        sourceNameQuota.take(body.sources().map(List::size).orElse(0), responseEnded);
        if (isDeliveredByPush(body.sources())) {
            var detail = "These signals are pushed to a delivery target, so pull workers cannot claim them.";
            return Problem.of(409, "delivered-by-push", detail).toResponse();
        }

        var sources = body.sources()
                .map(SourceSelection::of)
                .orElseGet(() -> SourceSelection.except(sourcesConfig.namesWithTarget()));
        return switch (claims.claim(ClaimToken.newOwner(), body.max(), sources, body.lease())) {
            case ClaimStore.ClaimResult.Claimed(var claimed, var _, var _) -> {
                // This releases only the memory reserved for the bodies. The worker keeps its claims.
                var _ = responseEnded.thenRun(() -> claims.release(claimed));
                var items = claimed.stream().map(ClaimedItem::of).toList();
                yield Response.ok(Map.of("signals", items)).build();
            }
            case ClaimStore.ClaimResult.Busy _ -> Problem.overloaded().toResponse();
            case ClaimStore.ClaimResult.NotLeader() -> notLeader();
        };
    }

    /** Returns whether there is a default delivery target, or one of the requested sources has its own. */
    private boolean isDeliveredByPush(Optional<List<String>> sources) {
        return dispatchConfig.url().isPresent()
                || sources.orElse(List.of()).stream().anyMatch(sourcesConfig.namesWithTarget()::contains);
    }

    @POST
    @Path("{id}/complete")
    public Response complete(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.read(request, json -> CompleteRequest.parse(id, json));
        return settle(body.claim(), new Outcome.Completed(body.detail()), DeliveryStatus.COMPLETED);
    }

    @POST
    @Path("{id}/fail")
    public Response fail(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.read(request, json -> FailRequest.parse(id, json));
        var outcome = toOutcome(body);
        return settle(
                body.claim(), outcome, outcome instanceof Outcome.Dead ? DeliveryStatus.DEAD : DeliveryStatus.FAILED);
    }

    private Outcome toOutcome(FailRequest failure) {
        if (failure.dead()) {
            return new Outcome.Dead("worker", failure.detail());
        }
        if (failure.retryAfter().isPresent()) {
            return new Outcome.Failed(failure.retryAfter().get(), failure.detail());
        }
        var claim = failure.claim();
        var signal = signals.findQueued(claim.signal()).orElse(null);
        if (signal == null) {
            return new Outcome.Failed(Duration.ZERO, failure.detail()); // No claim matches, so nothing is recorded.
        }
        var delay = retrySchedule.backoff(signal.source(), claim.attempt(), /* retryAfter= */ Duration.ZERO);
        return retrySchedule.retryOrDeadLetter(
                signal.source(), signal.elapsed(), /* attemptDuration= */ Duration.ZERO, delay, failure.detail());
    }

    @POST
    @Path("{id}/extend")
    public Response extend(@PathParam("id") String id, @Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.read(request, json -> ExtendRequest.parse(id, json));
        return toResponse(body.claim(), claims.extend(body.claim(), body.lease()), DeliveryStatus.PROCESSING);
    }

    /** Records an outcome. If only the leader processes signals, a standby rejects failure reports with a 503. */
    private Response settle(ClaimHandle claim, Outcome outcome, DeliveryStatus status) throws SQLException {
        var settlement = claims.settle(Map.of(claim, outcome));
        return settlement.notLeader()
                ? notLeader()
                : toResponse(claim, !settlement.settled().isEmpty(), status);
    }

    private Response toResponse(ClaimHandle claim, boolean claimStillValid, DeliveryStatus status) {
        if (claimStillValid) {
            return SignalResource.statusResponse(claim.signal(), status);
        }
        boolean signalExists = signals.findQueued(claim.signal()).isPresent();
        if (!signalExists) {
            return Problem.noSuchSignal().toResponse();
        }
        var detail = "This claim is no longer valid: the signal is finished, or another worker may have claimed it."
                + " Nothing was changed. The signal may be processed again with the same ID.";
        return Problem.of(409, "claim-lost", detail).toResponse();
    }

    private static Response notLeader() {
        var detail = "This instance is not the leader, and only the leader processes the queue."
                + " Use GET /leadership to find the leader.";
        return Problem.of(503, "not-the-leader", detail)
                .withExtensions(Map.of("reason", "not_leader"))
                .withRetryAfter(LEADER_RETRY_SECONDS)
                .toResponse();
    }
}
