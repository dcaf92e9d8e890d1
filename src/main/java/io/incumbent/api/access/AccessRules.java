package io.incumbent.api.access;

import io.incumbent.api.http.Problem;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Authentication;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.quarkus.security.identity.SecurityIdentity;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Optional;

/**
 * Decides which role each {@link Permission} requires, and why a caller is rejected.
 *
 * <p>This bean is application-scoped, and therefore lazy, because Quarkus creates the security policy that uses it
 * before the meter registry is configured.
 */
@ApplicationScoped
@Startup // Reports an invalid configuration at startup rather than on the first request.
class AccessRules implements Visibility {

    static final Problem UNAUTHENTICATED = Problem.of(
            401,
            "unauthenticated",
            "Missing or invalid token. Send a valid token in the header 'Authorization: Bearer <token>'.");

    private static final Problem OPERATORS_DISABLED = Problem.of(
            403,
            "closed",
            "Operator commands are disabled. To enable them, set incumbent.access.operators-file"
                    + " to a file containing one token per line.");

    private static final Problem QUEUE_DISABLED = Problem.of(
            403,
            "closed",
            "Access to the queue is disabled because authentication is not configured."
                    + " Set incumbent.dispatch.authentication to bearer or none.");

    private static final Problem REMOTE_VIEWERS_DISABLED = Problem.of(
            403,
            "closed",
            "Remote clients need a viewer token, but no tokens are configured. Set incumbent.access.viewers-file"
                    + " to a file containing one token per line, or connect from localhost.");

    private static final Problem OUTPUT_DISABLED = Problem.of(
            403,
            "closed",
            "Reading the output of a job needs a viewer token, but no tokens are configured. Set"
                    + " incumbent.access.viewers-file to a file containing one token per line, or run"
                    + " 'incumbent logs' with the PostgreSQL settings.");

    private final BearerIdentityProvider identityProvider;
    private final OriginResolver origins;
    private final boolean bearerEnabled;
    private final boolean authenticationDisabled;
    private final boolean queueRequiresToken;
    private final Counter rejections;

    @Inject
    AccessRules(
            DispatchConfig config,
            RunMode runMode,
            BearerIdentityProvider identityProvider,
            OriginResolver origins,
            MeterRegistry registry) {
        this(
                config.authentication(),
                identityProvider,
                origins,
                ConfigUtils.isProfileActive("prod"),
                registry.counter("incumbent.authentications.refused", "api", "queue"));
        // With this setting, the configured tokens protect only the output of jobs and the commands for them.
        if (runMode == RunMode.OBSERVE && identityProvider.isConfigured() && authenticationDisabled) {
            Log.of(AccessRules.class)
                    .warn(LogMessage.of("access tokens are configured, but the observer serves all groups without one."
                            + " To require a token, remove incumbent.dispatch.authentication=none"));
        }
    }

    AccessRules(
            Optional<Authentication> authentication,
            BearerIdentityProvider identityProvider,
            OriginResolver origins,
            boolean production,
            Counter rejections) {
        this.identityProvider = identityProvider;
        this.origins = origins;
        this.bearerEnabled = authentication.equals(Optional.of(Authentication.BEARER));
        this.authenticationDisabled = authentication.equals(Optional.of(Authentication.NONE));
        // If authentication is not set, the queue requires a token in production, and is open in other profiles.
        this.queueRequiresToken = bearerEnabled || (authentication.isEmpty() && production);
        this.rejections = rejections;
    }

    /** Returns the role that a permission requires, or empty if it requires no token. */
    Optional<Role> requiredRole(Permission permission, Origin origin) {
        boolean detailsRequireToken = origin == Origin.REMOTE && !authenticationDisabled;
        return switch (permission) {
            case PUBLIC, SEND_SIGNALS -> Optional.empty();
            case VIEW_DETAILS -> detailsRequireToken ? Optional.of(Role.VIEWER) : Optional.empty();
            case VIEW_INSTANCES -> detailsRequireToken || bearerEnabled ? Optional.of(Role.VIEWER) : Optional.empty();
            case READ_OUTPUT -> Optional.of(Role.VIEWER);
            case READ_SIGNALS -> queueRequiresToken ? Optional.of(Role.VIEWER) : Optional.empty();
            case PROCESS_SIGNALS -> queueRequiresToken ? Optional.of(Role.WORKER) : Optional.empty();
            case OPERATE -> Optional.of(Role.OPERATOR);
        };
    }

    boolean isGranted(Permission permission, Origin origin, SecurityIdentity identity) {
        return requiredRole(permission, origin)
                .map(role -> identity.hasRole(role.code()))
                .orElse(true);
    }

    @Override
    public boolean showsDetails(HttpServerRequest request) {
        var required = requiredRole(Permission.VIEW_DETAILS, origins.resolve(request));
        if (required.isEmpty()) {
            return true;
        }
        // Use the cached signing keys, because the request's own identity could wait for a key reload.
        var authorization = request.headers().getAll(HttpHeaders.AUTHORIZATION);
        return !authorization.isEmpty()
                && identityProvider
                        .identify(authorization)
                        .hasRole(required.get().code());
    }

    /** Returns the error response for a caller that lacks a permission, or empty if the caller has it. */
    Optional<Problem> check(Permission permission, Origin origin, SecurityIdentity identity) {
        return requiredRole(permission, origin)
                .filter(required -> !identity.hasRole(required.code()))
                .map(required -> rejectionFor(permission, required, identity));
    }

    private Problem rejectionFor(Permission permission, Role required, SecurityIdentity identity) {
        // These rejections are caused by the configuration, not the token, so they are not counted as
        // authentication failures.
        if (required == Role.OPERATOR && !identityProvider.hasOperators()) {
            return OPERATORS_DISABLED;
        }
        if (!identityProvider.isConfigured()) {
            return switch (permission) {
                case READ_SIGNALS, PROCESS_SIGNALS -> QUEUE_DISABLED;
                case READ_OUTPUT -> OUTPUT_DISABLED;
                default -> REMOTE_VIEWERS_DISABLED;
            };
        }

        rejections.increment();
        return Role.highestOf(identity)
                .map(actual -> forbidden(required, actual))
                .orElse(UNAUTHENTICATED);
    }

    private static Problem forbidden(Role required, Role actual) {
        var detail = "This operation requires the %s role, but the token has the %s role."
                .formatted(required.code(), actual.code());
        return Problem.of(403, "forbidden", detail);
    }
}
