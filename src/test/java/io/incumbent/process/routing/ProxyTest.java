package io.incumbent.process.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.incumbent.Extended;
import io.incumbent.client.Session;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the proxy together with the election and with sessions. */
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ProxyTest {

    private static final int CLIENTS = 4;

    @TempDir
    Path directory;

    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private final Queue<String> terms = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean sending = new AtomicBoolean(true);

    /** An instance, and an application that responds with 200 only if it is active under the term of the request. */
    private final class Replica implements AutoCloseable {

        final int port = Ports.free();
        final InstanceProcess instance;
        private final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        private final Session session;

        Replica(OperatedGroup group) throws IOException {
            var socket = directory.resolve("s" + port);
            instance = group.cluster.start(Map.of(
                    "INCUMBENT_APPLICATION_SOCKET",
                    socket.toString(),
                    "INCUMBENT_PROXY_HOST",
                    "127.0.0.1",
                    "INCUMBENT_PROXY_PORT",
                    String.valueOf(port),
                    "INCUMBENT_PROXY_TARGET",
                    "http://127.0.0.1:" + server.getAddress().getPort()));
            session = Session.builder()
                    .socket(socket)
                    .onStart(_ -> {})
                    .onStop(_ -> {})
                    .attach();
            server.createContext("/", exchange -> {
                try (exchange) {
                    received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                    var term = exchange.getRequestHeaders().getFirst("Incumbent-Term");
                    terms.add(term);
                    var active =
                            session.currentTerm().filter(it -> it.isActive() && it.number() == Long.parseLong(term));
                    exchange.sendResponseHeaders(active.isPresent() ? 200 : 500, -1);
                }
            });
            server.start();
        }

        @Override
        public void close() {
            session.close();
            server.stop(0);
        }
    }

    @Test
    void plannedChangesNeitherFailNorRepeatRequests() throws Exception {
        var settings = Map.of(
                "INCUMBENT_ELECTION_TTL",
                "10m",
                "INCUMBENT_ELECTION_RENEW_INTERVAL",
                "5s",
                "INCUMBENT_ELECTION_CALL_TIMEOUT",
                "5s");
        try (var group = new OperatedGroup(directory, "redis", settings);
                var first = new Replica(group)) {
            group.awaitLeadership(first.instance);
            try (var second = new Replica(group);
                    var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                group.awaitStandby(second.instance);
                var clients = IntStream.range(0, CLIENTS)
                        .mapToObj(_ -> threads.submit(() -> sendRequests(first.port)))
                        .toList();
                try {
                    awaitTerms(1, clients);
                    group.stepDown(first.instance, 0).then().statusCode(200);
                    awaitTerms(2, clients);
                    group.awaitStandby(first.instance);
                    second.instance.stop();
                    awaitTerms(3, clients);
                } finally {
                    sending.set(false);
                }
                int sent = 0;
                for (var client : clients) {
                    sent += client.get();
                }
                assertThat(Set.copyOf(received)).hasSize(sent).hasSameSizeAs(received);
            }
        }
    }

    private void awaitTerms(int count, List<Future<Integer>> clients) {
        await("requests have been served under " + count + " terms")
                .atMost(OperatedGroup.TIMEOUT)
                .until(() ->
                        Set.copyOf(terms).size() >= count || clients.stream().anyMatch(Future::isDone));
    }

    /** Sends requests on one connection. The client never retries a POST request. */
    private int sendRequests(int port) throws IOException, InterruptedException {
        try (var client = HttpClient.newHttpClient()) {
            int count = 0;
            for (; sending.get(); count++) {
                var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/signals"))
                        .POST(HttpRequest.BodyPublishers.ofString(
                                UUID.randomUUID().toString()));
                var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
                assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            }
            return count;
        }
    }
}
