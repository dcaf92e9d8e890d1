package io.incumbent.cli.client;

import static java.net.HttpURLConnection.HTTP_ACCEPTED;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_MULT_CHOICE;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.http.HttpResult;
import io.incumbent.cli.http.InstanceTls;
import io.incumbent.cli.http.InstanceUrl;
import io.incumbent.cli.http.Listener;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.election.OperatorAction;
import io.incumbent.platform.logging.LogText;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls the HTTP API of one instance. It reports a connection failure or an error response as a {@link CommandFailure}.
 * It sends the token only after it has identified the <em>listener</em>, the server that responds at the URL, as an
 * instance of the expected group. It never follows a redirect.
 */
public final class ApiClient implements ElectionSource {

    /** Longer than the maximum duration of an operator command. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(35);

    private final URI url;
    private final HttpConnector http;
    private final Optional<String> token;
    private final Optional<String> expectedGroup;
    private Optional<Listener> listener = Optional.empty();

    private ApiClient(URI url, HttpConnector http, Optional<String> token, Optional<String> expectedGroup) {
        this.url = url;
        this.http = http;
        this.token = token;
        this.expectedGroup = expectedGroup;
    }

    /** Returns a client for each {@code --url}, or for the local instance if there is none. */
    public static List<ApiClient> all(Invocation invocation) {
        try {
            boolean isLocal = invocation.urls().isEmpty();
            var urls = isLocal
                    ? List.of(LocalInstance.apiUrl())
                    : invocation.urls().stream()
                            .map(text -> parseUrl(invocation, text))
                            .toList();
            var ca = invocation.option(Options.CA_FILE, Path.class);
            var tls = isLocal && ca.isEmpty()
                    ? InstanceTls.forLocalInstance(urls.getFirst())
                    : InstanceTls.verifying(urls, ca);
            var http = new HttpConnector(REQUEST_TIMEOUT, tls);
            var token = TokenFile.read(invocation);
            var group = isLocal ? LocalInstance.group() : invocation.group();
            return urls.stream()
                    .map(url -> new ApiClient(url, http, token, group))
                    .toList();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.UNREACHABLE, InstanceTls.explain(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "Cannot find the local instance (%s). Check quarkus.http.host and quarkus.http.port, or use --url."
                            .formatted(e.getMessage()));
        }
    }

    public static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /** Identifies the listener on the first call, with a request that contains no token. */
    public Listener listener() {
        if (listener.isEmpty()) {
            try {
                var response = http.get(InstanceUrl.append(url, "/leadership"));
                listener = Optional.of(Listener.of(url, response, expectedGroup));
            } catch (IOException e) {
                listener = Optional.of(new Listener.Unusable(Listener.Kind.NO_RESPONSE, InstanceTls.explain(e)));
            }
        }
        return listener.orElseThrow();
    }

    /** Returns the instance as it responds without a token. */
    public Listener.Instance instance() {
        return switch (listener()) {
            case Listener.Instance instance -> instance;
            case Listener.Unusable(var kind, var reason) ->
                throw new CommandFailure(
                        kind == Listener.Kind.NO_RESPONSE ? ExitCode.UNREACHABLE : ExitCode.FAILURE, reason);
        };
    }

    /**
     * Returns the complete document of {@code GET /leadership}.
     *
     * @throws CommandFailure if the instance is remote and does not accept the token
     */
    public JsonNode leadership() {
        if (instance().hasDetails()) {
            return instance().leadership();
        }
        // GET /leadership ignores an invalid token. This endpoint needs the same permission, and explains a rejection.
        var _ = get("/coordinator/metrics", Map.of());
        return get("/leadership", Map.of());
    }

    @Override
    public String group() {
        return instance().group();
    }

    @Override
    public Result execute(OperatorAction action, Optional<String> instance, JsonNode body) {
        var resource = instance.map(id -> "/instances/" + encode(id)).orElse("/leadership");
        var response = post(resource + "/" + action.code(), body);
        return new Result(response.json(), response.status() == HTTP_ACCEPTED);
    }

    @Override
    public JsonNode status() {
        return get("/status", Map.of());
    }

    @Override
    public JsonNode instances(Map<String, String> parameters) {
        return get("/instances", parameters);
    }

    @Override
    public JsonNode history(Map<String, String> parameters) {
        return get("/leadership/history", parameters);
    }

    public JsonNode get(String path, Map<String, String> parameters) {
        var fields = JsonNodeFactory.instance.objectNode();
        parameters.forEach(fields::put);
        return get(path, fields);
    }

