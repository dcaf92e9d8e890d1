package io.incumbent.webhook.intake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.intake.SignalsConfig.Authentication;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import io.incumbent.webhook.intake.json.JsonDocument;
import io.incumbent.webhook.intake.json.JsonSyntaxException;
import io.incumbent.webhook.intake.json.JsonValue;
import io.incumbent.webhook.intake.json.StrictJsonReader;
import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.signature.SignatureErrors;
import io.incumbent.webhook.intake.source.BodySecret;
import io.incumbent.webhook.intake.source.Handshake;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.TraceContext;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigUtils;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns a webhook request into a signal by authenticating the sender, parsing the body and extracting the keys.
 * {@link SenderAuthentication} lists the cases in which parsing has to precede authentication. This class keeps no
 * state between requests and is thread-safe.
 */
@Startup // Rejects an invalid configuration at startup rather than on the first request.
@Singleton
class SignalParser {

    private static final String DEFAULT_SOURCE = "default";

    /** The content type of form data, which many providers send unless they are configured to send JSON. */
    private static final String FORM_CONTENT_TYPE = "application/x-www-form-urlencoded";

    /**
     * The rules that apply to the requests of one source.
     *
     * @param source the source's settings, or empty for sources that are not configured by name
     * @param sourceNameAllowed whether the request may specify a source name
     */
    private record SenderRules(
            SenderAuthentication authentication, Optional<Source> source, boolean sourceNameAllowed) {}

    /** A request body and its parsed value, which is empty if the body is not JSON. */
    private record ParsedBody(SignalBody body, Optional<JsonDocument> document) {

        Optional<JsonValue> value() {
            return document.map(JsonDocument::value);
        }

        byte[] digest() {
            return document.map(json -> json.digest(body.bytes())).orElseGet(() -> Sha256.of(body.bytes()));
        }

        boolean isEmbeddableJson() {
            return document.filter(JsonDocument::isEmbeddable).isPresent();
        }
    }

    private final SenderRules defaultRules;
    private final Map<String, SenderRules> rulesBySource = new HashMap<>();
    private final SignalKeys keys;
    private final StandbyPolicy standbyPolicy;
    private final StrictJsonReader jsonReader = new StrictJsonReader();

    @Inject
    SignalParser(SignalsConfig config, SourcesConfig sources) {
        this(config, Source.all(sources), ConfigUtils.isProfileActive("prod"), InstantSource.system());
    }

    SignalParser(SignalsConfig config, Map<String, Source> sources, boolean production, InstantSource clock) {
        var authentication = SenderAuthentication.of(config, production, clock);
        boolean sourceNameAllowed = !config.authentication().equals(Optional.of(Authentication.STANDARD_WEBHOOKS))
                || config.unsignedSource();
        this.defaultRules = new SenderRules(authentication, Optional.empty(), sourceNameAllowed);
        sources.forEach((name, source) -> rulesBySource.put(
                name,
                source.authentication()
                        .map(settings -> new SenderRules(
                                SenderAuthentication.of(settings, config.tolerance(), clock),
                                Optional.of(source),
                                true))
                        .orElse(new SenderRules(authentication, Optional.of(source), sourceNameAllowed))));
        this.keys = SignalsSettings.createKeyExtractor(config);
        this.standbyPolicy = config.standbyPolicy();
    }

    /**
     * Performs the checks that do not need the body.
     *
     * @throws InvalidRequestException at the first error
     */
    void checkHead(IntakeRequest.Head head) {
        var rules = rulesFor(head);
        if (possibleHandshakes(head, rules).stream().allMatch(Handshake::isAuthenticated)) {
            rules.authentication().checkHead(head);
        }
        resolveSourceName(head.sourceNames(), rules);
    }

    /** Returns whether authenticating the request takes public-key operations, which are too slow for an event loop. */
    boolean isExpensiveToVerify(IntakeRequest.Head head) {
        return rulesFor(head).authentication().isExpensive();
    }

    /** Returns the handshakes that a POST request can be, depending on its body. */
    private static List<Handshake> possibleHandshakes(IntakeRequest.Head head, SenderRules rules) {
        var handshakes = rules.source().map(Source::handshakes).orElse(List.of());
        return handshakes.isEmpty()
                ? handshakes
                : handshakes.stream()
                        .filter(handshake -> handshake.matchesHead("POST", head.values()))
                        .toList();
    }

    private SenderRules rulesFor(IntakeRequest.Head head) {
        var names = head.sourceNames().isEmpty() ? List.of(DEFAULT_SOURCE) : head.sourceNames();
        return names.size() == 1 ? rulesBySource.getOrDefault(names.getFirst(), defaultRules) : defaultRules;
    }

    /** Returns whether an instance other than the leader may store the request's signal. */
    boolean standbyMayStore(IntakeRequest.Head head) {
        return switch (standbyPolicy) {
            case STORE -> true;
            case RETRY ->
                rulesFor(head).source().filter(source -> !source.retries()).isPresent();
            case REJECT -> false;
        };
    }

    /**
     * Authenticates and parses a request.
     *
     * @throws InvalidRequestException at the first error
     */
    NewSignal parse(IntakeRequest request) {
        var head = request.head();
        var rules = rulesFor(head);
        rules.authentication().check(request, () -> parseValues(request));
        var source = resolveSourceName(head.sourceNames(), rules);

        var content = parseContent(request, rules.source());
        var digest = content.digest();
        var values = content.value().isPresent() || rules.source().isEmpty()
                ? new RequestValues(head.headers(), head.query(), content.value(), FormData.EMPTY)
                : parseValues(request);

        return new NewSignal(
                source,
                keys.idempotencyKey(request, values, digest, rules.source()),
                digest,
                values.body().flatMap(keys::orderingKey),
                head.contentType(),
                TraceContext.of(
                        head.headers().apply(TraceContext.TRACEPARENT),
                        head.headers().apply(TraceContext.TRACESTATE)),
                rules.source()
                        .map(settings ->
                                settings.headersToStore(head.allHeaders().get())),
                content.isEmbeddableJson(),
                standbyMayStore(head),
                content.body());
    }

