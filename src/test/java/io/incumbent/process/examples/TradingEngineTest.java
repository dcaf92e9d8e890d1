package io.incumbent.process.examples;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends deliveries directly to two replicas of the engine in examples/tradingview. */
@Tag("programs")
@NeedsProcesses
class TradingEngineTest {
    private static final String BUY = alert("buy", "1");

    private final int first = Ports.free();
    private final int second = Ports.free();
    private final UUID key = UUID.randomUUID();
    private Instant acceptedAt = Instant.now();

    @AutoClose
    private TradingExample example;

    @BeforeEach
    void startEngines() throws IOException {
        example = new TradingExample(PostgresServer.shared().newDatabase());
        example.startEngine(first);
        example.startEngine(second);
    }

    @Test
    void concurrentDeliveriesPlaceOneOrder() {
        example.holdNextOrder();
        var deliveries = IntStream.range(0, 8)
                .mapToObj(i -> deliverInBackground(i % 2 == 0 ? first : second))
                .toList();

        CompletableFuture.anyOf(deliveries.toArray(CompletableFuture[]::new)).join();
        assertThat(example.submit(example.awaitHeldOrder()))
                .as("the first request, which was in flight")
                .isEqualTo(408);
        assertThat(deliveries).map(CompletableFuture::join).containsOnly(200);
        assertThat(example.fills()).containsExactly("AAPL buy 1");
    }

    @Test
    void findsOrderOfKilledEngine() throws IOException {
        example.holdNextOrder();
        var _ = deliverInBackground(first);
        example.submit(example.awaitHeldOrder());
        example.killEngines();
        example.startEngine(second);

        assertThat(deliver(second, key, 2, BUY)).isEqualTo(200);
        assertThat(example.fills()).containsExactly("AAPL buy 1");
    }

    @Test
    void rejectsTermThatIsStaleOnOtherEngine() {
        assertThat(deliver(first, key, 2, BUY)).isEqualTo(200);

        assertThat(deliver(second, UUID.randomUUID(), 1, BUY)).isEqualTo(412);
        assertThat(example.fills()).hasSize(1);
    }

    @Test
    void deadLettersInvalidRejectedAndExpiredAlerts() {
        var invalid = List.of(
                "[]",
                "{}",
                "null",
                "text",
                alert("hold", "1"),
                alert("buy", "0"),
                alert("buy", "NaN"),
                alert("buy", "{{strategy.order.contracts}}"));
        assertThat(invalid).allMatch(body -> deliver(first, UUID.randomUUID(), 1, body) == 410);

        assertThat(deliver(first, key, 1, alert("buy", String.valueOf(TradingExample.TOO_MANY_CONTRACTS))))
                .isEqualTo(410);
        assertThat(deliver(second, key, 1, BUY))
                .as("a repeat that the broker would accept")
                .isEqualTo(410);

        acceptedAt = acceptedAt.minus(Duration.ofMinutes(2));
        assertThat(deliver(first, UUID.randomUUID(), 1, BUY)).isEqualTo(410);
        assertThat(example.fills()).isEmpty();
    }

    @Test
    void isUnhealthyFromFailedDeliveryUntilSuccessOrTimeout() throws IOException {
        int port = Ports.free();
        example.startEngineWithoutBroker(port);
        assertThat(deliver(first, key, 1, BUY)).isEqualTo(200);
        assertThat(health(port)).isEqualTo(200);

        assertThat(deliverOnce(port, UUID.randomUUID(), 1, BUY)).isEqualTo(503);
        assertThat(health(port)).isEqualTo(503);
        assertThat(deliverOnce(port, UUID.randomUUID(), 1, "{}")).isEqualTo(410);
        assertThat(health(port)).as("after an invalid alert").isEqualTo(503);
        assertThat(deliverOnce(port, key, 1, BUY)).isEqualTo(200);
        assertThat(health(port)).isEqualTo(200);

        assertThat(deliverOnce(port, UUID.randomUUID(), 1, BUY)).isEqualTo(503);
        await("recovery without a delivery").until(() -> health(port) == 200);
    }

    @Test
    void brokerRestrictsClientOrderIdsButFillsRepeatedOrder() {
        var order = JsonObject.of("ticker", "AAPL", "side", "buy", "quantity", "1", "deadline", Long.MAX_VALUE);
        assertThat(List.of("a-b", "a".repeat(33)))
                .allMatch(id -> example.submit(order.put("clientOrderId", id).encode()) == 422);

        var valid = order.put("clientOrderId", "a".repeat(32)).encode();
        assertThat(example.submit(valid)).isEqualTo(201);
        await().until(() -> example.submit(valid) != 409);
        assertThat(example.fills()).hasSize(2);
    }

    private CompletableFuture<Integer> deliverInBackground(int port) {
        return CompletableFuture.supplyAsync(() -> deliver(port, key, 1, BUY), Thread::startVirtualThread);
    }

    /** Repeats the delivery after HTTP 503, and returns the final status. */
    private int deliver(int port, UUID signal, long term, String body) {
        return await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> deliverOnce(port, signal, term, body), status -> status != 503);
    }

    private int deliverOnce(int port, UUID signal, long term, String body) {
        return given(at(port))
                .header("Idempotency-Key", signal.toString())
                .header("Incumbent-Group", "default")
                .header("Incumbent-Term", term)
                .header("Incumbent-Accepted-At", acceptedAt.toString())
                .body(body)
                .post("/")
                .statusCode();
    }

    private static int health(int port) {
        return given(at(port)).get("/health").statusCode();
    }

    private static String alert(String action, String contracts) {
        return JsonObject.of("ticker", "AAPL", "action", action, "contracts", contracts)
                .encode();
    }
}
