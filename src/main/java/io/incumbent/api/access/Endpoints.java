package io.incumbent.api.access;

import static io.incumbent.api.access.Permission.OPERATE;
import static io.incumbent.api.access.Permission.PROCESS_SIGNALS;
import static io.incumbent.api.access.Permission.PUBLIC;
import static io.incumbent.api.access.Permission.READ_OUTPUT;
import static io.incumbent.api.access.Permission.READ_SIGNALS;
import static io.incumbent.api.access.Permission.SEND_SIGNALS;
import static io.incumbent.api.access.Permission.VIEW_DETAILS;
import static io.incumbent.api.access.Permission.VIEW_INSTANCES;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;

import io.incumbent.webhook.search.SignalFilter;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists every endpoint with its permission and query parameters. An endpoint that is not listed here is unreachable. A
 * test checks that this table matches the OpenAPI document.
 */
public final class Endpoints {

    private static final List<String> HISTORY_PARAMETERS =
            List.of("instance", "reason", "from", "to", "cursor", "limit");

    private static final List<String> RUN_PARAMETERS = List.of("job", "result", "from", "to", "cursor", "limit");

    private static final List<String> COUNT_PARAMETERS =
            Stream.concat(SignalFilter.FIELDS.stream(), Stream.of("cursor")).toList();

    private static final List<String> SIGNAL_PARAMETERS =
            Stream.concat(COUNT_PARAMETERS.stream(), Stream.of("limit")).toList();

    /** The endpoints on the API port. */
    public static final Endpoints MAIN = new Endpoints(List.of(
            new Endpoint(GET, "/", PUBLIC),
            new Endpoint(GET, "/leader", PUBLIC),
            new Endpoint(GET, "/follower", PUBLIC),
            new Endpoint(GET, "/leadership", PUBLIC),
            new Endpoint(GET, "/leadership/events", PUBLIC),
            new Endpoint(GET, "/leadership/history", VIEW_DETAILS, HISTORY_PARAMETERS),
            new Endpoint(GET, "/leadership/terms/{term}", PUBLIC),
            new Endpoint(POST, "/leadership/step-down", OPERATE),
            new Endpoint(POST, "/leadership/transfer", OPERATE),
            new Endpoint(POST, "/leadership/pause", OPERATE),
            new Endpoint(POST, "/leadership/resume", OPERATE),
            new Endpoint(GET, "/status", VIEW_INSTANCES),
            new Endpoint(GET, "/instances", VIEW_INSTANCES, "stale-after"),
            new Endpoint(POST, "/instances/{id}/cordon", OPERATE),
            new Endpoint(POST, "/instances/{id}/uncordon", OPERATE),
            new Endpoint(GET, "/jobs", VIEW_INSTANCES),
            new Endpoint(POST, "/jobs/{name}/run", OPERATE),
            new Endpoint(POST, "/jobs/{name}/suspend", OPERATE),
            new Endpoint(POST, "/jobs/{name}/resume", OPERATE),
            new Endpoint(GET, "/runs", VIEW_INSTANCES, RUN_PARAMETERS),
            new Endpoint(GET, "/runs/{id}/output", READ_OUTPUT),
            new Endpoint(GET, "/coordinator/metrics", VIEW_DETAILS),
            new Endpoint(GET, "/health/db", PUBLIC),
            new Endpoint(GET, "/access", PUBLIC),
            new Endpoint(GET, "/runbooks", PUBLIC),
            new Endpoint(GET, "/queue", READ_SIGNALS),
            new Endpoint(GET, "/queue/count", READ_SIGNALS, COUNT_PARAMETERS),
            new Endpoint(GET, "/queue/traffic", READ_SIGNALS),
            new Endpoint(POST, "/queue/pause", OPERATE),
            new Endpoint(POST, "/queue/resume", OPERATE),
            new Endpoint(POST, "/queue/replay", OPERATE),
            new Endpoint(POST, "/queue/delete", OPERATE),
            new Endpoint(POST, "/signals", SEND_SIGNALS, "source"),
            new Endpoint(GET, "/signals", READ_SIGNALS, SIGNAL_PARAMETERS),
            new Endpoint(GET, "/signals/{id}", READ_SIGNALS),
            new Endpoint(GET, "/signals/{id}/body", READ_SIGNALS),
            new Endpoint(POST, "/signals/{id}", SEND_SIGNALS),
            new Endpoint(POST, "/signals/claims", PROCESS_SIGNALS),
            new Endpoint(POST, "/signals/{id}/complete", PROCESS_SIGNALS),
            new Endpoint(POST, "/signals/{id}/fail", PROCESS_SIGNALS),
            new Endpoint(POST, "/signals/{id}/extend", PROCESS_SIGNALS),
            new Endpoint(POST, "/signals/{id}/retry", PROCESS_SIGNALS),
            new Endpoint(POST, "/signals/{id}/delete", OPERATE),
            new Endpoint(POST, "/signals/retry", PROCESS_SIGNALS),
            new Endpoint(GET, "/q/openapi", PUBLIC, "format"),
            new Endpoint(GET, "/q/openapi.json", PUBLIC),
            new Endpoint(GET, "/q/openapi.yaml", PUBLIC)));

