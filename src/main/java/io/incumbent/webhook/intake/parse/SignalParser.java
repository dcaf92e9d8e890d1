package io.incumbent.webhook.intake.parse;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.source.Handshake;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Turns a webhook request into a signal by authenticating the sender, parsing the body and extracting the keys.
 * {@link SenderAuthentication} lists the cases in which parsing has to precede authentication. The methods throw
 * {@link InvalidRequestException} at the first error. This class keeps no state between requests and is thread-safe.
 */
@Startup // Rejects an invalid configuration at startup rather than on the first request.
@Singleton
public class SignalParser {

    private static final Optional<String> JSON = Optional.of("application/json");

    private final SourceResolver sources;
    private final SignalKeys keys;
    private final BodyParser bodies = new BodyParser();

    SignalParser(SignalsConfig config, SourceResolver sources) {
        this.sources = sources;
        this.keys = SignalKeys.of(config);
    }

    /** Performs the checks that do not need the body. */
    public void checkHead(IntakeRequest.Head head, ResolvedSource source) {
        // Some handshakes (verification challenges) need no authentication, and only the body identifies them. The head
        // is therefore authenticated now only if the request cannot be an unauthenticated handshake.
        if (source.possibleHandshakes(head).stream().allMatch(Handshake::isAuthenticated)) {
            source.authentication().checkHead(head);
        }
        var _ = sources.nameToStore(head.sourceNames(), source); // Throws if the name is invalid.
    }

    public NewSignal parse(IntakeRequest request, ResolvedSource source) {
        var head = request.head();
        var settings = source.settings();
        source.authentication().check(request, () -> bodies.parseValues(request));
        var sourceName = sources.nameToStore(head.sourceNames(), source);
        var content = bodies.parseContent(request, settings);
        var digest = content.digest();
        // A body that is not JSON can still be a form that contains the keys.
        var values = content.value().isEmpty()
                ? bodies.parseValues(request)
                : new RequestValues(head.headers(), head.query(), content.value(), FormData.EMPTY);
        var query = queryToStore(head, source);
        // An unconfigured source accepts only JSON, but its content type is delivered if the signal has stored headers.
        var contentType = settings.isEmpty() && !query.isEmpty() ? JSON : head.contentType();
        return new NewSignal(
                sourceName,
                keys.suppliedKey(request, values, source)
                        .orElseGet(() -> keys.generatedKey(head, sourceName, digest, query, source.retryBehavior())),
                digest,
                keys.orderingKey(sourceName, settings, values.body()),
                contentType,
                TraceContext.of(
                        head.headers().apply(TraceContext.TRACEPARENT),
                        head.headers().apply(TraceContext.TRACESTATE)),
                headersToStore(head, source, query),
                content.isEmbeddableJson(),
                source.standbyMayStore(),
                content.body());
    }

    private static String queryToStore(IntakeRequest.Head head, ResolvedSource source) {
        var query = head.values().queryString();
        return query.isEmpty()
                ? query
                : source.credentials().removeFrom(query.substring(1), head.namedInPath() ? Set.of() : Set.of("source"));
    }

    private static Optional<StoredHeaders> headersToStore(
            IntakeRequest.Head head, ResolvedSource source, String query) {
        if (source.settings().isEmpty() && query.isEmpty()) {
            return Optional.empty();
        }
        var headers = new ArrayList<Map.Entry<String, String>>();
        source.settings()
                .ifPresent(settings ->
                        headers.addAll(settings.headersToStore(head.allHeaders().get(), source.credentials())));
        if (!query.isEmpty()) {
            headers.add(Map.entry(StoredHeaders.QUERY, query));
        }
        return Optional.of(StoredHeaders.of(headers));
    }

    /** Returns whether a request that will not be stored has a valid token, secret or signature. */
    public boolean isAuthenticated(IntakeRequest request, ResolvedSource source) {
        try {
            authenticate(request, source, () -> bodies.parseValues(request));
            return request.head().authenticated().get();
        } catch (InvalidRequestException _) {
            return false;
        }
    }

    private static void authenticate(IntakeRequest request, ResolvedSource source, Supplier<RequestValues> values) {
        source.authentication().check(request, values);
        source.settings().flatMap(Source::secretInBody).ifPresent(secret -> BodyParser.verifySecret(request, secret));
    }

    /**
     * Returns the reply if the request is a verification challenge that the provider sent as a POST request.
     *
     * @throws InvalidRequestException if the request is a challenge but fails authentication
     */
    public Optional<IntakeResult> replyToChallenge(IntakeRequest request, ResolvedSource source) {
        var candidates = source.possibleHandshakes(request.head());
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        var values = bodies.parseValues(request);
        var handshake = candidates.stream()
                .filter(candidate -> candidate.matches("POST", values))
                .findFirst();
        if (handshake.isPresent() && handshake.get().isAuthenticated()) {
            authenticate(request, source, () -> values);
        }
        return handshake.map(matched -> new IntakeResult.Challenged(matched.replyTo(values)));
    }

    /** Creates a signal that originates in this process. It is validated in the same way as a webhook. */
    public NewSignal createInternalSignal(String source, String key, SignalBody body) {
        SourceResolver.validateName(source);
        var document = bodies.parseJson(body);
        var settings = Optional.ofNullable(sources.settingsByName().get(source));
        return new NewSignal(
                source,
                SignalKey.explicit(key),
                document.digest(body.bytes()),
                keys.orderingKey(source, settings, Optional.of(document.value())),
                JSON,
                /* trace= */ Optional.empty(),
                /* headers= */ Optional.empty(),
                document.isEmbeddable(),
                /* standbyMayStore= */ false,
                body);
    }
}
