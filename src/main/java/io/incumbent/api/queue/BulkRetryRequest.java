package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.incumbent.api.http.JsonField;
import io.incumbent.api.http.QueryParams;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Retryable;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Selection;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.Optional;
import java.util.stream.Stream;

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
