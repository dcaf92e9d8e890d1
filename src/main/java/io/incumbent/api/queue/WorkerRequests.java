package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.incumbent.api.http.JsonField;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.intake.source.Source;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The request records of {@link WorkerResource}. */
final class WorkerRequests {

    /** The name of the path parameter that holds the signal ID. */
    static final String SIGNAL_ID = "id";

    private static final int MAX_SIGNALS_PER_CLAIM = 100;

    /** Each source name is a statement parameter, and PostgreSQL limits their number. */
    private static final int MAX_SOURCES_PER_CLAIM = 10_000;

    private static final int MAX_LEASE_SECONDS = 43_200;
    private static final int MAX_RETRY_DELAY_SECONDS = 604_800;
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(30);

    private WorkerRequests() {}

    /**
     * A request to claim signals.
     *
     * @param sources the sources to claim from, or empty for all sources
     * @param sourcesField the sources as they were sent, for the error response of {@link #requireKnownSources}
     */
    @RegisterForReflection
    record ClaimRequest(int max, Duration lease, Optional<List<String>> sources, JsonField sourcesField) {

        @JsonCreator
        static ClaimRequest of(
                @JsonProperty("max") JsonField max,
                @JsonProperty("leaseSeconds") JsonField leaseSeconds,
                @JsonProperty("sources") JsonField sources) {
            return new ClaimRequest(
                    max.asInteger(1, MAX_SIGNALS_PER_CLAIM).orElse(1),
                    leaseSeconds.asSeconds(1, MAX_LEASE_SECONDS).orElse(DEFAULT_LEASE),
                    sources.asNames(Source.VALID_NAME),
                    sources);
        }

        /** Rejects a source that is not configured, because the worker would wait forever for its signals. */
        void requireKnownSources(Predicate<String> isKnown) {
            var names = sources.orElse(List.of());
            if (names.size() > MAX_SOURCES_PER_CLAIM) {
                throw sourcesField.invalid("an array of at most " + MAX_SOURCES_PER_CLAIM + " source names");
            }
            for (var source : names) {
                if (!isKnown.test(source)) {
                    throw sourcesField.invalid(
                            "an array of configured source names ('" + source + "' is not in incumbent.sources)");
                }
            }
        }
    }

    /** A report that a signal was processed successfully. */
    @RegisterForReflection
    record CompleteRequest(ClaimHandle claim, String detail) {

        @JsonCreator
        static CompleteRequest of(
                @JacksonInject(SIGNAL_ID) String id,
                @JsonProperty("token") JsonField token,
                @JsonProperty("detail") JsonField detail) {
            return new CompleteRequest(parseClaim(id, token), parseDetail(detail, "completed"));
        }
    }

    /**
     * A report that an attempt to process a signal failed.
     *
     * @param retryAfter the delay before the next attempt, or empty to use the configured backoff
     * @param dead whether to dead-letter the signal instead of retrying it
     */
    @RegisterForReflection
    record FailRequest(ClaimHandle claim, Optional<Duration> retryAfter, boolean dead, String detail) {

        @JsonCreator
        static FailRequest of(
                @JacksonInject(SIGNAL_ID) String id,
                @JsonProperty("token") JsonField token,
                @JsonProperty("retryAfterSeconds") JsonField retryAfterSeconds,
                @JsonProperty("dead") JsonField dead,
                @JsonProperty("detail") JsonField detail) {
            var claim = parseClaim(id, token);
            var retryAfter = retryAfterSeconds.asSeconds(0, MAX_RETRY_DELAY_SECONDS);
            boolean isDead = dead.asBoolean().orElse(false);
            if (isDead && retryAfter.isPresent()) {
                throw retryAfterSeconds.invalid("omitted when 'dead' is true");
            }
            var defaultDetail = isDead ? "dead-lettered by the worker" : "failed";
            return new FailRequest(claim, retryAfter, isDead, parseDetail(detail, defaultDetail));
        }
    }

    /** A request to extend a claim. */
    @RegisterForReflection
    record ExtendRequest(ClaimHandle claim, Duration lease) {

        @JsonCreator
        static ExtendRequest of(
                @JacksonInject(SIGNAL_ID) String id,
                @JsonProperty("token") JsonField token,
                @JsonProperty("leaseSeconds") JsonField leaseSeconds) {
            var claim = parseClaim(id, token);
            var lease = leaseSeconds
                    .asSeconds(1, MAX_LEASE_SECONDS)
                    .orElseThrow(() -> leaseSeconds.invalid("an integer from 1 to " + MAX_LEASE_SECONDS));
            return new ExtendRequest(claim, lease);
        }
    }

    private static ClaimHandle parseClaim(String id, JsonField token) {
        var signal = SignalResource.parseId(id);
        return token.asString()
                .flatMap(text -> ClaimToken.parse(signal, text))
                .orElseThrow(() -> token.invalid("the token returned with the claim"));
    }

    private static String parseDetail(JsonField detail, String defaultDetail) {
        return detail.asString()
                .map(LogText::abbreviateMiddle)
                .filter(text -> !text.isEmpty())
                .orElse(defaultDetail);
    }
}
