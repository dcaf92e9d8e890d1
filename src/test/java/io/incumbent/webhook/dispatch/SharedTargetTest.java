package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a target that the source {@code shop} shares with {@code alerts}, which has its own delivery settings. */
@Timeout(120)
@NeedsServers
class SharedTargetTest {

    private static final int MAX_IN_FLIGHT = 4;

    /** Once the circuit breaker has opened, only a probe of {@code alerts} can close it during a test. */
    private static final Map<String, String> SETTINGS = Map.of(
            "incumbent.dispatch.max-in-flight", String.valueOf(MAX_IN_FLIGHT),
            "incumbent.delivery.breaker-initial-delay", "1h",
            "incumbent.delivery.breaker-max-delay", "1h",
            "incumbent.delivery.initial-backoff", "1ms",
            "incumbent.delivery.max-backoff", "1ms",
            "incumbent.sources.alerts.scheme", "tradingview",
            "incumbent.sources.alerts.breaker-max-delay", "50ms");

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    @AutoClose
    private final HttpReceiver target = HttpReceiver.start();

    @Test
    void alertProbesOpenBreakerWithoutSpendingAttemptsOfOtherSource() {
        target.respondWith(_ -> Reply.status(500));
        queue.insertSignals(50);
        try (var _ = start(Map.of())) {
            await().until(() -> gauge("breaker.open") == 1
                    && gauge("in.flight") == 0
                    && !queue.statusCounts().contains("PROCESSING"));
            var alert = insertAlert("AAPL");
            await().until(() -> requestsFrom("alerts") >= 1);
            long otherAttempts = requestsFrom("shop");

            await().until(() -> requestsFrom("alerts") >= 10);
            assertThat(requestsFrom("shop")).isEqualTo(otherAttempts);

            target.respondWith(_ -> Reply.status(200));
            await().until(() -> queue.queryRow(alert, "status").equals("COMPLETED"));
            await("the probe closes the breaker")
                    .until(() -> queue.statusCounts().equals("COMPLETED=51"));
        }
    }

    @Test
    void failingAlertKeepsProbingWhileRetriesArePaused() {
        target.respondWith(_ -> Reply.status(500));
        insertAlert("AAPL");
        insertAlert("AAPL");
        try (var _ = start(Map.of())) {
            await().until(() -> gauge("retries.paused") == 1 && requestsFrom("alerts") >= 10);

            target.respondWith(_ -> Reply.status(200));

            await().until(() -> queue.statusCounts().equals("COMPLETED=2"));
        }
    }

    @Test
    void claimsAndExtendsEachSignalWithLeaseOfItsSource() {
        var response = new CompletableFuture<Reply>();
        target.respondWith(_ -> new Reply.Deferred(response));
        var alert = insertAlert("AAPL");
        var other = queue.insertSignals(1).getFirst();
        var lease = "round(extract(epoch FROM due_at - claimed_at))";
        try (var _ = start(Map.of("incumbent.sources.alerts.claim-lease", "2s"))) {
            await().until(() -> target.pending().size() == 2);
            assertThat(Long.parseLong(queue.queryRow(other, lease))).isGreaterThanOrEqualTo(15);

            await("extensions").until(() -> Long.parseLong(queue.queryRow(alert, lease)) >= 4);
            assertThat(queue.queryRow(alert, "attempt, due_at <= clock_timestamp() + interval '2 s'"))
                    .isEqualTo("1 t");
            response.complete(Reply.status(200));
        }
    }

    private TestDispatcher start(Map<String, String> overrides) {
        var settings = TestConfig.merged(SETTINGS, overrides);
        var worker = queue.worker("leader", LEADER);
        worker.fenced().acquireLeadership();
        return TestDispatcher.with(
                worker, settings, TestDelivery.newHttpDeliveryOfConfig(target.url(), MAX_IN_FLIGHT, settings, meters));
    }

    private UUID insertAlert(String ticker) {
        var id = queue.insertSignals(ticker).getFirst();
        queue.execute("WITH signal AS (UPDATE signals SET source = 'alerts' WHERE id = '" + id + "')"
                + " UPDATE deliveries SET source = 'alerts' WHERE signal = '" + id + "'");
        return id;
    }

    private long requestsFrom(String source) {
        return target.requests().stream()
                .filter(request -> request.header("incumbent-source").equals(Optional.of(source)))
                .count();
    }

    private double gauge(String name) {
        return meters.get("incumbent.delivery." + name).gauge().value();
    }
}
