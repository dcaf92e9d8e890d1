package io.incumbent.election.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * A fake Kubernetes API server that implements the endpoints used for routing, over TLS, and supports fault injection.
 * {@link RoutingWriterContract} runs against both this server and a real one to verify that they behave alike.
 */
public final class TestApiServer implements TestNamespace {

    /** An injected failure that replaces the normal response to one request. */
    public interface Fault {
        void apply(HttpExchange exchange) throws IOException, InterruptedException;
    }

    private final HttpsServer server;
    private final Vertx vertx = Vertx.vertx();
    private final Path directory;
    private final TestObjects objects = new TestObjects();
    private final ObjectMapper objectMapper = new ObjectMapper();
    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private final Map<String, Fault> permanentFaults = new ConcurrentHashMap<>();
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String token = "first";

    private TestApiServer(HttpsServer server, Path directory) {
        this.server = server;
        this.directory = directory;
    }

    public static TestApiServer start(Path directory) throws Exception {
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(CertificateFiles.serverContext("here")));
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        var api = new TestApiServer(server, directory);
        Files.copy(CertificateFiles.file("here.crt"), directory.resolve("ca.crt"));
        Files.writeString(directory.resolve("token"), "first\n");
        server.createContext("/", api::serve);
        server.start();
        return api;
    }

    public URI url() {
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Creates a pod and returns the environment that the chart would give it in EndpointSlice routing mode. */
    public Map<String, String> environment(String pod, String address, String service) {
        return Map.of(
                "INCUMBENT_ROUTING",
                "endpointslice",
                "INCUMBENT_KUBERNETES_NAMESPACE",
                name(),
                "INCUMBENT_KUBERNETES_POD_NAME",
                pod,
                "INCUMBENT_KUBERNETES_POD_UID",
                createPod(pod).uid(),
                "INCUMBENT_KUBERNETES_POD_IPS",
                address,
                "INCUMBENT_KUBERNETES_NODE_NAME",
                "node-of-" + pod,
                "INCUMBENT_KUBERNETES_SERVICE",
                service,
                "INCUMBENT_KUBERNETES_API_URL",
                url().toString(),
                "INCUMBENT_KUBERNETES_CREDENTIALS",
                directory.toString());
    }

    /** Returns the names of the pods that the Service routes to. */
    public List<String> endpoints(String service) {
        var names = new ArrayList<String>();
        find("endpointslices", service + "-leader-ipv4")
                .ifPresent(slice -> slice.path("endpoints")
                        .forEach(endpoint -> names.add(
                                endpoint.path("targetRef").path("name").asText())));
        return names;
    }

    /**
     * Queues faults, each of which replaces the response to one request. Requests that create Kubernetes Events are
     * never affected, because their timing is unpredictable.
     */
    public void injectFaults(Fault... newFaults) {
        faults.addAll(List.of(newFaults));
    }

    /** Applies a fault to every request for a path, such as {@code services/web}. */
    void injectPermanentFault(String path, Fault fault) {
        permanentFaults.put(path, fault);
    }

    /** Creates or replaces an object. For readability, the JSON uses single quotes. */
    public void put(String resourceType, String name, String json) throws IOException {
        var content = (ObjectNode) objectMapper.readTree(json.replace('\'', '"'));
        var uid = content.at("/metadata/uid").asText(name);
        objects.create(resourceType, name, object -> object.setAll(content));
        edit(resourceType, name, object -> object.withObject("/metadata").put("uid", uid));
    }

    public static Fault status(int status, String message) {
        return exchange -> send(exchange, status, TestObjects.status(status, message));
    }

    /** Returns a fault that responds as an overloaded server does. */
    static Fault tooManyRequests(String retryAfter) {
        return exchange -> {
            exchange.getResponseHeaders().set("Retry-After", retryAfter);
            status(429, "Too many requests, please try again later.").apply(exchange);
        };
    }

    /** Returns a fault that never responds. */
    Fault hang() {
        return _ -> closed.await();
    }

    /** Returns a fault that closes the connection in the middle of the response. */
    static Fault truncatedResponse() {
        return exchange -> {
            exchange.sendResponseHeaders(200, 1_000);
            exchange.getResponseBody().write("{\"metadata\":".getBytes(UTF_8));
            exchange.getResponseBody().flush();
            throw new IOException("simulated disconnect"); // The server closes the connection.
        };
    }

    /** Returns a fault that responds with status 200 and an HTML page, as an intermediate proxy might. */
    static Fault htmlResponse() {
        return exchange -> {
            var page = "<html>".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
        };
    }

    /** Makes the server reject every token except the given one. */
    void acceptOnlyToken(String newToken) {
        token = newToken;
    }

    /** Replaces the token file, as Kubernetes does when it rotates the token. */
    void mountToken(String newToken) {
        try {
            Files.writeString(directory.resolve("token"), newToken);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the method and path of each request so far, oldest first. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            var uri = exchange.getRequestURI();
            var path = uri.getPath().replaceAll(".*/namespaces/shop/", "");
            var body = exchange.getRequestBody().readAllBytes();
            var fault = path.equals("events") ? Optional.<Fault>empty() : Optional.ofNullable(faults.poll());
            requests.add(exchange.getRequestMethod() + " " + path);
            if (fault.isPresent()) {
                fault.get().apply(exchange);
            } else if (permanentFaults.containsKey(path)) {
                permanentFaults.get(path).apply(exchange);
            } else if (!("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                send(exchange, 401, TestObjects.status(401, "Unauthorized"));
            } else {
                var response = objects.handle(
                        exchange.getRequestMethod(),
                        path,
                        Optional.ofNullable(uri.getQuery()).orElse(""),
                        objectMapper.readTree(body));
                send(exchange, response.status(), response.body());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void send(HttpExchange exchange, int status, JsonNode body) throws IOException {
        var bytes = body.toString().getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public String name() {
        return "shop";
    }

    @Override
    public ApiServer client() {
        return client(REQUEST_TIMEOUT);
    }

    ApiServer client(Duration timeout) {
        return new ApiServer(vertx, url(), name(), new ServiceAccount(directory), timeout);
    }

    @Override
    public PodIdentity createPod(String name) {
        var created = objects.create("pods", name, pod -> {
            var labels = pod.withObject("/metadata/labels");
            for (var label : POD_SELECTOR.split(",", -1)) {
                var parts = label.split("=", -1);
                labels.put(parts[0], parts[1]);
            }
        });
        return new PodIdentity(
                name(), name, created.path("metadata").path("uid").asText());
    }

    @Override
    public Optional<JsonNode> find(String resourceType, String name) {
        return objects.find(resourceType, name);
    }

    @Override
    public void edit(String resourceType, String name, Consumer<ObjectNode> change) {
        objects.edit(resourceType, name, change);
    }

    @Override
    public void delete(String resourceType, String name) {
        objects.delete(resourceType, name);
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
