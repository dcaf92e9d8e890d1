package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.targets.TargetServer;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A test fixture that delivers queued signals to a target in a separate process. Its assertions compare the queue with
 * the requests that the target recorded.
 */
final class TargetQueue implements AutoCloseable {

    /** A generous timeout for operations that take a few seconds on an idle machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Retries quickly and effectively disables the circuit breaker. */
    private static final Map<String, String> FAST_RETRIES = Map.of(
            "initial-backoff", "100ms",
            "max-backoff", "500ms",
            "breaker-failures", "100000",
            "timeout", "30s",
            "connect-timeout", "20s");

    private final QueueDatabase queue = new QueueDatabase();

    QueueDatabase database() {
        return queue;
    }

    /** Starts a dispatcher that delivers as the leader until it is closed. */
    TestDispatcher startDispatcher(URI url, int maxInFlight, Map<String, String> settings) {
        var worker = queue.worker("leader", LEADER);
        worker.fenced().acquireLeadership();
        var merged = new HashMap<>(FAST_RETRIES);
        merged.putAll(settings);
        return TestDispatcher.with(
                worker,
                Map.of("incumbent.dispatch.max-in-flight", "" + maxInFlight),
                TestDelivery.newHttpDelivery(url, maxInFlight, merged, new SimpleMeterRegistry()));
    }

    void awaitStatusCounts(String expected) {
        await(expected)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo(expected));
    }

    List<String> statuses(List<UUID> signals) {
        return signals.stream().map(id -> queue.queryRow(id, "status")).toList();
    }

    List<String> completedSignalIds() {
        return queue.queryColumn("SELECT signal FROM deliveries WHERE status = 'COMPLETED'");
    }

    /** Asserts that the target accepted every signal that the queue records as completed. */
    void assertCompletedSignalsWereDelivered(TargetServer target) {
        assertThat(target.completedSignals()).containsAll(completedSignalIds());
    }

    /** Asserts that every signal was completed on its first attempt. */
    void assertAllCompletedOnFirstAttempt() {
        assertThat(queue.queryColumn("SELECT DISTINCT status || ' ' || attempt FROM deliveries"))
                .containsExactly("COMPLETED 1");
    }

    /** Asserts that the target completed the signals of each ordering key in arrival order. */
    void assertDeliveredInArrivalOrder(TargetServer target) {
        var completedIds = target.completedSignals();
        for (var key : queue.queryColumn("SELECT DISTINCT ordering_key FROM deliveries")) {
            var arrivalOrder = queue.queryColumn(
                    "SELECT signal FROM deliveries WHERE ordering_key = '" + key + "' ORDER BY arrival");
            assertThat(completedIds.stream().filter(arrivalOrder::contains))
                    .as(key)
                    .containsExactlyElementsOf(arrivalOrder);
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
