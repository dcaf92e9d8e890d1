package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.incumbent.api.http.JsonField;
import io.incumbent.api.http.QueryParams;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Retryable;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Selection;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.SignalFilter;
import io.incumbent.webhook.operations.TimeRange;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.Optional;
import java.util.stream.Stream;

/** The request records of {@link QueueResource} and {@link SignalResource}. */
final class QueueCommandRequests {

    private static final int MAX_REASON_LENGTH = 500;
    private static final int MAX_NAME_LENGTH = 1000;

    private QueueCommandRequests() {}

    /** A request to pause or resume one source, or all of them. */
    @RegisterForReflection
    record PauseRequest(Optional<String> source, Optional<String> reason) {

        @JsonCreator
        static PauseRequest of(@JsonProperty("source") JsonField source, @JsonProperty("reason") JsonField reason) {
            return new PauseRequest(
                    source.asSingleLine(QueryParams.MAX_SOURCE_LENGTH), reason.asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to replay one batch of the completed signals in a time range. */
    @RegisterForReflection
    record ReplayRequest(
            SignalFilter filter, Optional<String> name, Optional<BatchCursor> cursor, Optional<String> reason) {

        @JsonCreator
        static ReplayRequest of(
                @JsonProperty("source") JsonField source,
                @JsonProperty("error") JsonField error,
                @JsonProperty("exactError") JsonField exactError,
                @JsonProperty("receivedAfter") JsonField receivedAfter,
                @JsonProperty("receivedBefore") JsonField receivedBefore,
                @JsonProperty("completedAfter") JsonField completedAfter,
                @JsonProperty("completedBefore") JsonField completedBefore,
                @JsonProperty("name") JsonField name,
                @JsonProperty("cursor") JsonField cursor,
                @JsonProperty("reason") JsonField reason) {
            var received = parseRange(receivedAfter, receivedBefore);
            var completed = parseRange(completedAfter, completedBefore);
            // A replay needs either 'completedAfter', or both 'receivedAfter' and 'receivedBefore'.
            if (completed.after().isEmpty() && received.after().isEmpty()) {
                throw receivedAfter.invalid("the start of the time range to replay, unless 'completedAfter' is set");
            }
            if (completed.after().isEmpty() && received.before().isEmpty()) {
                throw receivedBefore.invalid("the end of the time range to replay");
            }
            return new ReplayRequest(
                    parseFilter(DeliveryStatus.COMPLETED, source, error, exactError, received, completed),
                    name.asSingleLine(MAX_NAME_LENGTH),
                    parseCursor(cursor),
                    reason.asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to delete one batch of signals, or only to count it. */
    @RegisterForReflection
    record BulkDeleteRequest(
            SignalFilter filter, long maxCount, boolean dryRun, Optional<BatchCursor> cursor, Optional<String> reason) {

        @JsonCreator
        static BulkDeleteRequest of(
                @JsonProperty("status") JsonField status,
                @JsonProperty("source") JsonField source,
                @JsonProperty("error") JsonField error,
                @JsonProperty("exactError") JsonField exactError,
                @JsonProperty("receivedAfter") JsonField receivedAfter,
                @JsonProperty("receivedBefore") JsonField receivedBefore,
                @JsonProperty("changedBefore") JsonField changedBefore,
                @JsonProperty("maxCount") JsonField maxCount,
                @JsonProperty("dryRun") JsonField dryRun,
                @JsonProperty("cursor") JsonField cursor,
                @JsonProperty("reason") JsonField reason) {
            var selected = status.asString()
                    .flatMap(DeliveryStatus::of)
                    .filter(value -> value != DeliveryStatus.PROCESSING && value != DeliveryStatus.DELETED)
                    .orElseThrow(() -> status.invalid("QUEUED, FAILED, DEAD or COMPLETED"));
            var received = parseRange(receivedAfter, receivedBefore);
            var changed = new TimeRange(Optional.empty(), changedBefore.asTimestamp());
            return new BulkDeleteRequest(
                    parseFilter(selected, source, error, exactError, received, changed),
                    maxCount.asLong(0, Integer.MAX_VALUE).orElse(Long.MAX_VALUE),
                    dryRun.asBoolean().orElse(false),
                    parseCursor(cursor),
                    reason.asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to delete the signal in the path. */
    @RegisterForReflection
    record DeleteRequest(Optional<String> reason) {

        @JsonCreator
        static DeleteRequest of(@JsonProperty("reason") JsonField reason) {
            return new DeleteRequest(reason.asSingleLine(MAX_REASON_LENGTH));
        }
    }

    /** A request to retry all signals that match a filter. */
    @RegisterForReflection
    record BulkRetryRequest(Selection selection) {

        @JsonCreator
        static BulkRetryRequest of(
                @JsonProperty("status") JsonField status,
                @JsonProperty("source") JsonField source,
                @JsonProperty("error") JsonField error,
                @JsonProperty("exactError") JsonField exactError,
                @JsonProperty("receivedAfter") JsonField receivedAfter,
                @JsonProperty("receivedBefore") JsonField receivedBefore,
                @JsonProperty("attemptedBefore") JsonField attemptedBefore) {
            return new BulkRetryRequest(new Selection(
                    status.asString()
                            .flatMap(BulkRetryRequest::parseStatus)
                            .orElseThrow(() -> status.invalid("DEAD or FAILED")),
                    source.asSingleLine(QueryParams.MAX_SOURCE_LENGTH),
                    error.asSingleLine(LogText.MAX_DETAIL_LENGTH),
                    exactError.asSingleLineOrEmpty(LogText.MAX_DETAIL_LENGTH),
                    receivedAfter.asTimestamp(),
                    receivedBefore.asTimestamp(),
                    attemptedBefore.asTimestamp()));
        }

        private static Optional<Retryable> parseStatus(String name) {
            return Stream.of(Retryable.values())
                    .filter(status -> status.name().equals(name))
                    .findFirst();
        }
    }

    private static SignalFilter parseFilter(
            DeliveryStatus status,
            JsonField source,
            JsonField error,
            JsonField exactError,
            TimeRange received,
            TimeRange changed) {
        return new SignalFilter(
                status,
                source.asSingleLine(QueryParams.MAX_SOURCE_LENGTH),
                error.asSingleLine(LogText.MAX_DETAIL_LENGTH),
                exactError.asSingleLineOrEmpty(LogText.MAX_DETAIL_LENGTH),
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
