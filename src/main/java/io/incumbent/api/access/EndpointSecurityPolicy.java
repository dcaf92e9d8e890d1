package io.incumbent.api.access;

import io.incumbent.api.http.ProblemException;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.vertx.http.runtime.security.HttpSecurityPolicy;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;

/**
 * Authorizes requests by the {@link Permission} of their endpoint.
 *
 * <p>This is a global policy rather than {@code @RolesAllowed} on the resources, because the required roles depend on
 * the configuration, and because authorization must precede the validation of query parameters and media types.
 */
@Singleton
class EndpointSecurityPolicy implements HttpSecurityPolicy {

    private final AccessRules rules;
    private final OriginResolver origins;

    EndpointSecurityPolicy(AccessRules rules, OriginResolver origins) {
        this.rules = rules;
        this.origins = origins;
    }

    @Override
    public Uni<CheckResult> checkPermission(
            RoutingContext context, Uni<SecurityIdentity> identity, AuthorizationRequestContext requestContext) {
        var endpoint = EndpointCheck.matchedEndpoint(context);
        if (endpoint.isEmpty()) {
            // Only the Quarkus Dev UI is served without an entry in the endpoint table.
            return LaunchMode.current() == LaunchMode.DEVELOPMENT ? CheckResult.permit() : CheckResult.deny();
        }

        var permission = endpoint.get().permission();
        var origin = origins.resolve(context.request());
        if (rules.requiredRole(permission, origin).isEmpty()) {
            return CheckResult.permit(); // The identity is resolved lazily, so this skips token verification.
        }
        return identity.map(caller -> authorize(permission, origin, caller));
    }

    private CheckResult authorize(Permission permission, Origin origin, SecurityIdentity caller) {
        var problem = rules.check(permission, origin, caller);
        if (problem.isEmpty()) {
            return CheckResult.PERMIT;
        }
        if (problem.get().equals(AccessRules.UNAUTHENTICATED)) {
            return CheckResult.DENY; // Quarkus responds with the challenge of BearerMechanism.
        }
        // Throw instead of returning DENY, so that the response can name the missing role or setting.
        throw new ProblemException(problem.get());
    }
}
