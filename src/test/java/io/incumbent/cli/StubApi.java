package io.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.incumbent.cli.http.HttpResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An HTTP server that records requests and returns prepared responses. By default, it identifies itself as
 * an instance of the group shop, and other paths return 404.
 */
public final class StubApi implements AutoCloseable {

    static final String LEADERSHIP =
            "{\"group\":\"shop\",\"instance\":\"web-1-1000000c\",\"role\":\"follower\",\"trustedForMillis\":0}";

    /** The status that closes the connection instead of responding. */
    public static final int NO_RESPONSE = 0;

    private final HttpServer server;
    private final List<String> authorized = new CopyOnWriteArrayList<>();
    private final Map<String, List<HttpResult>> responses = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    public StubApi() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.start();
    }

    /** Adds a response for a path. The responses are used in order, and the last one is repeated. */
    public StubApi respond(String path, int status, String body) {
        responses.computeIfAbsent(path, _ -> new CopyOnWriteArrayList<>()).add(new HttpResult(status, body));
        return this;
    }

    StubApi respond(String path, String body) {
        return respond(path, 200, body);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Returns each request as its method, URI and body, separated by spaces. */
    public List<String> requests() {
        return requests;
    }

    /** Returns the paths of the requests that contained a token. */
    List<String> authorizedPaths() {
        return authorized;
    }

    /** Runs a command line against this server. The URL deliberately has no scheme. */
    TestCli.Result run(String line) {
        var arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.addAll(List.of("--url", "127.0.0.1:" + port()));
        return TestCli.capture(arguments.toArray(String[]::new));
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var requestBody = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add((exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + requestBody).strip());
            var path = exchange.getRequestURI().getPath();
            if (exchange.getRequestHeaders().containsKey("Authorization")) {
                authorized.add(path);
            }
            var fallback =
                    path.equals("/leadership") ? new HttpResult(200, LEADERSHIP) : new HttpResult(404, "Not Found");
            var prepared = responses.getOrDefault(path, List.of(fallback));
            exchange.getResponseHeaders().set("Location", "/redirected"); // Applies only to a 3xx status.
            var response = prepared.size() > 1 ? prepared.removeFirst() : prepared.getFirst();
            if (response.status() == NO_RESPONSE) {
                return;
            }
            var body = response.body().getBytes(UTF_8);
            // Like a real server, announce that the connection closes. Otherwise the client tries to reuse it.
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