    /** The endpoints on the API port of {@code incumbent observe}. */
    public static final Endpoints OBSERVER = new Endpoints(List.of(
            new Endpoint(GET, "/", PUBLIC),
            new Endpoint(GET, "/access", PUBLIC),
            new Endpoint(GET, "/runbooks", PUBLIC),
            new Endpoint(GET, "/groups", VIEW_INSTANCES),
            new Endpoint(GET, "/runs", VIEW_INSTANCES, RUN_PARAMETERS),
            new Endpoint(GET, "/groups/{group}/jobs", VIEW_INSTANCES),
            new Endpoint(POST, "/groups/{group}/jobs/{name}/run", OPERATE),
            new Endpoint(POST, "/groups/{group}/jobs/{name}/suspend", OPERATE),
            new Endpoint(POST, "/groups/{group}/jobs/{name}/resume", OPERATE),
            new Endpoint(GET, "/groups/{group}/runs", VIEW_INSTANCES, RUN_PARAMETERS),
            new Endpoint(GET, "/groups/{group}/runs/{id}/output", READ_OUTPUT),
            new Endpoint(GET, "/groups/{group}/status", VIEW_INSTANCES),
            new Endpoint(GET, "/groups/{group}/leadership/history", VIEW_INSTANCES, HISTORY_PARAMETERS)));

    /** An observer has no readiness probe, because being ready means being the leader. */
    static final Endpoints OBSERVER_MANAGEMENT = new Endpoints(
            List.of(new Endpoint(GET, "/q/health/live", PUBLIC), new Endpoint(GET, "/q/metrics", PUBLIC)));

    /** The read-only endpoints on the management port, for health probes and metrics. */
    static final Endpoints MANAGEMENT = new Endpoints(Stream.of(
                    "/q/health",
                    "/q/health/live",
                    "/q/health/ready",
                    "/q/health/started",
                    "/q/health/well",
                    "/q/health/group/{name}",
                    "/q/metrics")
            .map(path -> new Endpoint(GET, path, PUBLIC))
            .toList());

    private final List<Endpoint> all;
    private final Map<String, Map<HttpMethod, Endpoint>> byPath = new HashMap<>();

    /** Maps each path template that contains a parameter to the pattern that matches it. */
    private final Map<String, Pattern> templates = new HashMap<>();

    private Endpoints(List<Endpoint> all) {
        this.all = all;
        for (var endpoint : all) {
            var path = endpoint.path();
            byPath.computeIfAbsent(path, _ -> new HashMap<>()).put(endpoint.method(), endpoint);
            if (path.contains("{")) {
                templates.put(path, Pattern.compile(path.replaceAll("\\{\\w+}", "[^/]+")));
            }
        }
    }

    public List<Endpoint> all() {
        return all;
    }

    /**
     * Returns the endpoints at a normalized path by method, or an empty map if the path is unknown. A literal path
     * takes precedence over a template.
     */
    Map<HttpMethod, Endpoint> match(String path) {
        var literal = byPath.get(path);
        if (literal != null) {
            return literal;
        }
        return templates.entrySet().stream()
                .filter(template -> template.getValue().matcher(path).matches())
                .findFirst()
                .map(template -> byPath.getOrDefault(template.getKey(), Map.of()))
                .orElse(Map.of());
    }
}
