package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.api.access.CallerDescriber;
import io.incumbent.api.body.RequestBodies;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.webhook.operations.Batch;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.BulkRequest;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.QueueOperations.OverlappingReplayException;
import io.incumbent.webhook.operations.QueueOperations.TooManySignalsException;
import io.incumbent.webhook.operations.QueueOperations.UnknownOperationException;
import io.incumbent.webhook.operations.SignalChange;
import io.incumbent.webhook.search.SignalSearch;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves one step of a bulk retry, replay or deletion. The three endpoints differ only in their change. */
@Singleton
class BulkSteps {

    /** The response, which the OpenAPI document calls a batch. */
    @RegisterForReflection
    record Response(
            long count,
            long total,
            Map<String, Long> pending,
            List<Left> left,
            Optional<String> next,
            Optional<Instant> continuedFrom,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> changedBefore,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> confirmation,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<SignalSearch.Entry>> sample) {}

    @RegisterForReflection
    record Left(String status, long count, String reason) {}

    private final QueueOperations operations;
    private final SignalSearch signals;
    private final CallerDescriber callerDescriber;
    private final RequestBodies bodies;

    BulkSteps(QueueOperations operations, SignalSearch signals, CallerDescriber callerDescriber, RequestBodies bodies) {
        this.operations = operations;
        this.signals = signals;
        this.callerDescriber = callerDescriber;
        this.bodies = bodies;
    }

    Response step(SignalChange change, HttpServerRequest httpRequest) throws SQLException, InterruptedException {
        var caller = callerDescriber.describe(httpRequest);
        var principal = callerDescriber.principal(httpRequest);
        var key = Optional.ofNullable(httpRequest.getHeader("Idempotency-Key")).filter(text -> !text.isBlank());
        var request =
                bodies.read(httpRequest, json -> QueueCommandRequests.parseBulk(json, change, caller, principal, key));
        try {
            return toResponse(request, operations.step(request));
        } catch (UnknownOperationException e) {
            throw new ProblemException(Problem.of(400, String.valueOf(e.getMessage())));
        } catch (TooManySignalsException | OverlappingReplayException e) {
            throw new ProblemException(Problem.of(409, String.valueOf(e.getMessage())));
        }
    }

    private Response toResponse(BulkRequest request, Batch batch) {
        var left = batch.left().byStatus().entrySet().stream()
                .map(entry -> new Left(entry.getKey(), entry.getValue(), SignalChange.reasonForLeaving(entry.getKey())))
                .toList();
        return new Response(
                batch.count(),
                batch.total(),
                batch.pending().byStatus(),
                left,
                batch.next().map(BatchCursor::format),
                batch.continuedFrom(),
                request.dryRun()
                        ? request.filter().unchangedSince(batch.startedAt()).changedBefore()
                        : Optional.empty(),
                batch.preview().map(preview -> preview.confirmation().format()),
                batch.preview().map(preview -> signals.entries(preview.sample())));
    }
}
