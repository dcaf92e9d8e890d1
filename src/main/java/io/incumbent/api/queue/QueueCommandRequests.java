package io.incumbent.api.queue;

import static io.incumbent.api.queue.SignalFilters.ANY_STATUS;

import io.incumbent.api.http.JsonBody;
import io.incumbent.api.http.QueryParams;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.BulkRequest;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations.ExpectedState;
import io.incumbent.webhook.operations.SignalChange;
import io.incumbent.webhook.search.SignalFilter;
import io.incumbent.webhook.signal.DeliveryStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The request bodies of the commands for the queue. */
final class QueueCommandRequests {

    private static final int MAX_REASON_LENGTH = 500;
    private static final int MAX_NAME_LENGTH = 1000;

    private static final String[] BULK_FIELDS = Stream.concat(
                    SignalFilter.FIELDS.stream(), Stream.of("dryRun", "cursor", "name", "maxCount", "reason"))
            .toArray(String[]::new);

    private QueueCommandRequests() {}

    /** A request to pause or resume one source, or all of them. */
    record PauseRequest(Optional<String> source, Optional<String> reason) {

        static PauseRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "source", "reason");
            return new PauseRequest(
                    body.field("source").asSingleLine(QueryParams.MAX_SOURCE_LENGTH), parseReason(body));
        }
    }

    /** A request to retry or delete the signal in the path. */
    record SingleRequest(ExpectedState expected, Optional<String> reason) {

        static SingleRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "status", "attempt", "reason");
            var status = SignalFilters.status(
                    body, Stream.of(DeliveryStatus.values()).map(Enum::name).toList());
            return new SingleRequest(
                    new ExpectedState(status, body.field("attempt").asInteger(0, Integer.MAX_VALUE)),
                    parseReason(body));
        }
    }

    static BulkRequest parseBulk(
            byte[] json, SignalChange change, String issuedBy, String principal, Optional<String> idempotencyKey) {
        var body = JsonBody.parse(json, BULK_FIELDS);
        var filter = SignalFilters.parse(body, parseStatus(body, change));
        boolean dryRun = body.field("dryRun").asBoolean().orElse(false);
        var cursor = body.one("cursor", "the value of 'next' or 'confirmation' in a response", BatchCursor::parse);
        // Without a confirmation, a short request must not deliver the whole history again.
        if (change == SignalChange.REPLAY && !dryRun && cursor.isEmpty() && filter.includesAllHistory()) {
            throw body.field("receivedAfter")
                    .invalid("the start of the time range to replay, unless 'completedAfter', 'id', 'key', 'header'"
                            + " or 'where' is set");
        }
        return new BulkRequest(
                change,
                filter,
                dryRun,
                cursor,
                body.field("name").asSingleLine(MAX_NAME_LENGTH),
                idempotencyKey,
                body.field("maxCount").asLong(0, Integer.MAX_VALUE).orElse(Long.MAX_VALUE),
                new QueueCommand(issuedBy, parseReason(body)),
                principal);
    }

    private static String parseStatus(JsonBody body, SignalChange change) {
        var allowed = switch (change) {
            case RETRY -> List.of("DEAD", "FAILED");
            case REPLAY -> List.of("COMPLETED", "DEAD", "FAILED", ANY_STATUS);
            case DELETE -> List.of("QUEUED", "FAILED", "DEAD", "COMPLETED", ANY_STATUS);
        };
        var status = SignalFilters.status(body, allowed);
        return change == SignalChange.REPLAY
                ? status.orElse("COMPLETED")
                : status.orElseThrow(() -> body.field("status").invalid(SignalFilters.describe(allowed)));
    }

    private static Optional<String> parseReason(JsonBody body) {
        return body.field("reason").asSingleLine(MAX_REASON_LENGTH);
    }
}
