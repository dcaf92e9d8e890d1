package io.incumbent.platform.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Coded;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ServerAddress;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.tls.UnderscoreHostTls;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A minimal Kubernetes API client for the objects in one namespace. It is written by hand because Incumbent needs only
 * a few requests, and the fabric8 client would add too much to the size of the native binary.
 *
 * <p>Each call blocks until the complete response arrives or the timeout expires. A request that gets no response may
 * still have taken effect. This class is not thread-safe.
 */
public final class ApiServer {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** The initial request timeout, which is long enough for a healthy server. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(30);

    /** Caps Retry-After, because the Service cannot be routed to a new leader while the caller waits to retry. */
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(1);

    /** Requests only the metadata, about a tenth of an object. Incumbent reads only the names and labels of pods. */
    private static final String METADATA_TYPE = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

    private static final String METADATA_LIST_TYPE = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    private final Vertx vertx;
    private final URI url;
    private final String namespace;
    private final ServiceAccount account;
    private final ObjectMapper json = new ObjectMapper();
    private Optional<HttpClient> client = Optional.empty();
    private final Duration initialTimeout;
    private Duration timeout;

    /**
     * Creates a client. It connects on the first request.
     *
     * @param url the scheme (http or https), host, and port of the API server
     * @param timeout the initial request timeout. It doubles after each request that times out, up to 30 seconds,
     *     because a server can stay slow for some time.
     */
    public ApiServer(Vertx vertx, URI url, String namespace, ServiceAccount account, Duration timeout) {
        this.vertx = vertx;
        this.url = url;
        this.namespace = namespace;
        this.account = account;
        this.initialTimeout = timeout;
        this.timeout = timeout;
    }

    /** The RBAC verb of a request, and the HTTP method that implements it. */
    private enum Verb implements Coded {
        GET("GET"),
        LIST("GET"),
        CREATE("POST"),
        UPDATE("PUT"),
        PATCH("PATCH");

        final String method;

        Verb(String method) {
            this.method = method;
        }
    }

    private record Response(Verb verb, Resource resource, int status, String text, Duration retryAfter) {}

    /** Returns the metadata of all objects that match the label selector. */
    public JsonNode listMetadata(Resource resource, String selector) throws ApiException, InterruptedException {
        return list(resource, selector, METADATA_LIST_TYPE);
    }

    /** Returns all objects that match the label selector. */
    public JsonNode list(Resource resource, String selector) throws ApiException, InterruptedException {
        return list(resource, selector, "application/json");
    }

    private JsonNode list(Resource resource, String selector, String accept) throws ApiException, InterruptedException {
        var query = "?labelSelector=" + URLEncoder.encode(selector, UTF_8);
        return requireSuccess(send(Verb.LIST, resource, query, accept, "")).path("items");
    }

    /** Returns the metadata of an object, or empty if the object does not exist. */
    public Optional<JsonNode> getMetadata(Resource resource, String name) throws ApiException, InterruptedException {
        return bodyIfFound(send(Verb.GET, resource, "/" + name, METADATA_TYPE, ""));
    }

    /** Returns an object, or empty if it does not exist. */
    public Optional<JsonNode> get(Resource resource, String name) throws ApiException, InterruptedException {
        return bodyIfFound(send(Verb.GET, resource, "/" + name, "application/json", ""));
    }

    public void create(Resource resource, JsonNode object) throws ApiException, InterruptedException {
        var _ = requireSuccess(send(Verb.CREATE, resource, "", "application/json", object.toString()));
    }

    /**
     * Replaces an object. The object must include the {@code resourceVersion} that was read, so that the server rejects
     * the update after a concurrent change.
     */
    public void update(Resource resource, String name, JsonNode object) throws ApiException, InterruptedException {
        var _ = requireSuccess(send(Verb.UPDATE, resource, "/" + name, "application/json", object.toString()));
    }

    /** Applies a JSON merge patch. Returns the updated metadata, or empty if the object does not exist. */
    public Optional<JsonNode> patch(Resource resource, String name, JsonNode patch)
            throws ApiException, InterruptedException {
        return bodyIfFound(send(Verb.PATCH, resource, "/" + name, METADATA_TYPE, patch.toString()));
    }

    private Optional<JsonNode> bodyIfFound(Response response) throws ApiException {
        return response.status() == 404 ? Optional.empty() : Optional.of(requireSuccess(response));
    }

