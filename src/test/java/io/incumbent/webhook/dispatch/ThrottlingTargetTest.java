package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.HttpReceiver.Request;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests delivery to a target that uses Retry-After to throttle either one tenant or all requests. */
@Timeout(180)
@NeedsServers
class ThrottlingTargetTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final HttpReceiver target = HttpReceiver.start();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    @Test
    void suspendsOnlyThrottledTenant() {
        target.respondWith(request -> kind(request).equals("throttled") ? tooManyRequests(600) : Reply.status(200));
        queue.insertSignals(1, "throttled");
        try (var dispatcher = startDispatcher(Map.of("tenant-pointer", "/kind"))) {
            await().atMost(TIMEOUT).until(() -> queue.statusCounts().equals("FAILED=1"));
            assertThat(gauge("tenants.held"))
                    .as(() -> queue.queryValue("SELECT detail FROM deliveries"))
                    .isEqualTo(1);
            queue.insertSignals(100, "throttled");
            queue.insertSignals(50, "healthy");
            dispatcher.wake();

            await().atMost(TIMEOUT).until(() -> completedCount() == 50);
            await().atMost(TIMEOUT)
                    .until(() -> queue.queryValue(
                                    "SELECT count(*) FROM deliveries WHERE status = 'QUEUED' AND attempt = 0"
                                            + " AND due_at > clock_timestamp() + interval '1 minute'")
                            .equals("100"));
            assertThat(requestCount("throttled")).isEqualTo(1);
            assertThat(gauge("tenants.held")).isEqualTo(1);
            assertThat(gauge("held")).isZero();
        }
    }

    @Test
    void suspendsAllDeliveriesWhileTargetThrottles() throws InterruptedException {
        target.respondWith(_ -> tooManyRequests(600));
        queue.insertSignals(200, "healthy");
        try (var dispatcher = startDispatcher(Map.of())) {
            await().atMost(TIMEOUT).until(() -> gauge("held") == 1);
            await().atMost(TIMEOUT)
                    .until(() -> queue.queryValue("SELECT count(*) FROM deliveries WHERE status = 'PROCESSING'")
                            .equals("0"));
            int sentCount = target.requests().size();
            assertThat(sentCount).as("requests already in flight").isBetween(5, 32 + 5);

            queue.execute("UPDATE deliveries SET due_at = clock_timestamp()");
            assertThat(dispatcher.wakeAndAwaitCapacity().total())
                    .as("the capacity for due signals")
                    .isZero();
            assertThat(target.requests()).hasSize(sentCount);
        }
    }

    @Test
    void deliversAllSignalsAfterRetryAfterElapses() {
        var throttledUntil = new AtomicLong();
        target.respondWith(request -> {
            throttledUntil.compareAndSet(
                    0, request.receivedAt() + Duration.ofSeconds(2).toNanos());
            return request.receivedAt() < throttledUntil.get() ? tooManyRequests(2) : Reply.status(200);
        });
        queue.insertSignals(100, "healthy");
        try (var _ = startDispatcher(Map.of())) {
            await().atMost(TIMEOUT).until(() -> completedCount() == 100);
        }
        assertThat(target.requests()).hasSizeLessThan(100 + 2 * 32 + 10);
    }

    private static Reply tooManyRequests(int seconds) {
        return new Reply.Status(429, Map.of("Retry-After", "" + seconds), "");
    }

    private TestDispatcher startDispatcher(Map<String, String> settings) {
        return TestDispatcher.with(
                queue.worker("a", ALL), Map.of(), TestDelivery.newHttpDelivery(target.url(), 32, settings, meters));
    }

    private double gauge(String name) {
        return meters.get("incumbent.delivery." + name).gauge().value();
    }

    private long completedCount() {
        return Long.parseLong(queue.queryValue("SELECT count(*) FROM deliveries WHERE status = 'COMPLETED'"));
    }

    private long requestCount(String kind) {
        return target.requests().stream()
                .filter(request -> kind(request).equals(kind))
                .count();
    }

    private static String kind(Request request) {
        return new String(request.body().bytes(), UTF_8).replaceFirst(".*\"kind\":\"([^\"]*)\".*", "$1");
    }
}
