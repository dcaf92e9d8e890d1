package io.incumbent.webhook.intake.source;

import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.signal.StoredHeaders;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parsed settings of one configured source.
 *
 * @param authentication the source's own authentication, or empty if it has no scheme
 * @param credentials what must not be stored
 * @param eventId the location of the provider's event ID, which becomes the idempotency key of the signal
 * @param eventType the alternative locations of the provider's event type, which lists show
 * @param headers the lowercase names of the headers to store. A trailing {@code *} matches any suffix.
 * @param acceptsAnyBody whether the body may be something other than JSON
 * @param successResponse the response that the provider expects once its webhook is stored, or empty for the default
 * @param handshakes the requests that get a reply instead of being stored
 */
public record Source(
        Optional<AuthMethod> authentication,
        Credentials credentials,
        Optional<EventId> eventId,
        List<Location> eventType,
        RetryBehavior retryBehavior,
        List<String> headers,
        boolean acceptsAnyBody,
        Optional<Reply> successResponse,
        List<Handshake> handshakes,
        Ordering ordering) {

    public static final Pattern VALID_NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    /** Names that cannot be used for a source, because they are other endpoints below {@code /signals}. */
    public static final Set<String> RESERVED_NAMES = Set.of("claims", "retry");

    /** @throws ConfigurationException if a source is invalid */
    public static Map<String, Source> all(SourcesConfig config) {
        if (config.all().isEmpty()) {
            return Map.of();
        }
        var providers = ProviderTable.load();
        var sources = new HashMap<String, Source>();
        config.all().forEach((name, entry) -> {
            if (!VALID_NAME.matcher(name).matches() || RESERVED_NAMES.contains(name)) {
                throw new ConfigurationException("incumbent.sources contains the invalid source name '" + name
                        + "'. A source name must consist of 1 to 100 letters, digits, dots, hyphens"
                        + " or underscores. The names 'claims' and 'retry' are reserved.");
            }
            sources.put(name, new SourceParser(name, entry, providers).parse());
        });
        return Map.copyOf(sources);
    }

    /** Returns the secret that the body must contain, if the source is authenticated that way. */
    public Optional<BodySecret> secretInBody() {
        return authentication.orElse(null) instanceof AuthMethod.InBody(var secret)
                ? Optional.of(secret)
                : Optional.empty();
    }

    /** Returns the reply if the request is a handshake that needs no authentication, and empty otherwise. */
    public Optional<Reply> replyToChallenge(String method, RequestValues request) {
        return handshakes.stream()
                .filter(handshake -> !handshake.isAuthenticated() && handshake.matches(method, request))
                .findFirst()
                .map(handshake -> handshake.replyTo(request));
    }

    /**
     * Returns the scheme for the WWW-Authenticate header, or empty if the source does not use the Authorization header.
     * Some clients send their credentials only after they have received this header. A secret of the form
     * {@code user:password} stands for Basic credentials.
     */
    public Optional<String> wwwAuthenticateScheme() {
        return tokenIn("Authorization")
                .map(token -> token.secrets().stream().anyMatch(secret -> secret.contains(":")) ? "Basic" : "Bearer");
    }

    private Optional<AuthMethod.Token> tokenIn(String header) {
        return authentication.orElse(null) instanceof AuthMethod.Token token && token.usesHeader(header)
                ? Optional.of(token)
                : Optional.empty();
    }

    /** Returns the request headers to store with the signal. A header that carries a secret is never stored. */
    public List<Map.Entry<String, String>> headersToStore(
            List<Map.Entry<String, String>> requestHeaders, Credentials secrets) {
        return requestHeaders.stream()
                .filter(header -> shouldStore(header.getKey().toLowerCase(Locale.ROOT)))
                // Each character is a byte, so those above ASCII are parts of UTF-8 rather than control characters.
                .filter(header -> header.getValue().chars().noneMatch(c -> c < 0x80 && Character.isISOControl(c)))
                .filter(header -> Stream.of(header.getValue(), StoredHeaders.decode(header.getValue()))
                        .noneMatch(secrets::appearInHeader))
                .toList();
    }

    /** A provider's credential is stored only if the user names it, as for a target that verifies it. */
    private boolean shouldStore(String name) {
        boolean containsSecret = tokenIn(name).isPresent();
        return !containsSecret
                && StoredHeaders.isAllowed(name)
                && headers.stream()
                        .anyMatch(pattern -> pattern.endsWith("*")
                                ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                                        && !Credentials.isProviderHeader(name)
                                : name.equals(pattern));
    }
}
