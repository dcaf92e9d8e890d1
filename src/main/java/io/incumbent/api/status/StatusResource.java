package io.incumbent.api.status;

import io.incumbent.api.access.Visibility;
import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.routing.InstanceHealth;
import io.incumbent.metrics.MetricsSnapshots;
import io.incumbent.metrics.WorkMeter;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.schema.DatabaseLocation;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.webhook.dispatch.queue.DeadSignals;
import io.smallrye.common.annotation.NonBlocking;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;

/**
 * Serves the state of this instance from memory, on the event loop.
 *
 * <p>Load balancers read only the status code, so their endpoints return JSON regardless of the {@code Accept} header.
 * Otherwise, the leader could fail a health check with a 406.
 */
@Path("/")
@NonBlocking
class StatusResource {

    private final Leadership leadership;
    private final InstanceHealth health;
    private final WorkMonitor work;
    private final WorkMeter workMeter;
    private final DeadSignals deadSignals;
    private final DatabaseReadiness database;
    private final PoolStates pools;
    private final MetricsSnapshots snapshots;
    private final Visibility visibility;
    private final DatabaseLocation databaseLocation;

    /** Caches the database fingerprint. It depends on the instance ID, which can change until it is registered. */
    private final Map<String, String> fingerprints = new ConcurrentHashMap<>();

    StatusResource(
            Leadership leadership,
            InstanceHealth health,
            WorkMonitor work,
            WorkMeter workMeter,
            DeadSignals deadSignals,
            DatabaseReadiness database,
            PoolStates pools,
            MetricsSnapshots snapshots,
            Visibility visibility,
            Config config) {
        this.leadership = leadership;
        this.health = health;
        this.work = work;
        this.workMeter = workMeter;
        this.deadSignals = deadSignals;
        this.database = database;
        this.pools = pools;
        this.snapshots = snapshots;
        this.visibility = visibility;
        this.databaseLocation = DatabaseLocation.of(key -> config.getOptionalValue(key, String.class));
    }

    /** Serves health checks and other clients. Browsers get the web UI from {@link DocumentRoutes} instead. */
    @GET
    public Response root(@Context HttpServerRequest request) {
        return leader(request);
    }

    @GET
    @Path("leader")
    public Response leader(@Context HttpServerRequest request) {
        return respond(request, state -> state.term().isPresent());
    }

    @GET
    @Path("follower")
    public Response follower(@Context HttpServerRequest request) {
        return respond(request, health::isStandby);
    }

    @GET
    @Path("leadership")
    @Produces(MediaType.APPLICATION_JSON)
    public Response leadership(@Context HttpServerRequest request) {
        return respond(request, _ -> true);
    }

    /**
     * Returns the leadership state, with status 200 if it passes {@code isOk} and 503 otherwise. The clock is read
     * before the state, so that {@code asOf + trustedForMillis} is never later than the end of the validity period.
     */
    private Response respond(HttpServerRequest request, Predicate<LeadershipState> isOk) {
        boolean detailed = visibility.showsDetails(request);
        var asOf = Instant.now();
        var state = leadership.recordAndGetState();
        var json = StatusJson.leadership(state, state.trustedFor(), asOf, detailed)
                .put("work", StatusJson.work(work, workMeter.isFailing(state.term())));
        return toResponse(isOk.test(state), detailed ? addDetails(json, state) : json);
    }

    private JsonObject addDetails(JsonObject json, LeadershipState state) {
        return json.put("revision", state.revision())
                .put("waitingFor", state.waitingFor())
                .put("stores", state.stores())
                .put("application", state.application())
                .put("paused", state.pause().isPresent())
                .put("pause", state.pause())
                .put("worstCaseFailoverMillis", state.worstCaseFailover())
                .put("signalsGivenUp", deadSignals.summary())
                .put(
                        "databaseFingerprint",
                        fingerprints.computeIfAbsent(state.instance(), databaseLocation::fingerprint));
    }

    @GET
    @Path("health/db")
    public Response database(@Context HttpServerRequest request) {
        var status = database.status();
        var unresponsiveFor = health.databaseUnresponsiveFor();
        boolean up = status.ready() && unresponsiveFor.isEmpty();
        var json = new JsonObject().put("status", up ? "UP" : "DOWN");
        if (!visibility.showsDetails(request)) {
            return toResponse(up, json);
        }

        var message = status.ready() && unresponsiveFor.isPresent()
                ? "No successful response from PostgreSQL for " + DurationText.of(unresponsiveFor.get())
                : status.publicMessage();
        json.put("state", status.state().name())
                .put("progress", status.progress())
                .put("message", message)
                .put("since", status.since().toString())
                .put("attempts", status.attempts())
                .put("lastError", status.lastError().map(Diagnosis::publicText))
                .put("silentForMillis", unresponsiveFor)
                .put("postgresql", leadership.state().stores().postgresql())
                .put("pools", pools.pools());
        return toResponse(up, json);
    }

    /** Returns the metrics as JSON, for monitoring tools that do not support the Prometheus format. */
    @GET
    @Path("coordinator/metrics")
    @Produces(MediaType.APPLICATION_JSON)
    public Response metrics() {
        return toResponse(true, snapshots.capture());
    }

    private static Response toResponse(boolean ok, JsonObject json) {
        return Response.status(ok ? 200 : 503)
                .type(MediaType.APPLICATION_JSON)
                .entity(StatusJson.encode(json))
                .build();
    }
}
