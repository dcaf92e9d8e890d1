package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.BearerTokens;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.signature.AuthenticationError;
import io.incumbent.webhook.intake.signature.AuthenticationFailure;
import io.incumbent.webhook.intake.signature.SignatureErrors;
import io.incumbent.webhook.intake.signature.SignatureVerifier;
import io.incumbent.webhook.intake.source.AuthMethod;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Authenticates the sender of a webhook.
 *
 * <p>Most schemes need only the headers, the query string and the raw body. They run before the body is parsed, so that
 * unauthenticated requests are cheap to reject. {@link SignalParser} has to parse the body first if the signature is in
 * the body or covers form fields, if the secret is in the body, or if the provider sends its verification challenge as
 * a POST request.
 */
sealed interface SenderAuthentication {

    /** Performs the checks that do not need the body. Like {@link #check}, it throws if they fail. */
    void checkHead(IntakeRequest.Head head);

    /**
     * Authenticates a complete request.
     *
     * @param parsedRequest parses the body on demand, for the few schemes that need it
     * @throws InvalidRequestException if the sender is not authenticated
     */
    default void check(IntakeRequest request, Supplier<RequestValues> parsedRequest) {
        checkHead(request.head());
    }

    /** Returns whether {@link #check} verifies public-key signatures, which is too slow for an event loop. */
    default boolean isExpensive() {
        return false;
    }

    /**
     * Creates the default authentication from the {@code incumbent.signals} settings.
     *
     * @param production whether to reject all webhooks if {@code incumbent.signals.authentication} is not set
     * @throws ConfigurationException if a secret or token is missing or malformed. The message does not reveal it.
     */
    static SenderAuthentication of(SignalsConfig config, boolean production, InstantSource clock) {
        if (config.authentication().isEmpty()) {
            return production ? new Unconfigured() : new None();
        }
        return switch (config.authentication().get()) {
            case STANDARD_WEBHOOKS ->
                new Signature(
                        SignatureVerifier.ofStandardWebhooks(
                                "incumbent.signals.secrets", config.secrets().orElse(List.of())),
                        config.tolerance(),
                        clock);
            case BEARER ->
                new Bearer(BearerTokens.of(
                        "incumbent.signals.bearer-tokens", config.bearerTokens().orElse(List.of())));
            case NONE -> {
                if (config.secrets().isPresent() || config.bearerTokens().isPresent()) {
                    throw new ConfigurationException("incumbent.signals."
                            + (config.secrets().isPresent() ? "secrets" : "bearer-tokens")
                            + " has no effect, because incumbent.signals.authentication is 'none'. Set it to"
                            + " standard-webhooks or bearer, or remove the setting.");
                }
                yield new None();
            }
        };
    }

    /** Creates the authentication for a source that has its own scheme. */
    static SenderAuthentication of(AuthMethod method, Duration defaultTolerance, InstantSource clock) {
        return switch (method) {
            case AuthMethod.Signature(var verifier, var tolerance) ->
                new Signature(verifier, tolerance.orElse(defaultTolerance), clock);
            case AuthMethod.Token token -> Token.of(token);
            // A secret in the body needs no check here, because BodyParser verifies it later.
            case AuthMethod.InBody _, AuthMethod.None _ -> new None();
        };
    }

    record Signature(SignatureVerifier verifier, Duration tolerance, InstantSource clock)
            implements SenderAuthentication {
        @Override
        public void checkHead(IntakeRequest.Head head) {
            if (!verifier.needsParsedBody()) {
                verifier.findPreconditionError(head.values(), clock.instant(), tolerance)
                        .ifPresent(Signature::reject);
            }
        }

        @Override
        public void check(IntakeRequest request, Supplier<RequestValues> parsedRequest) {
            var values = verifier.needsParsedBody()
                    ? parsedRequest.get()
                    : request.head().values();
            verifier.findError(values, request.body().bytes(), clock.instant(), tolerance)
                    .ifPresent(Signature::reject);
            request.head().authenticated().set(true);
        }

        @Override
        public boolean isExpensive() {
            return verifier.usesPublicKey();
        }

        private static void reject(AuthenticationError reason) {
            throw InvalidRequestException.unauthenticated(reason);
        }
    }

