package io.incumbent.api.queue;

import io.incumbent.api.http.JsonBody;
import io.incumbent.api.http.JsonField;
import io.incumbent.api.http.QueryParams;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Retryable;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Selection;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.SignalFilter;
import io.incumbent.webhook.operations.TimeRange;
import io.incumbent.webhook.signal.DeliveryStatus;
import java.util.Optional;
import java.util.stream.Stream;

/** The request records of {@link QueueResource} and {@link SignalResource}. */
final class QueueCommandRequests {

    private static final int MAX_REASON_LENGTH = 500;
    private static final int MAX_NAME_LENGTH = 1000;

    private QueueCommandRequests() {}

    /** A request to pause or resume one source, or all of them. */
    record PauseRequest(Optional<String> source, Optional<String> reason) {

        static PauseRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "source", "reason");
            return new PauseRequest(
                    body.field("source").asSingleLine(QueryParams.MAX_SOURCE_LENGTH),
                    body.field("reason").asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to replay one batch of the completed signals in a time range. */
    record ReplayRequest(
            SignalFilter filter, Optional<String> name, Optional<BatchCursor> cursor, Optional<String> reason) {

        static ReplayRequest parse(byte[] json) {
            var body = parseWithFilter(json, "completedAfter", "completedBefore", "name", "cursor", "reason");
            var receivedAfter = body.field("receivedAfter");
            var receivedBefore = body.field("receivedBefore");
            var received = parseRange(receivedAfter, receivedBefore);
            var completed = parseRange(body.field("completedAfter"), body.field("completedBefore"));
            // A replay needs either 'completedAfter', or both 'receivedAfter' and 'receivedBefore'.
            if (completed.after().isEmpty() && received.after().isEmpty()) {
                throw receivedAfter.invalid("the start of the time range to replay, unless 'completedAfter' is set");
            }
            if (completed.after().isEmpty() && received.before().isEmpty()) {
                throw receivedBefore.invalid("the end of the time range to replay");
            }
            return new ReplayRequest(
                    parseFilter(DeliveryStatus.COMPLETED, body, received, completed),
                    body.field("name").asSingleLine(MAX_NAME_LENGTH),
                    parseCursor(body.field("cursor")),
                    body.field("reason").asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to delete one batch of signals, or only to count it. */
    record BulkDeleteRequest(
            SignalFilter filter, long maxCount, boolean dryRun, Optional<BatchCursor> cursor, Optional<String> reason) {

        static BulkDeleteRequest parse(byte[] json) {
            var body = parseWithFilter(json, "status", "changedBefore", "maxCount", "dryRun", "cursor", "reason");
            var status = body.field("status");
            var selected = status.asString()
                    .flatMap(DeliveryStatus::of)
                    .filter(value -> value != DeliveryStatus.PROCESSING && value != DeliveryStatus.DELETED)
                    .orElseThrow(() -> status.invalid("QUEUED, FAILED, DEAD or COMPLETED"));
            var received = parseRange(body.field("receivedAfter"), body.field("receivedBefore"));
            var changed =
                    new TimeRange(Optional.empty(), body.field("changedBefore").asTimestamp());
            return new BulkDeleteRequest(
                    parseFilter(selected, body, received, changed),
                    body.field("maxCount").asLong(0, Integer.MAX_VALUE).orElse(Long.MAX_VALUE),
                    body.field("dryRun").asBoolean().orElse(false),
                    parseCursor(body.field("cursor")),
                    body.field("reason").asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to delete the signal in the path. */
    record DeleteRequest(Optional<String> reason) {

        static DeleteRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "reason");
            return new DeleteRequest(body.field("reason").asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to retry all signals that match a filter. */
    record BulkRetryRequest(Selection selection) {

        static BulkRetryRequest parse(byte[] json) {
            var body = parseWithFilter(json, "status", "attemptedBefore");
            var status = body.field("status");
            return new BulkRetryRequest(new Selection(
                    status.asString()
                            .flatMap(BulkRetryRequest::parseStatus)
                            .orElseThrow(() -> status.invalid("DEAD or FAILED")),
                    body.field("source").asSingleLine(QueryParams.MAX_SOURCE_LENGTH),
                    body.field("error").asSingleLine(LogText.MAX_DETAIL_LENGTH),
                    body.field("exactError").asSingleLineOrEmpty(LogText.MAX_DETAIL_LENGTH),
                    body.field("receivedAfter").asTimestamp(),
                    body.field("receivedBefore").asTimestamp(),
                    body.field("attemptedBefore").asTimestamp()));
        }

        private static Optional<Retryable> parseStatus(String name) {
            return Stream.of(Retryable.values())
                    .filter(status -> status.name().equals(name))
                    .findFirst();
        }
    }

    /** Parses a body that has the fields of a filter, and the given ones. */
    private static JsonBody parseWithFilter(byte[] json, String... fields) {
        var filter = Stream.of("source", "error", "exactError", "receivedAfter", "receivedBefore");
        return JsonBody.parse(json, Stream.concat(filter, Stream.of(fields)).toArray(String[]::new));
    }

    private static SignalFilter parseFilter(
            DeliveryStatus status, JsonBody body, TimeRange received, TimeRange changed) {
        return new SignalFilter(
                status,
                body.field("source").asSingleLine(QueryParams.MAX_SOURCE_LENGTH),
                body.field("error").asSingleLine(LogText.MAX_DETAIL_LENGTH),
                body.field("exactError").asSingleLineOrEmpty(LogText.MAX_DETAIL_LENGTH),
                received,
                changed);
    }

    private static TimeRange parseRange(JsonField after, JsonField before) {
        return new TimeRange(after.asTimestamp(), before.asTimestamp());
    }

    private static Optional<BatchCursor> parseCursor(JsonField cursor) {
        return cursor.asString()
                .map(text -> BatchCursor.parse(text)
                        .orElseThrow(() -> cursor.invalid("the value of 'next' in the previous response")));
    }
}