    private JsonNode requireSuccess(Response response) throws ApiException {
        var body = parse(response.text());
        boolean success = response.status() >= 200 && response.status() < 300;
        if (success && body.isObject()) {
            return body;
        }
        var verb = response.verb().code();
        var kind = KubernetesFailure.ofStatus(response.status());
        var message = body.path("message").asText(response.text());
        var advice = kind == KubernetesFailure.RIGHTS_MISSING && message.contains(" cannot " + verb + " ")
                ? ". Add this rule to the Role of the pod's service account: "
                        + response.resource().rbacRule(verb)
                : "";
        throw new ApiException(
                kind,
                verb + " " + response.resource() + " failed with HTTP " + response.status() + " ("
                        + LogText.excerpt(message) + ")" + advice,
                response.retryAfter());
    }

    private Response send(Verb verb, Resource resource, String pathSuffix, String accept, String body)
            throws ApiException, InterruptedException {
        var request = new RequestOptions()
                .setMethod(HttpMethod.valueOf(verb.method))
                .setURI(resource.path(namespace) + pathSuffix)
                .putHeader("Accept", accept)
                .putHeader("User-Agent", "incumbent")
                .putHeader("Authorization", "Bearer " + account.token());
        if (!body.isEmpty()) {
            request.putHeader("Content-Type", verb == Verb.PATCH ? "application/merge-patch+json" : "application/json");
        }
        // Nest the callbacks so that the body handler is attached on the event loop. Attaching it from this thread
        // could miss the first bytes of the response.
        var pendingResponse = httpClient()
                .request(request)
                .compose(httpRequest -> httpRequest
                        .send(Buffer.buffer(body))
                        .compose(response -> response.body()
                                .map(bytes -> new Response(
                                        verb,
                                        resource,
                                        response.statusCode(),
                                        bytes.toString(UTF_8),
                                        retryAfter(response)))));
        try {
            var result = pendingResponse
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            timeout = initialTimeout;
            return result;
        } catch (TimeoutException e) {
            var waited = timeout;
            timeout = Backoff.doubled(timeout, /* times= */ 1, MAX_TIMEOUT);
            throw handleNoResponse(verb, resource, "timed out after " + DurationText.of(waited), e);
        } catch (ExecutionException e) {
            var cause = Objects.requireNonNull(e.getCause());
            throw handleNoResponse(verb, resource, cause.getClass().getSimpleName() + ": " + cause.getMessage(), e);
        }
    }

    /** Reads the Retry-After header of an overloaded server, which Kubernetes always specifies in seconds. */
    private static Duration retryAfter(HttpClientResponse response) {
        var seconds = response.getHeader("Retry-After");
        return seconds != null && seconds.matches("\\d{1,18}")
                ? Duration.ofSeconds(Math.min(Long.parseLong(seconds), MAX_RETRY_AFTER.toSeconds()))
                : Duration.ZERO;
    }

    private JsonNode parse(String text) {
        try {
            return json.readTree(text);
        } catch (JsonProcessingException _) {
            return MissingNode.getInstance(); // A proxy in front of the API server can return a body that is not JSON.
        }
    }

    /** Closes the client, so that the next request reconnects with the current CA certificate. */
    private ApiException handleNoResponse(Verb verb, Resource resource, String reason, Exception error) {
        close();
        return new ApiException(
                KubernetesFailure.valueOf(Causes.classifyNetworkError(error)),
                verb.code() + " " + resource + " got no response (" + LogText.excerpt(reason) + ")");
    }

    private HttpClient httpClient() throws ApiException {
        if (client.isEmpty()) {
            client = Optional.of(vertx.createHttpClient(options()));
        }
        return client.get();
    }

    private HttpClientOptions options() throws ApiException {
        boolean secure = "https".equals(url.getScheme());
        var server = ServerAddress.of(url).orElseThrow();
        var options = new HttpClientOptions()
                .setDefaultHost(server.host())
                .setDefaultPort(server.port())
                .setConnectTimeout(Math.toIntExact(CONNECT_TIMEOUT.toMillis()))
                .setSsl(secure);
        UnderscoreHostTls.configure(options, server.host());
        return secure
                ? options.setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(account.caCertificate())))
                : options;
    }

    /** Closes the connection. The next request opens a new one. */
    public void close() {
        client.ifPresent(HttpClient::close);
        client = Optional.empty();
    }
}
