package io.incumbent.api.access;

import io.incumbent.api.http.EarlyRejection;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.security.identity.request.AuthenticationRequest;
import io.quarkus.security.identity.request.BaseAuthenticationRequest;
import io.quarkus.vertx.http.runtime.security.ChallengeData;
import io.quarkus.vertx.http.runtime.security.HttpAuthenticationMechanism;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Set;

/** Authenticates requests by the bearer token in their Authorization header (RFC 6750). */
@Singleton
class BearerMechanism implements HttpAuthenticationMechanism {

    private static final String CHALLENGE = "Bearer realm=\"incumbent\"";

    @Override
    public Set<Class<? extends AuthenticationRequest>> getCredentialTypes() {
        return Set.of(BearerRequest.class);
    }

    @Override
    public Uni<SecurityIdentity> authenticate(RoutingContext context, IdentityProviderManager providers) {
        var request = new BearerRequest(context.request().headers().getAll(HttpHeaders.AUTHORIZATION));
        var eventLoop = context.vertx().getOrCreateContext();

        // Switch back to the event loop, because a key reload completes the authentication on another thread.
        return providers.authenticate(request).emitOn(task -> eventLoop.runOnContext(_ -> task.run()));
    }

    @Override
    public Uni<ChallengeData> getChallenge(RoutingContext context) {
        return Uni.createFrom().item(new ChallengeData(401, HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE));
    }

    /** Sends the challenge with a problem document. By default, Quarkus would send an empty body. */
    @Override
    public Uni<Boolean> sendChallenge(RoutingContext context) {
        context.response().putHeader(HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE);
        EarlyRejection.send(context.vertx(), context.request(), AccessRules.UNAUTHENTICATED);
        return Uni.createFrom().item(true);
    }

    /** The credentials that are passed to {@link BearerIdentityProvider}. */
    static final class BearerRequest extends BaseAuthenticationRequest {

        private final List<String> authorization;

        BearerRequest(List<String> authorization) {
            this.authorization = authorization;
        }

        /** Returns all values of the Authorization header. A valid request has exactly one. */
        List<String> authorization() {
            return authorization;
        }
    }
}
