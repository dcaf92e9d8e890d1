package io.incumbent.process.outages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.incumbent.stores.TcpProxy;
import io.incumbent.stores.Zone;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;

/**
 * Sends webhooks of 1 to 200 kB to a group, and receives their deliveries in one zone. Each webhook is resent with the
 * same key until an instance accepts it, so the next one shows that nothing blocked a resend.
 */
final class ZoneWebhooks implements AutoCloseable {

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** Keeps the intake from outpacing the deliveries, which share the throttled links with it. */
    private static final int MAX_UNDELIVERED = 3;

    private final Zone targetZone;
    private final HttpServer target;
    private final TcpProxy forward;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<Webhook> accepted = ConcurrentHashMap.newKeySet();
    private final Set<Webhook> delivered = ConcurrentHashMap.newKeySet();
    private volatile String lastResponse = "none";

    record Webhook(int number, int size) {

        static Webhook parse(String body) {
            var json = new JsonObject(body);
            return new Webhook(
                    json.getInteger("number"), json.getString("padding").length());
        }

        String body() {
            return JsonObject.of("number", number, "padding", "x".repeat(size)).encode();
        }
    }

    ZoneWebhooks(Zone targetZone) throws IOException {
        this.targetZone = targetZone;
        target = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::receive);
        target.setExecutor(Thread::startVirtualThread); // A partition stalls a request in the middle of its body.
        target.start();
        forward = targetZone.serve(target.getAddress().getPort());
    }

    Map<String, String> environment() {
        return Map.of(
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "none",
                "INCUMBENT_DISPATCH_URL",
                "http://" + targetZone.address() + ":" + forward.port() + "/");
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            delivered.add(Webhook.parse(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            exchange.sendResponseHeaders(204, -1);
        }
    }

    void start(ZoneGroup group, RandomGenerator random) {
        threads.execute(() -> {
            try {
                sendUntilStopped(group.members(), random);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void sendUntilStopped(List<WorkHost> members, RandomGenerator random) throws InterruptedException {
        int current = 0;
        while (!threads.isShutdown()) {
            var webhook = new Webhook(accepted.size(), random.nextInt(1_000, 200_001));
            while (!trySend(members.get(current), webhook)) {
                current = (current + 1) % members.size();
                Thread.sleep(RETRY_DELAY);
            }
            accepted.add(webhook);
            while (accepted.size() - delivered.size() >= MAX_UNDELIVERED) {
                Thread.sleep(RETRY_DELAY);
            }
        }
    }

    private boolean trySend(WorkHost member, Webhook webhook) throws InterruptedException {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + member.instance().httpPort() + "/signals"))
                .timeout(REQUEST_TIMEOUT)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", "webhook-" + webhook.number())
                .POST(BodyPublishers.ofString(webhook.body()))
                .build();
        try {
            var response = http.send(request, BodyHandlers.ofString());
            lastResponse = response.body();
            return response.statusCode() == 200;
        } catch (IOException e) {
            lastResponse = e.toString();
            return false;
        }
    }

    int acceptedCount() {
        return accepted.size();
    }

    /** Asserts that the first webhooks, up to the given count, have been accepted and delivered in full. */
    void assertDelivered(int count) {
        int acceptedCount = acceptedCount();
        assertThat(accepted.stream().filter(webhook -> webhook.number() < count && !delivered.contains(webhook)))
                .as("webhooks that were accepted but not delivered")
                .isEmpty();
        assertThat(acceptedCount)
                .as("accepted webhooks; last response: %s", lastResponse)
                .isGreaterThanOrEqualTo(count);
    }

    void stopSending() {
        threads.shutdownNow();
        threads.close();
    }

    @Override
    public void close() {
        stopSending();
        http.shutdownNow();
        forward.close();
        target.stop(0);
    }
}
