package io.incumbent.api.access;

import io.incumbent.platform.logging.LogText;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Singleton;
import java.util.Optional;

/** Describes the caller of a request for the audit records of operator commands and manual retries. */
@Singleton
public class CallerDescriber {

    private final BearerIdentityProvider identityProvider;

    CallerDescriber(BearerIdentityProvider identityProvider) {
        this.identityProvider = identityProvider;
    }

    /**
     * Returns one line with the remote address, the fingerprint of the token if it is valid, and the unverified
     * X-Forwarded-For header if there is one.
     */
    public String describe(HttpServerRequest request) {
        var description = new StringBuilder().append(request.remoteAddress().hostAddress());

        tokenName(request).ifPresent(name -> description.append(" token=").append(name));
        var forwardedFor = request.getHeader("X-Forwarded-For");
        if (forwardedFor != null) {
            description.append(" forwardedFor=").append(LogText.quoted(LogText.oneLine(forwardedFor)));
        }
        return description.toString();
    }

    /** Returns the fingerprint of the token if it is valid, and the remote address otherwise. */
    public String principal(HttpServerRequest request) {
        return tokenName(request).orElseGet(request.remoteAddress()::hostAddress);
    }

    private Optional<String> tokenName(HttpServerRequest request) {
        // Identify the caller with the cached keys. Resolving the request's own identity could block on a key reload,
        // even on an endpoint that requires no token.
        var identity = identityProvider.identify(request.headers().getAll(HttpHeaders.AUTHORIZATION));
        return identity.isAnonymous()
                ? Optional.empty()
                : Optional.of(identity.getPrincipal().getName());
    }
}
