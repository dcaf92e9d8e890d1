package io.incumbent.api.access;

import io.incumbent.api.http.EarlyRejection;
import io.incumbent.api.http.Problem;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.logging.LogText;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.vertx.http.ManagementInterface;
import io.quarkus.vertx.http.runtime.security.SecurityHandlerPriorities;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Validates the request line and headers against {@link Endpoints} before the body is read. Rejects ambiguous framing,
 * unknown paths, unsupported methods, and query parameters that would have no effect.
 */
@Singleton
class EndpointCheck {

    /** This route order puts {@link #match} before the routes that serve the endpoints. */
    private static final int MATCH_ORDER = Integer.MIN_VALUE + 2;

    /** This route order comes just after the Quarkus authorization filter, whose order is its negated priority. */
    private static final int AFTER_AUTHORIZATION_ORDER = -SecurityHandlerPriorities.AUTHORIZATION + 1;

    private static final String ENDPOINT_KEY = Endpoint.class.getName();

    private final NotFoundHints hints;
    private final Visibility visibility;
    private final boolean observer;

    EndpointCheck(NotFoundHints hints, Visibility visibility, RunMode runMode) {
        this.observer = runMode == RunMode.OBSERVE;
        this.hints = hints;
        this.visibility = visibility;
    }

    void install(@Observes Router router) {
        var endpoints = observer ? Endpoints.OBSERVER : Endpoints.MAIN;
        router.route().order(MATCH_ORDER).handler(context -> match(context, endpoints));
        router.route().order(AFTER_AUTHORIZATION_ORDER).handler(EndpointCheck::afterAuthorization);
    }

    void installOnManagement(@Observes ManagementInterface management) {
        var endpoints = observer ? Endpoints.OBSERVER_MANAGEMENT : Endpoints.MANAGEMENT;
        management.router().route().order(MATCH_ORDER).handler(context -> match(context, endpoints));
    }

    /** Returns the endpoint that the request matched. It is empty only for unknown paths in development mode. */
    static Optional<Endpoint> matchedEndpoint(RoutingContext context) {
        return Optional.ofNullable(context.get(ENDPOINT_KEY));
    }

    private void match(RoutingContext context, Endpoints endpoints) {
        // Responses must not be cached, because leadership can change at any moment.
        context.response()
                .putHeader(HttpHeaders.DATE, DateFormatter.format(Date.from(Instant.now())))
                .putHeader(HttpHeaders.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
        if (hasAmbiguousFraming(context.request())) {
            rejectAndDisconnect(context.request());
            return;
        }

        var path = normalizedPath(context);
        var endpointsByMethod = endpoints.match(path);
        if (endpointsByMethod.isEmpty()) {
            if (LaunchMode.current() == LaunchMode.DEVELOPMENT) {
                context.next(); // The path may belong to the Quarkus Dev UI.
            } else {
                var allowedHints = visibility.showsDetails(context.request()) ? hints : NotFoundHints.WITHOUT_PORTS;
                reject(context, allowedHints.notFound(path, endpoints));
            }
            return;
        }

        var method = context.request().method();
        if (method.equals(HttpMethod.OPTIONS)) {
            putAllowHeader(context, endpointsByMethod);
            context.response().setStatusCode(204).end();
            return;
        }

        var endpoint = endpointsByMethod.get(method.equals(HttpMethod.HEAD) ? HttpMethod.GET : method);
        if (endpoint == null) {
            putAllowHeader(context, endpointsByMethod);
            reject(context, Problem.of(405));
            return;
        }

        context.put(ENDPOINT_KEY, endpoint);
        if (endpoint.bypassesAuthorization()) {
            // Check the parameters now, because webhooks and probes never reach the security filters.
            checkParameters(context, endpoint);
        } else {
            context.next();
        }
    }

    /** Checks the parameters of a protected endpoint only now, so that 401 and 403 take precedence over 400. */
    private static void afterAuthorization(RoutingContext context) {
        var endpoint = matchedEndpoint(context);
        if (endpoint.isEmpty() || endpoint.get().bypassesAuthorization()) {
            context.next();
        } else {
            checkParameters(context, endpoint.get());
        }
    }

    private static void checkParameters(RoutingContext context, Endpoint endpoint) {
        Optional<String> unknown = context.request().query() == null
                ? Optional.empty()
                : endpoint.findUnknownParameter(context.queryParams());
        if (unknown.isPresent()) {
            reject(context, Problem.unknownParameter(LogText.sanitizeValue(unknown.get()), endpoint.parameters()));
        } else {
            context.next();
        }
    }

    private static void reject(RoutingContext context, Problem problem) {
        EarlyRejection.send(context.vertx(), context.request(), problem);
    }

    /**
     * Returns whether a proxy could parse the request differently than this server, which would allow request
     * smuggling. HTTP/2 framing is never ambiguous.
     */
    private static boolean hasAmbiguousFraming(HttpServerRequest request) {
        if (request.version() == HttpVersion.HTTP_2) {
            return false;
        }
        var encodings = request.headers().getAll(HttpHeaders.TRANSFER_ENCODING);
        if (request.headers().getAll(HttpHeaders.HOST).size() > 1 || encodings.size() > 1) {
            return true;
        }
        return !encodings.isEmpty() && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.getFirst());
    }

    /**
     * Writes the response and closes the connection. The response is deliberately not ended, because the server would
     * then process the remaining bytes as the next request.
     */
    private static void rejectAndDisconnect(HttpServerRequest request) {
        var problem = Problem.of(
                400,
                "The request must have exactly one Host header. If it has a Transfer-Encoding"
                        + " header, that header must appear only once and have the value 'chunked'.");
        var json = Buffer.buffer(problem.toJson());
        problem.writeHeaders(request.response())
                .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
                .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(json.length()))
                .write(json)
                .onComplete(_ -> request.connection().close());
    }

    /** Returns the normalized path without a trailing slash, which Quarkus also ignores when it routes a request. */
    private static String normalizedPath(RoutingContext context) {
        try {
            var path = context.normalizedPath();
            return path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        } catch (IllegalArgumentException _) {
            return ""; // A path with invalid percent-encoding matches no endpoint.
        }
    }

    private static void putAllowHeader(RoutingContext context, Map<HttpMethod, Endpoint> endpoints) {
        var methods = endpoints.keySet().stream().map(HttpMethod::name).collect(Collectors.toCollection(TreeSet::new));
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        methods.add("OPTIONS");
        context.response().putHeader(HttpHeaders.ALLOW, String.join(", ", methods));
    }
}
