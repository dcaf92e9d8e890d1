package io.incumbent.api.queue;

import io.incumbent.api.http.JsonBody;
import io.incumbent.api.http.JsonField;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.intake.source.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The request records of {@link WorkerResource}. */
final class WorkerRequests {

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
    record ClaimRequest(int max, Duration lease, Optional<List<String>> sources, JsonField sourcesField) {

        static ClaimRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "max", "leaseSeconds", "sources");
            var sources = body.field("sources");
            return new ClaimRequest(
                    body.field("max").asInteger(1, MAX_SIGNALS_PER_CLAIM).orElse(1),
                    body.field("leaseSeconds").asSeconds(1, MAX_LEASE_SECONDS).orElse(DEFAULT_LEASE),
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
    record CompleteRequest(ClaimHandle claim, String detail) {

        static CompleteRequest parse(String id, byte[] json) {
            var body = JsonBody.parse(json, "token", "detail");
            return new CompleteRequest(
                    parseClaim(id, body.field("token")), parseDetail(body.field("detail"), "completed"));
        }
    }

    /**
     * A report that an attempt to process a signal failed.
     *
     * @param retryAfter the delay before the next attempt, or empty to use the configured backoff
     * @param dead whether to dead-letter the signal instead of retrying it
     */
    record FailRequest(ClaimHandle claim, Optional<Duration> retryAfter, boolean dead, String detail) {

        static FailRequest parse(String id, byte[] json) {
            var body = JsonBody.parse(json, "token", "retryAfterSeconds", "dead", "detail");
            var retryAfterSeconds = body.field("retryAfterSeconds");
            var claim = parseClaim(id, body.field("token"));
            var retryAfter = retryAfterSeconds.asSeconds(0, MAX_RETRY_DELAY_SECONDS);
            boolean isDead = body.field("dead").asBoolean().orElse(false);
            if (isDead && retryAfter.isPresent()) {
                throw retryAfterSeconds.invalid("omitted when 'dead' is true");
            }
            var defaultDetail = isDead ? "dead-lettered by the worker" : "failed";
            return new FailRequest(claim, retryAfter, isDead, parseDetail(body.field("detail"), defaultDetail));
        }
    }

    /** A request to extend a claim. */
    record ExtendRequest(ClaimHandle claim, Duration lease) {

        static ExtendRequest parse(String id, byte[] json) {
            var body = JsonBody.parse(json, "token", "leaseSeconds");
            var leaseSeconds = body.field("leaseSeconds");
            var claim = parseClaim(id, body.field("token"));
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
