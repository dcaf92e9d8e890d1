package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.queue.QueueCommandRequests.PauseRequest;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.SignalChange;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.query.SignalQueries;
import io.incumbent.webhook.search.SignalSearch;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.UriInfo;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Serves the statistics and the operator commands of the queue, on any instance. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class QueueResource {

    @RegisterForReflection
    record Statistics(@JsonUnwrapped QueueCounts counts, Optional<List<String>> sources) {}

    private final SignalQueries queue;
    private final SignalSearch signals;
    private final KnownSources sources;
    private final QueueOperations operations;
    private final BulkSteps bulkSteps;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    QueueResource(
            SignalQueries queue,
            SignalSearch signals,
            KnownSources sources,
            QueueOperations operations,
            BulkSteps bulkSteps,
            CallerDescriber callerDescriber,
            RequestBodies bodies) {
        this.queue = queue;
        this.signals = signals;
        this.sources = sources;
        this.operations = operations;
        this.bulkSteps = bulkSteps;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    @GET
    @Path("queue")
    public Statistics queue() {
        return new Statistics(queue.counts(), sources.list());
    }

    @GET
    @Path("queue/count")
    public SignalSearch.Count count(@Context UriInfo uri) {
        var params = new QueryParams(uri);
        return signals.count(SignalFilters.parse(params), params.cursor());
    }

    @GET
    @Path("queue/traffic")
    public String traffic() {
        return queue.recentTrafficJson();
    }

    @POST
    @Path("queue/pause")
    public QueueOperations.PauseState pause(@Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, PauseRequest::parse);
        return operations.pause(body.source(), command(request, body.reason()));
    }

    @POST
    @Path("queue/resume")
    public QueueOperations.PauseState resume(@Context HttpServerRequest request)
            throws SQLException, InterruptedException {
        var body = bodies.readOptional(request, PauseRequest::parse);
        return operations
                .resume(body.source(), command(request, body.reason()))
                .orElseThrow(() -> new ProblemException(Problem.of(
                        409,
                        "Cannot resume one source while all sources are paused." + " First resume without a source.")));
    }

    @POST
    @Path("queue/replay")
    public BulkSteps.Response replay(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        return bulkSteps.step(SignalChange.REPLAY, request);
    }

    @POST
    @Path("queue/delete")
    public BulkSteps.Response delete(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        return bulkSteps.step(SignalChange.DELETE, request);
    }

    private QueueCommand command(HttpServerRequest request, Optional<String> reason) {
        return new QueueCommand(callerDescriber.describe(request), reason);
    }
}
