package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.election.Term;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.signal.EmbeddedJson;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A claimed signal, as it is returned to a pull worker.
 *
 * @param bodyBase64 the body if it cannot be embedded as JSON, in which case {@code body} is null
 */
@RegisterForReflection
record ClaimedItem(
        UUID id,
        String token,
        int attempt,
        int replay,
        Optional<Long> term,
        String source,
        String key,
        Optional<String> orderingKey,
        Optional<String> contentType,
        Optional<String> traceparent,
        Optional<String> tracestate,
        Instant receivedAt,
        double ageSeconds,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Map<String, String>> headers,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<byte[]> bodyBase64,
        EmbeddedJson body) {

    static ClaimedItem of(ClaimedSignal claimed) {
        return new ClaimedItem(
                claimed.handle().signal(),
                ClaimToken.format(claimed.handle()),
                claimed.handle().attempt(),
                claimed.replay(),
                claimed.term().map(Term::number),
                claimed.source(),
                claimed.key(),
                claimed.orderingKey(),
                claimed.contentType(),
                claimed.trace().map(TraceContext::traceparent),
                claimed.trace().flatMap(TraceContext::tracestate),
                claimed.receivedAt(),
                claimed.age().toMillis() / 1e3,
                claimed.headers().map(StoredHeaders::values),
                claimed.json() ? Optional.empty() : Optional.of(claimed.body().bytes()),
                claimed.json() ? new EmbeddedJson(claimed.body()) : EmbeddedJson.NULL);
    }
}
