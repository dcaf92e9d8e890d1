package io.incumbent.process.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.api.access.Endpoints;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sends the most expensive requests within the size limits to every endpoint, concurrently. The leader has the Helm
 * chart's heap size for its runtime, and exits if it runs out of memory.
 */
@NeedsProcesses
@Extended
@Timeout(300)
class BoundedMemoryTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SECRET = "secret-of-this-test";
    private static final boolean NATIVE = !InstanceCluster.PROGRAM.toString().endsWith(".jar");

    /** Just below the limits, which are 1/16 of the heap for a webhook and 1 MiB for other requests. */
    private static final int WEBHOOK_BYTES = NATIVE ? 4_190_000 : 8_000_000;

    private static final int API_BYTES = 1_040_000;

    /** The most values that are parsed rather than skipped. */
    private static final int WEBHOOK_VALUES = WEBHOOK_BYTES / 10;

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int proxyPort = Ports.free();
    private InstanceCluster cluster;
    private InstanceProcess leader;

    @BeforeEach
    void startLeader(@TempDir Path directory) throws IOException {
        var postgres = PostgresServer.shared();
        var environment = new HashMap<>(InstanceCluster.STABLE_TIMINGS);
        environment.putAll(Map.of(
                InstanceCluster.LEASE_STORE,
                "postgresql",
                "INCUMBENT_DATABASE_URL",
                postgres.newDatabase() + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS,
                "INCUMBENT_DATABASE_USERNAME",
                postgres.user(),
                "INCUMBENT_ACCESS_OPERATORS_FILE",
                Files.writeString(directory.resolve("tokens"), SECRET).toString(),
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "none",
                "INCUMBENT_SIGNALS_ORDERING_POINTER",
                "/values",
                "INCUMBENT_SIGNALS_OUTAGE_BUFFER",
                "10m",
                "INCUMBENT_SOURCES_TWILIO_PUBLIC_URL",
                "https://example.com/signals/twilio",
                "JAVA_TOOL_OPTIONS",
                "-XX:+ExitOnOutOfMemoryError"));
        for (var scheme : List.of("tradingview", "mailgun", "twilio")) { // These parse before they authenticate.
            var prefix = "INCUMBENT_SOURCES_" + scheme.toUpperCase(Locale.ROOT);
            environment.putAll(Map.of(prefix + "_SCHEME", scheme, prefix + "_SECRET", SECRET));
        }
        environment.putAll(Map.of(
                "INCUMBENT_PROXY_HOST",
                "127.0.0.1",
                "INCUMBENT_PROXY_PORT",
                String.valueOf(proxyPort),
                "INCUMBENT_PROXY_TARGET",
                "http://127.0.0.1:" + Ports.free(),
                "INCUMBENT_PROXY_WAIT_TIMEOUT",
                "1s"));
        cluster = InstanceCluster.of(environment);
        leader = NATIVE ? cluster.run(Map.of(), "-Xmx64m") : cluster.start();
        await("a leader").atMost(TIMEOUT).until(() -> cluster.isLeader(leader));
    }

    @AfterEach
    void assertLeaderSurvived() throws IOException {
        try (var _ = cluster) {
            assertThat(leader.isAlive()).as(() -> leader.logTail(5)).isTrue();
            var _ = awaitSuccess(request("POST", "/signals", "{}"));
            assertThat(cluster.log(leader)).doesNotContain("OutOfDirectMemoryError");
        }
    }

    /** The instance is paused while the clients write, so that all of their input arrives together. */
    @Test
    void proxyShedsPipelinedRequestsTinyHeadersAndTinyChunks() throws IOException {
        var inputs = List.of(
                "GET / HTTP/1.1\r\nHost: a\r\n\r\n".repeat(1000),
                "GET / HTTP/1.1\r\nHost: a\r\n" + "a:b\r\n".repeat(6000) + "\r\n",
                "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" + "1\r\na\r\n".repeat(5000));
        var clients = new ArrayList<Socket>();
        for (int i = 0; i < 600; i++) {
            clients.add(new Socket(InetAddress.getLoopbackAddress(), proxyPort));
        }
        leader.pause();
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).getOutputStream().write(inputs.get(i % inputs.size()).getBytes(StandardCharsets.US_ASCII));
        }
        leader.resume();

        for (var client : clients) {
            try (client) {
                assertThat(new String(client.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                        .isIn("HTTP/1.1 503", "");
            } catch (SocketException _) {
                // The proxy has evicted the connection.
            }
        }
    }

    @Test
    void everyApiEndpointRejectsOrIgnoresLargeBodies() {
        var bodies = List.of(
                "{\"reason\":[" + "{},".repeat(API_BYTES / 3) + "{}]}",
                "{\"token\":\"€" + "x".repeat(API_BYTES) + "\"}",
                "[".repeat(API_BYTES));
        for (var endpoint : Endpoints.MAIN.all()) {
            var method = endpoint.method().name();
            var path = endpoint.path()
                    .replace("{id}", new UUID(0, 0).toString())
                    .replace("{term}", "1")
                    .replace("{name}", "backup");
            var requests = bodies.stream()
                    .map(body -> request(method, path, method.equals("GET") ? "" : body))
                    .toList();

            assertThat(sendConcurrently(4, requests)).as(method + " " + path).isSubsetOf(200, 400, 404, 503);
        }
        var names = "{\"sources\":[" + "\"twilio\",".repeat(9_999) + "\"twilio\"]}";
        assertThat(sendConcurrently(200, List.of(request("POST", "/signals/claims", names))))
                .isSubsetOf(200, 503);
    }

    @Test
    void storesAndReturnsLargestWebhooksOfEveryShape() {
        var id = new JsonObject(awaitSuccess(request("POST", "/signals", webhook("1", 1)))).getString("id");
        var read = request("GET", "/signals/" + id, "");
        var claim = request("POST", "/signals/claims", "{\"max\": 100, \"leaseSeconds\": 1}");
        var bodies = List.of(
                webhook("\"\\n\"", 1),
                webhook("1e39", WEBHOOK_VALUES),
                webhook("{\"a\":1}", WEBHOOK_VALUES / 4),
                webhook("{}", WEBHOOK_BYTES / 3 - 100));

        for (var body : bodies) {
            for (var source : List.of("default", "tradingview", "mailgun", "twilio")) {
                var webhook = request("POST", "/signals/" + source, source.equals("twilio") ? "payload=" + body : body);

                assertThat(sendConcurrently(3, List.of(webhook, read, claim)))
                        .as(source)
                        .isSubsetOf(200, 401, 503);
            }
        }
        assertThat(awaitSuccess(read).length()).isGreaterThan(WEBHOOK_BYTES);
    }

    @Test
    void parsesLargestWebhooksWhileOutageBufferIsFull() {
        var database = cluster.setting("INCUMBENT_DATABASE_URL");
        PostgresServer.execute(database, "ALTER TABLE signals RENAME TO unavailable");
        var webhook = request("POST", "/signals/tradingview", webhook("1e39", WEBHOOK_VALUES));
        var unbuffered = request("POST", "/signals", webhook("1e39", WEBHOOK_VALUES));

        try {
            // Concurrent bodies of this size can all exceed the memory for incoming bodies, so send one at a time.
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(sendConcurrently(1, List.of(webhook))).containsOnly(503);
                assertThat(cluster.metric(leader, "incumbent_signals_refused_total", "buffer_full"))
                        .as(cluster::logs)
                        .isPositive();
            });
            assertThat(sendConcurrently(1, List.of(webhook, unbuffered))).containsOnly(503);
        } finally {
            PostgresServer.execute(database, "ALTER TABLE unavailable RENAME TO signals");
        }
        await().atMost(TIMEOUT).until(() -> cluster.metric(leader, "incumbent_signals_buffered", "") == 0);
    }

    /** The requests stop before the end of their headers, or before their bodies. No response is read. */
    @ParameterizedTest
    @CsvSource({
        "POST /signals, 400, 4000, false",
        "POST /signals, 400, 4000, true",
        "POST /queue/pause, 4000, 0, true",
        "GET /q/openapi.json, 1000, 0, true"
    })
    void survivesUnfinishedRequests(String call, int connections, int headers, boolean endsHeaders) throws Exception {
        var head = "%s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nContent-Length: 2\r\n%s%s"
                .formatted(call, SECRET, "a:b\r\n".repeat(headers), endsHeaders ? "\r\n" : "");
        var sockets = new ArrayList<Socket>();
        try {
            for (int i = 0; i < connections; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), leader.httpPort()));
                try {
                    sockets.getLast().getOutputStream().write(head.getBytes(UTF_8));
                } catch (SocketException _) {
                    // The leader may close a connection to free memory.
                }
            }
            // The server reads its connections in turns, so it finishes this longer request after the others.
            var _ = awaitSuccess(request("POST", "/signals", "1" + " ".repeat(100_000)));
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    /** Pads the values to the size limit. The euro sign makes a Java string use two bytes for every character. */
    private static String webhook(String value, int count) {
        var start = "{\"secret\":\"%s\",\"values\":[%s],\"padding\":\"€"
                .formatted(SECRET, String.join(",", Collections.nCopies(count, value)));
        return start + "x".repeat(WEBHOOK_BYTES - start.length()) + "\"}";
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + leader.httpPort() + path))
                .header("Authorization", "Bearer " + SECRET)
                .header(
                        "Content-Type",
                        path.endsWith("twilio") ? "application/x-www-form-urlencoded" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    /** Returns the statuses. */
    private List<Integer> sendConcurrently(int copies, List<HttpRequest> requests) {
        var pending = Collections.nCopies(copies, requests).stream()
                .flatMap(List::stream)
                .map(request -> http.sendAsync(request, HttpResponse.BodyHandlers.ofLines())
                        .thenApply(response -> {
                            response.body().close(); // The event stream never ends.
                            return response.statusCode();
                        }))
                .toList();
        return pending.stream().map(CompletableFuture::join).toList();
    }

    private String awaitSuccess(HttpRequest request) {
        return await(request.toString())
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(() -> !leader.isAlive())
                .until(
                        () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() == 200)
                .body();
    }
}