    /**
     * Parses the body leniently, as JSON or as form data. Some providers send their JSON in the form field
     * {@code payload}.
     */
    private RequestValues parseValues(IntakeRequest request) {
        var head = request.head();
        var body = request.body().bytes();
        var form = isForm(head) ? FormData.parse(body) : FormData.EMPTY;
        var json = form.first("payload").orElse(body);
        return new RequestValues(head.headers(), head.query(), jsonReader.tryRead(json), form);
    }

    private static boolean isForm(IntakeRequest.Head head) {
        return head.contentType()
                .filter(type -> type.startsWith(FORM_CONTENT_TYPE))
                .isPresent();
    }

    /**
     * Returns the reply if the request is a verification challenge that the provider sent as a POST request.
     *
     * @throws InvalidRequestException if the request is a challenge but fails authentication
     */
    Optional<IntakeResult> replyToChallenge(IntakeRequest request) {
        var rules = rulesFor(request.head());
        var candidates = possibleHandshakes(request.head(), rules);
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        var values = parseValues(request);
        var handshake = candidates.stream()
                .filter(candidate -> candidate.matches("POST", values))
                .findFirst();
        if (handshake.filter(Handshake::isAuthenticated).isPresent()) {
            rules.authentication().check(request, () -> values);
            var secret = rules.source().flatMap(Source::secretInBody);
            if (secret.isPresent()
                    && secret.get().verifyAndRedact(request.body()).isEmpty()) {
                throw invalidSecret(secret.get());
            }
        }
        return handshake.map(matched -> new IntakeResult.Challenged(matched.replyTo(values)));
    }

    /**
     * Creates a signal that originates in this process. It is validated in the same way as a webhook.
     *
     * @throws InvalidRequestException at the first error
     */
    NewSignal createInternalSignal(String source, String key, SignalBody body) {
        validateSourceName(source);
        try {
            var document = jsonReader.readDocument(body.bytes());
            return new NewSignal(
                    source,
                    SignalKey.explicit(key),
                    document.digest(body.bytes()),
                    keys.orderingKey(document.value()),
                    Optional.of("application/json"),
                    Optional.empty(),
                    Optional.empty(),
                    document.isEmbeddable(),
                    false,
                    body);
        } catch (JsonSyntaxException e) {
            throw InvalidRequestException.malformed(e.detail());
        }
    }

    private static void validateSourceName(String source) {
        if (!Source.VALID_NAME.matcher(source).matches()) {
            throw InvalidRequestException.malformed("Invalid source name " + LogText.quoted(source)
                    + ". A source name must consist of 1 to 100 letters, digits, dots, hyphens or underscores.");
        }
    }

    /** Parses the body. If the source expects a secret in the body, the secret is verified and removed. */
    private ParsedBody parseContent(IntakeRequest request, Optional<Source> source) {
        var body = request.body();
        try {
            var secret = source.flatMap(Source::secretInBody);
            var redacted = secret.isPresent() ? secret.get().verifyAndRedact(body) : Optional.of(body);
            // A syntax error takes precedence, because it explains why no secret was found.
            var document = jsonReader.readDocument(redacted.orElse(body).bytes());
            return new ParsedBody(
                    redacted.orElseThrow(() -> invalidSecret(secret.orElseThrow())), Optional.of(document));
        } catch (JsonSyntaxException e) {
            if (source.filter(Source::acceptsAnyBody).isPresent()) {
                return new ParsedBody(body, Optional.empty());
            }
            var hint = isForm(request.head()) && !startsLikeJson(body)
                    ? " The body was sent as form data. If the sender lets you"
                            + " choose a content type, select application/json."
                    : "";
            throw new InvalidRequestException(
                    new InvalidRequest.Malformed(e.detail() + hint, e.redactedDetail() + hint));
        }
    }

    /** Detects JSON that was sent with the content type of a form, which is the default of {@code curl -d}. */
    private static boolean startsLikeJson(SignalBody body) {
        var text = new String(body.bytes(), ISO_8859_1).stripLeading();
        return text.startsWith("{") || text.startsWith("[");
    }

    private static InvalidRequestException invalidSecret(BodySecret secret) {
        return InvalidRequestException.unauthenticated(SignatureErrors.invalidSecret(List.of(secret.location())));
    }

    private String resolveSourceName(List<String> names, SenderRules rules) {
        if (names.isEmpty()) {
            return DEFAULT_SOURCE;
        }
        if (!rules.sourceNameAllowed()) {
            throw InvalidRequestException.malformed(
                    "The query parameter 'source' is not covered by the signature. Omit it, or"
                            + " allow it by setting incumbent.signals.unsigned-source=true.");
        }
        if (names.size() > 1) {
            throw InvalidRequestException.malformed(
                    "The source was specified " + names.size() + " times, but a signal can have only one source.");
        }
        var source = names.getFirst();
        validateSourceName(source);
        if (rules.source().isEmpty() && !rulesBySource.isEmpty() && !source.equals(DEFAULT_SOURCE)) {
            throw InvalidRequestException.malformed("The source " + LogText.quoted(source)
                    + " is not configured. Check the name, or add the source to incumbent.sources.");
        }
        return source;
    }
}
