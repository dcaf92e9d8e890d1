package io.incumbent.api.access;

import io.incumbent.api.access.BearerMechanism.BearerRequest;
import io.incumbent.platform.auth.BearerTokens;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Authentication;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.security.identity.AuthenticationRequestContext;
import io.quarkus.security.identity.IdentityProvider;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.security.runtime.QuarkusPrincipal;
import io.quarkus.security.runtime.QuarkusSecurityIdentity;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Resolves a bearer token to an identity with a {@link Role}.
 *
 * <p>Roles are granted by token files, by {@code incumbent.dispatch.bearer-tokens}, and by the subject and groups of a
 * JWT. A single provider covers all three because a token gets the highest role that any of them grants, whereas
 * Quarkus stops at the first provider that accepts a token.
 *
 * <p>A missing or invalid token yields the anonymous identity instead of an authentication failure, so that
 * {@link AccessRules} chooses the response and {@code GET /access} can report that the token has no role.
 */
@Singleton
class BearerIdentityProvider implements IdentityProvider<BearerRequest> {

    private static final String AUTHENTICATION_KEY = "incumbent.dispatch.authentication";
    private static final String TOKENS_KEY = "incumbent.dispatch.bearer-tokens";

    /**
     * The credentials of a request.
     *
     * @param authorization all values of the Authorization header
     * @param jwtPrincipals the subject and groups of the token, or an empty set if it is not a valid JWT
     */
    private record Credentials(List<String> authorization, Set<String> jwtPrincipals) {}

    private record Grant(Role role, Predicate<Credentials> condition) {}

    /** Ordered from the highest role to the lowest, so the first match wins. */
    private final List<Grant> grants = new ArrayList<>();

    private final Optional<JwtVerifier> jwtVerifier;

    /**
     * Loads and validates the configured tokens.
     *
     * @throws ConfigurationException if a token is missing or malformed, or would never be checked
     */
    BearerIdentityProvider(DispatchConfig dispatch, AccessConfig access, SigningKeys keys) {
        var authentication = dispatch.authentication();
        var workerTokens = dispatch.bearerTokens().orElse(List.of());
        boolean bearerEnabled = authentication.equals(Optional.of(Authentication.BEARER));
        if (!bearerEnabled && !workerTokens.isEmpty()) {
            var actual = authentication.isPresent() ? "none" : "not set";
            throw new ConfigurationException(
                    "%s contains %d token(s), but %s is %s, so the tokens would never be checked. Set %s=bearer."
                            .formatted(
                                    TOKENS_KEY, workerTokens.size(), AUTHENTICATION_KEY, actual, AUTHENTICATION_KEY));
        }
        this.jwtVerifier = access.keys().map(location -> new JwtVerifier(location, keys, access));

        addGrants(Role.OPERATOR, access.operatorsFile(), access.operators());
        addGrants(Role.WORKER, access.workersFile(), access.workers());

        // Bearer authentication needs at least one source of tokens. If there is none, the empty list is passed to
        // BearerTokens.of on purpose, so that it throws the configuration error.
        boolean hasOtherSource = jwtVerifier.isPresent()
                || Stream.of(access.operatorsFile(), access.workersFile(), access.viewersFile())
                        .anyMatch(Optional::isPresent);
        if (bearerEnabled && (!workerTokens.isEmpty() || !hasOtherSource)) {
            var tokens = BearerTokens.of(TOKENS_KEY, workerTokens);
            grants.add(new Grant(Role.WORKER, credentials -> tokens.accepts(credentials.authorization())));
        }

        addGrants(Role.VIEWER, access.viewersFile(), access.viewers());
    }

    private void addGrants(Role role, Optional<Path> file, Optional<List<String>> jwtPrincipals) {
        if (jwtVerifier.isEmpty() && jwtPrincipals.isPresent()) {
            throw new ConfigurationException("incumbent.access.keys is not set, but incumbent.access.viewers,"
                    + " workers and operators need it to verify signed tokens. Set incumbent.access.keys,"
                    + " or use a token file such as incumbent.access.operators-file instead.");
        }
        if (file.isPresent()) {
            var tokens = new TokenFile("incumbent.access." + role.code() + "s-file", file.get());
            grants.add(new Grant(role, credentials -> tokens.accepts(credentials.authorization())));
        }
        if (jwtPrincipals.isPresent()) {
            var allowed = JwtPrincipals.parse("incumbent.access." + role.code() + "s", jwtPrincipals.get());
            grants.add(new Grant(role, credentials -> !Collections.disjoint(allowed, credentials.jwtPrincipals())));
        }
    }

    @Override
    public Class<BearerRequest> getRequestType() {
        return BearerRequest.class;
    }

    /** Resolves the identity asynchronously. If the token's signing key is unknown, the keys are reloaded first. */
    @Override
    public Uni<SecurityIdentity> authenticate(BearerRequest request, AuthenticationRequestContext context) {
        var authorization = request.authorization();
        return jwtVerifier
                .flatMap(verifier -> verifier.reloadIfKeyUnknown(authorization))
                .map(reload -> Uni.createFrom().completionStage(reload).map(_ -> identify(authorization)))
                .orElseGet(() -> Uni.createFrom().item(identify(authorization)));
    }

    /**
     * Resolves the identity with the cached signing keys. The principal is the token's fingerprint, which is safe to
     * log.
     *
     * @param authorization all values of the Authorization header
     */
    SecurityIdentity identify(List<String> authorization) {
        var jwtPrincipals =
                jwtVerifier.map(verifier -> verifier.principals(authorization)).orElse(Set.of());
        var credentials = new Credentials(authorization, jwtPrincipals);

        for (var grant : grants) {
            if (grant.condition().test(credentials)) {
                return QuarkusSecurityIdentity.builder()
                        .setPrincipal(new QuarkusPrincipal(BearerTokens.fingerprint(authorization)))
                        .addRoles(grant.role().includedIds())
                        .build();
            }
        }
        return QuarkusSecurityIdentity.builder().setAnonymous(true).build();
    }

    /** Returns whether any source of tokens is configured. */
    boolean isConfigured() {
        return !grants.isEmpty() || jwtVerifier.isPresent();
    }

    /** Returns whether the configuration grants the operator role to anyone. */
    boolean hasOperators() {
        return grants.stream().anyMatch(grant -> grant.role() == Role.OPERATOR);
    }
}
