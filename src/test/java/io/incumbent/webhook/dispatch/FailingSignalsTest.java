package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that signals that always fail or are throttled do not block other signals. Uses a real target and a real
 * queue.
 */
@Timeout(180)
@NeedsServers
class FailingSignalsTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final HttpReceiver target = HttpReceiver.start();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    /**
     * At first the queue holds only failing signals, so the circuit breaker opens. A healthy signal that arrives later
     * must still be delivered.
     */
    @ParameterizedTest
    @ValueSource(ints = {8, 200})
    void deliversHealthySignalsWhileOthersAlwaysFail(int failingCount) {
        target.respondWith(request -> Reply.status(kind(request).equals("failing") ? 500 : 200));
        queue.insertSignals(failingCount, "failing");
        try (var dispatcher = startDispatcher(32, Map.of())) {
            await().until(() -> requestCount("failing") >= 5);
            for (int i = 0; i < 20; i++) {
                deliverHealthySignal(dispatcher);
            }
            assertThat(countWithStatus("COMPLETED")).isEqualTo(20);
            assertThat(countWithStatus("DEAD")).isZero();
        }
    }

    @Test
    void sharesSingleSlotBetweenFreshSignalsAndRetries() {
        target.respondWith(request -> Reply.status(kind(request).equals("failing") ? 500 : 200));
        queue.insertSignals(50, "failing");
        var minimalBackoff = Map.of("initial-backoff", "1ms", "max-backoff", "1ms");
        try (var dispatcher = startDispatcher(1, minimalBackoff)) {
            await().until(() -> requestCount("failing") >= 5);
            queue.insertSignals(50, "healthy");
            dispatcher.wake();

            await().until(() -> countWithStatus("COMPLETED") == 50);
            long before = requestCount("failing");
            await().until(() -> requestCount("failing") > before);
        }
    }

    @Test
    void hangingRetriesLeaveSlotsForFreshSignals() {
        target.respondWith(request -> switch (kind(request)) {
            case "failing" ->
                request.header("incumbent-attempt").orElseThrow().equals("1")
                        ? Reply.status(500)
                        : new Reply.NoResponse();
            default -> Reply.status(200);
        });
        queue.insertSignals(100, "failing");
        // The circuit breaker must stay closed. Otherwise its five probes would limit the retries before the slots do.
        var settings =
                Map.of("initial-backoff", "1ms", "max-backoff", "1ms", "timeout", "10m", "breaker-failures", "1000");
        try (var dispatcher = startDispatcher(8, settings)) {
            deliverHealthySignal(dispatcher);
            await().until(() -> target.pending().size() == 6);
            for (int i = 0; i < 10; i++) {
                deliverHealthySignal(dispatcher);
            }
            assertThat(target.pending()).hasSize(6);
            target.close(); // fail the hanging requests, so that the dispatcher does not wait for them
        }
    }

    @Test
    @Extended
    void pausesDeliveriesDuringTargetOutage() {
        target.respondWith(_ -> Reply.status(503));
        queue.insertSignals(500, "healthy");
        var settings = Map.of("initial-backoff", "1ms", "max-backoff", "1ms", "breaker-initial-delay", "20s");
        try (var dispatcher = startDispatcher(32, settings)) {
            await().until(() ->
                    meters.get("incumbent.delivery.breaker.open").gauge().value() == 1);
            dispatcher.wake();
            await().until(() -> countWithStatus("PROCESSING") == 0);
            assertThat(target.requests()).as("only requests already in flight").hasSizeBetween(5, 32 + 2 * 5);
            target.respondWith(_ -> Reply.status(200));

            await().until(() -> countWithStatus("COMPLETED") == 500);
        }
    }

    private void deliverHealthySignal(TestDispatcher dispatcher) {
        var id = queue.insertSignals(1, "healthy").getFirst();
        dispatcher.wake();
        await().until(() -> status(id).equals("COMPLETED"));
    }

    private TestDispatcher startDispatcher(int maxInFlight, Map<String, String> settings) {
        return TestDispatcher.with(
                queue.worker("a", ALL),
                Map.of("incumbent.dispatch.max-in-flight", "" + maxInFlight, "incumbent.dispatch.drain-timeout", "1s"),
                TestDelivery.newHttpDelivery(target.url(), maxInFlight, settings, meters));
    }

    private String status(UUID id) {
        return queue.queryRow(id, "status");
    }

    private long countWithStatus(String status) {
        return Long.parseLong(queue.queryValue("SELECT count(*) FROM deliveries WHERE status = '" + status + "'"));
    }

    private long requestCount(String kind) {
        return target.requests().stream()
                .filter(request -> kind(request).equals(kind))
                .count();
    }

    private static String kind(HttpReceiver.Request request) {
        return new String(request.body().bytes(), UTF_8).replaceFirst(".*\"kind\":\"([^\"]*)\".*", "$1");
    }
}
