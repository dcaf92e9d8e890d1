package io.incumbent.api.access;

import io.incumbent.api.http.Problem;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Builds the 404 response for an unknown path. If the path is served on the other port, or is a conventional path for
 * metrics or health probes, the response names the correct path and port.
 */
@Singleton
final class NotFoundHints {

    /** The hints for callers that may not see addresses. */
    static final NotFoundHints WITHOUT_PORTS = new NotFoundHints(0, 0);

    private final String mainPort;
    private final String managementPort;

    NotFoundHints(
            @ConfigProperty(name = "quarkus.http.port", defaultValue = "8080") int mainPort,
            @ConfigProperty(name = "quarkus.management.port", defaultValue = "9000") int managementPort) {
        this.mainPort = describePort("main HTTP port", mainPort);
        this.managementPort = describePort("management port", managementPort);
    }

    /** Port 0 selects a random port, so its number is omitted. */
    private static String describePort(String name, int port) {
        return "the " + name + (port > 0 ? " (" + port + ")" : "");
    }

    /**
     * Returns the problem for a path that matches no endpoint.
     *
     * @param searched the endpoints of the port that received the request
     */
    Problem notFound(String path, Endpoints searched) {
        return hint(path, searched)
                .map(hint -> Problem.of(404, "No endpoint exists at this path. " + hint))
                .orElseGet(() -> Problem.of(404));
    }

    private Optional<String> hint(String path, Endpoints searched) {
        if (searched.equals(Endpoints.OBSERVER) || searched.equals(Endpoints.OBSERVER_MANAGEMENT)) {
            return Optional.of("This is an observer, not an instance. It serves /groups on " + mainPort
                    + ", and /q/metrics and /q/health/live on " + managementPort + ".");
        }
        if (!Endpoints.MANAGEMENT.match(path).isEmpty()) {
            return Optional.of("It is served on " + managementPort + ".");
        }
        if (!Endpoints.MAIN.match(path).isEmpty()) {
            return Optional.of("It is served on " + mainPort + ".");
        }
        if (!Endpoints.OBSERVER.match(path).isEmpty()) {
            return Optional.of("An instance shows only its own group. To see all groups, run 'incumbent observe'.");
        }
        var conventional = conventionalPathHint(path);
        if (conventional.isPresent()) {
            return Optional.of(conventional.get() + " on " + managementPort + ".");
        }
        return searched.equals(Endpoints.MANAGEMENT)
                ? Optional.of("This port serves only /q/health and /q/metrics. The API is on " + mainPort + ".")
                : Optional.empty();
    }

    /** Recognizes the paths that Kubernetes components, Prometheus exporters and Spring Boot use. */
    private static Optional<String> conventionalPathHint(String path) {
        return switch (path.replaceFirst("^/(q|-|actuator)/", "/").replaceFirst("^/health/", "/")) {
            case "/metrics", "/prometheus" -> Optional.of("For Prometheus metrics, use /q/metrics");
            case "/live", "/livez", "/liveness" -> Optional.of("For a liveness probe, use /q/health/live");
            case "/ready", "/readyz", "/readiness" ->
                Optional.of("For a readiness probe, use /q/health/ready (only the leader is ready) or"
                        + " /q/health/group/instance (standbys are also ready)");
            case "/health", "/healthz", "/healthy", "/healthcheck", "/ping", "/started", "/startupz" ->
                Optional.of("For a health check, use /q/health/live (the process is running) or"
                        + " /q/health/ready (the instance is the leader)");
            default -> Optional.empty();
        };
    }
}