    /** Sends each field as a query parameter, which is repeated for the elements of an array. */
    public JsonNode get(String path, ObjectNode parameters) {
        var query = parameters
                .propertyStream()
                .flatMap(field -> (field.getValue().isArray()
                                ? field.getValue().valueStream()
                                : Stream.of(field.getValue()))
                        .map(value -> field.getKey() + "=" + encode(value.asText())))
                .collect(Collectors.joining("&"));
        return get(query.isEmpty() ? path : path + "?" + query).json();
    }

    public HttpResult get(String path) {
        return requireSuccess(fetch(path));
    }

    /** Returns a response that need not be a JSON document. */
    public String getText(String path) {
        var response = fetch(path);
        return (response.status() < HTTP_MULT_CHOICE ? response : requireSuccess(response)).body();
    }

    /** Returns the document, or empty if the instance does not provide it, for example for lack of permission. */
    public Optional<JsonNode> find(String path) {
        return Optional.of(fetch(path)).filter(ApiClient::isSuccess).map(HttpResult::json);
    }

    public HttpResult post(String path, JsonNode body) {
        return post(path, Map.of(), body);
    }

    /** Requests a change. If it may have been made although it was not confirmed, the failure says so. */
    public HttpResult post(String path, Map<String, String> headers, JsonNode body) {
        try {
            var response = send("POST", path, headers, body.toString());
            if (response.leavesOutcomeUnknown()) {
                throw CommandFailure.outcomeUnknown(
                        response.isIncumbentProblem()
                                ? explain(response)
                                : "%s responded with HTTP %s".formatted(url, response.excerpt()));
            }
            return requireSuccess(response);
        } catch (HttpConnector.NotSentException e) {
            throw new CommandFailure(ExitCode.UNREACHABLE, InstanceTls.explain(e));
        } catch (IOException e) {
            throw CommandFailure.outcomeUnknown(InstanceTls.explain(e));
        }
    }

    /** Sends a GET request and returns the response, whatever its status. */
    public HttpResult fetch(String path) {
        try {
            return send("GET", path, Map.of(), "");
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.UNREACHABLE, InstanceTls.explain(e));
        }
    }

    private HttpResult send(String method, String path, Map<String, String> extraHeaders, String body)
            throws IOException {
        var _ = instance(); // Throws before the token could reach any other server.
        var headers = new HashMap<>(extraHeaders);
        token.ifPresent(value -> headers.put("Authorization", "Bearer " + value));
        if (!body.isEmpty()) {
            headers.put("Content-Type", "application/json");
        }
        return http.send(method, InstanceUrl.append(url, path), headers, body);
    }

    /** Explains an unsuccessful or unexpected response in terms of commands and options, not routes and headers. */
    public String explain(HttpResult response) {
        var detail = response.json().path("detail");
        if (response.status() == HTTP_UNAUTHORIZED) {
            return "%s %s (HTTP 401). Use --token-file to specify a file that contains a valid token."
                    .formatted(url, token.isPresent() ? "rejected the token" : "requires a token");
        }
        if (detail.isTextual()) {
            return withCommandNames(detail.asText());
        }
        return response.status() == HTTP_FORBIDDEN
                ? "%s denied access (HTTP %s).".formatted(url, response.excerpt())
                : "Unexpected response from %s (HTTP %s). Check that this is the HTTP API port of an instance."
                        .formatted(url, response.excerpt());
    }

    /** Replaces the routes in an error message of the API with the commands that call them. */
    public static String withCommandNames(String detail) {
        return LogText.oneLine(detail)
                .replaceAll(" \\(GET /\\w+\\)", "")
                .replace("GET /instances", "'incumbent instances'")
                .replaceAll("GET /leadership(?![/\\w])", "'incumbent status'");
    }

    private HttpResult requireSuccess(HttpResult response) {
        if (!isSuccess(response)) {
            throw new CommandFailure(ExitCode.FAILURE, explain(response));
        }
        return response;
    }

    private static boolean isSuccess(HttpResult response) {
        return response.status() < HTTP_MULT_CHOICE && response.json().isContainerNode();
    }

    private static URI parseUrl(Invocation invocation, String text) {
        try {
            // A CA file shows that the user expects TLS, so the token must not be sent unencrypted.
            return InstanceUrl.parse(text, invocation.has(Options.CA_FILE) ? "https" : "http");
        } catch (IllegalArgumentException e) {
            throw invocation.usageError(
                    "Invalid --url '%s'. %s".formatted(LogText.withoutParameters(text), e.getMessage()));
        }
    }
}