    record Bearer(BearerTokens tokens) implements SenderAuthentication {
        @Override
        public void checkHead(IntakeRequest.Head head) {
            var values = head.headers().apply("Authorization");
            if (!tokens.accepts(values)) {
                var problem = values.isEmpty()
                        ? "The Authorization header is missing."
                        : "The Authorization header does not contain a valid token.";
                throw InvalidRequestException.unauthenticated(new AuthenticationError(
                        values.isEmpty()
                                ? AuthenticationFailure.MISSING_CREDENTIALS
                                : AuthenticationFailure.WRONG_SECRET,
                        problem + " Send exactly one header of the form 'Authorization: Bearer <token>'."));
            }
            head.authenticated().set(true);
        }
    }

    /**
     * Requires one of the configured secrets in one of the given request locations.
     *
     * @param acceptedHashes the SHA-256 hash of each accepted value. Equal-length hashes prevent timing leaks.
     */
    record Token(List<Location> locations, List<byte[]> acceptedHashes) implements SenderAuthentication {

        private static final String AUTHORIZATION = "Authorization";

        static Token of(AuthMethod.Token token) {
            var values = new ArrayList<>(token.secrets());
            if (token.usesHeader(AUTHORIZATION)) {
                for (var secret : token.secrets()) {
                    // The secret is either the entire header value, or credentials that still need their scheme.
                    // Credentials of the form user:password use Basic, and all others use Bearer.
                    values.add(lowercaseScheme(secret));
                    values.add(
                            secret.contains(":")
                                    ? "basic " + Base64.getEncoder().encodeToString(secret.getBytes(UTF_8))
                                    : "bearer " + secret);
                }
            }
            return new Token(
                    token.locations(),
                    values.stream()
                            .map(value -> Sha256.of(value.getBytes(UTF_8)))
                            .toList());
        }

        @Override
        public void checkHead(IntakeRequest.Head head) {
            // Compare every location with every secret, so that the time does not reveal which one matched.
            boolean matched = false;
            for (var location : locations) {
                var values = head.values().at(location);
                var text = values.size() == 1 ? values.getFirst() : "";
                var hash = Sha256.of((location.isHeader(AUTHORIZATION) ? lowercaseScheme(text) : text).getBytes(UTF_8));
                for (var acceptedHash : acceptedHashes) {
                    matched |= MessageDigest.isEqual(acceptedHash, hash);
                }
            }
            if (!matched) {
                boolean present = !head.values().atFirstPresent(locations).isEmpty();
                throw InvalidRequestException.unauthenticated(SignatureErrors.invalidSecret(locations, present));
            }
            head.authenticated().set(true);
        }

        /** Converts the scheme of an Authorization header to lowercase, because it is case-insensitive. */
        private static String lowercaseScheme(String authorization) {
            int end = Math.max(0, authorization.indexOf(' '));
            return authorization.substring(0, end).toLowerCase(Locale.ROOT) + authorization.substring(end);
        }
    }

    record None() implements SenderAuthentication {
        @Override
        public void checkHead(IntakeRequest.Head head) {}
    }

    /** Rejects every sender. This is the default in production until the operator configures authentication. */
    record Unconfigured() implements SenderAuthentication {
        @Override
        public void checkHead(IntakeRequest.Head head) {
            throw new InvalidRequestException(
                    new InvalidRequest.IntakeClosed("This source does not accept signals because no authentication is"
                            + " configured for it. Check the source name, or set"
                            + " incumbent.signals.authentication to standard-webhooks, bearer or none."));
        }
    }
}
