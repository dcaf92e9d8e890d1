package io.incumbent.api.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.queue.QueueCommandRequests.BulkDeleteRequest;
import io.incumbent.api.queue.QueueCommandRequests.PauseRequest;
import io.incumbent.api.queue.QueueCommandRequests.ReplayRequest;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.operations.Batch;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.query.SignalQueries;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Serves the statistics and the operator commands of the queue, on any instance. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class QueueResource {

    @RegisterForReflection
    record Statistics(@JsonUnwrapped QueueCounts counts, Optional<List<String>> sources) {}

    private final SignalQueries signals;
    private final KnownSources sources;
    private final QueueOperations operations;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    QueueResource(
            SignalQueries signals,
            KnownSources sources,
            QueueOperations operations,
            CallerDescriber callerDescriber,
            RequestBodies bodies) {
        this.signals = signals;
        this.sources = sources;
        this.operations = operations;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    @GET
    @Path("queue")
    public Statistics queue() {
        return new Statistics(signals.counts(), sources.list());
    }

    @GET
    @Path("queue/traffic")
    public String traffic() {
        return signals.recentTrafficJson();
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
                        "Cannot resume one source while all sources are paused."
                                + " Resume without a source to end every pause.")));
    }

    @POST
    @Path("queue/replay")
    public String replay(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.read(request, ReplayRequest::parse);
        return encodeBatch(
                operations.replay(body.filter(), body.name(), body.cursor(), bulkCommand(request, body.reason())));
    }

    @POST
    @Path("queue/delete")
    public String delete(@Context HttpServerRequest request) throws SQLException, InterruptedException {
        var body = bodies.read(request, BulkDeleteRequest::parse);
        if (body.dryRun()) {
            var matches = operations.count(body.filter(), body.cursor());
            return toJson(matches.count(), matches.next(), Optional.empty())
                    .put("changedBefore", matches.changedBefore().toString())
                    .encode();
        }
        try {
            return encodeBatch(operations.delete(
                    body.filter(), body.maxCount(), body.cursor(), bulkCommand(request, body.reason())));
        } catch (TooManySignalsException e) {
            throw new ProblemException(Problem.of(409, String.valueOf(e.getMessage())));
        }
    }

    /** Stores only a digest of the idempotency key, so the key can have any length and content. */
    private QueueCommand bulkCommand(HttpServerRequest request, Optional<String> reason) {
        var key = Optional.ofNullable(request.getHeader("Idempotency-Key"))
                .filter(text -> !text.isBlank())
                .map(text -> HexFormat.of().formatHex(Sha256.of(text.getBytes(UTF_8))));
        return new QueueCommand(callerDescriber.describe(request), reason, key);
    }

    private QueueCommand command(HttpServerRequest request, Optional<String> reason) {
        return new QueueCommand(callerDescriber.describe(request), reason);
    }

    /** @param result empty if the operation rejected the cursor */
    private static String encodeBatch(Optional<Batch> result) {
        var batch = result.orElseThrow(() -> new ProblemException(
                Problem.of(400, "The cursor does not belong to this operation. Start again without a cursor.")));
        return toJson(batch.count(), batch.next(), batch.continuedFrom())
                .put("total", batch.total())
                .encode();
    }

    private static JsonObject toJson(int count, Optional<BatchCursor> next, Optional<Instant> continuedFrom) {
        return new JsonObject()
                .put("count", count)
                .put("next", next.map(BatchCursor::format).orElse(null))
                .put("continuedFrom", continuedFrom.map(Instant::toString).orElse(null));
    }
}
