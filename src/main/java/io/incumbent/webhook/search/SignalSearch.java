package io.incumbent.webhook.search;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.incumbent.webhook.signal.EmbeddedJson;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the signals of this instance's election group. Every method throws {@link DatabaseUnavailableException} if the
 * database does not respond.
 *
 * <p>A search that takes long returns what it has found so far, with a cursor. New signals have higher IDs, so a caller
 * that follows the cursors sees no signal twice, and misses none that existed when it began.
 */
public interface SignalSearch {

    /** Returns up to {@code limit} signals that match the filter, newest first. */
    Page find(SignalFilter filter, Optional<UUID> cursor, int limit);

    Count count(SignalFilter filter, Optional<UUID> cursor);

    /** Returns the signals with these IDs, newest first. */
    List<Entry> entries(List<UUID> ids);

    /** Returns a signal with its body and most recent attempts, or empty if it does not exist. */
    Optional<Details> findById(UUID id);

    /** Returns the size of a signal's body without reading it, or 0 if the signal does not exist. */
    int bodySize(UUID id);

    /** @param next the cursor, or empty if the search has finished. This record is serialized directly. */
    @RegisterForReflection
    record Page(List<Entry> signals, Optional<UUID> next) {}

    /**
     * The matches between two cursors. This record is serialized directly in HTTP responses.
     *
     * @param statuses the count for each status that occurs
     */
    @RegisterForReflection
    record Count(long count, Map<String, Long> statuses, Optional<UUID> next) {}

    /**
     * The summary of a signal, which is serialized directly in HTTP responses. All times come from the database clock.
     *
     * @param eventType the provider's name for the type of event, if it has one
     * @param status the stored status, which is a {@link DeliveryStatus} unless a newer version wrote it
     * @param receivedTerm the term in which the signal was stored, or empty if it was not stored by the leader
     * @param dueAt when the signal can be claimed or, if it is claimed, when the claim expires. It is empty once the
     *     signal is finished.
     * @param attempt the number of the current or last attempt, or 0 before the first one
     * @param finishedAt when the signal was completed or dead-lettered, if it has been
     * @param detail the result of the last attempt, if there is one
     */
    @RegisterForReflection
    record Entry(
            UUID id,
            String source,
            String key,
            Optional<String> eventType,
            Optional<String> orderingKey,
            String status,
            Instant receivedAt,
            String receivedBy,
            Optional<Long> receivedTerm,
            Optional<Instant> dueAt,
            int attempt,
            Optional<Instant> finishedAt,
            Optional<String> detail) {}

    /**
     * Everything that is stored about a signal. This record is serialized directly in HTTP responses.
     *
     * @param retriedAt the time of the last manual retry, if there was one
     * @param attempts the last 50 attempts and the current one, oldest first
     * @param headers the stored headers, or empty if the source was not configured
     * @param bodyBase64 the body if it cannot be embedded as JSON, in which case {@code body} is the JSON value null
     * @param body the JSON body as it was received
     */
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    record Details(
            @JsonUnwrapped Entry entry,
            Optional<String> contentType,
            Optional<String> traceparent,
            Optional<String> tracestate,
            Optional<Instant> retriedAt,
            Optional<String> retriedBy,
            List<Attempt> attempts,
            Optional<Map<String, String>> headers,
            Optional<byte[]> bodyBase64,
            EmbeddedJson body) {

        /** Returns the body as it was received. */
        public byte[] rawBody() {
            return bodyBase64.orElseGet(() -> body.body().bytes());
        }
    }

    /**
     * One delivery attempt.
     *
     * @param by the owner of the claim, which is an instance or a pull worker's claim request
     * @param term the term of the claim, or empty if all instances process signals
     * @param to when the attempt ended, or empty while it is in progress
     * @param outcome {@code processing}, {@code completed}, {@code failed}, {@code lost} or {@code dead}
     * @param detail the reported result, if there is one
     */
    @RegisterForReflection
    record Attempt(
            int attempt,
            String by,
            Optional<Long> term,
            Instant from,
            Optional<Instant> to,
            String outcome,
            Optional<String> detail) {}
}
