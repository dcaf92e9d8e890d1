package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.Ports;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.signal.TraceContext;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Verifies that the log explains why deliveries fail, even if only one signal is affected.
 *
 * <p>{@link HttpDeliveryTest} runs concurrently with other tests and writes to the same log, hence the resource lock.
 */
@ResourceLock("io.incumbent.webhook.dispatch.delivery.HttpDeliveryTest")
class FailureLogTest {

    private final TestTicker ticker = new TestTicker();
    private final HttpReceiver receiver = HttpReceiver.start();
    private final LogCapture log = new LogCapture(FailureLog.class);

    @BeforeEach
    void rejectAllRequests() {
        receiver.respondWith(_ -> Reply.status(404));
    }

    @AfterEach
    void close() {
        log.close();
        receiver.close();
    }

    @Test
    void logsOnlyFirstFailureWithTargetAndCause() {
        var delivery = newDelivery(receiver.url());

        var firstSignalId = deliver(delivery, 1);
        deliver(delivery, 1);

        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARN delivery failed")
                .contains(
                        "target=http://127.0.0.1:" + receiver.url().getPort(),
                        "signal=" + firstSignalId,
                        "trace=none",
                        "error=\"404");
    }

    @Test
    void logsTraceIdOfFailedSignal() {
        var trace = new TraceContext("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", Optional.empty());
        var signal = HttpDeliveryTest.signal(1, "k", Duration.ZERO, Optional.of(trace));

        assertThat(newDelivery(receiver.url()).deliver(signal, () -> true)).succeedsWithin(Duration.ofMinutes(1));

        assertThat(log.lines()).singleElement().asString().contains(" trace=4bf92f3577b34da6a3ce929d0e0e4736 ");
    }

    @Test
    void logsFailureAfterSuccessAtMostOncePerMinute() {
        var delivery = newDelivery(receiver.url());
        for (int i = 0; i < 3; i++) {
            deliver(delivery, 1);
            receiver.respondWith(_ -> Reply.status(200));
            deliver(delivery, 1);
            receiver.respondWith(_ -> Reply.status(404));
        }
        assertThat(log.lines()).hasSize(1);

        ticker.advance(Duration.ofMinutes(1));
        deliver(delivery, 1);
        assertThat(log.lines()).hasSize(2);
    }

    @Test
    void logsFailedRetryOnlyIfTargetIsUnreachable() {
        deliver(newDelivery(receiver.url()), 2);
        assertThat(log.lines()).isEmpty();

        deliver(newDelivery(URI.create("http://127.0.0.1:" + Ports.free() + "/")), 2);
        assertThat(log.lines()).singleElement().asString().contains("connection failed: Connection refused");
    }

    private HttpDelivery newDelivery(URI url) {
        var config = DeliverySettingsTest.config(Map.of());
        return new HttpDelivery(
                "orders",
                Target.of(url, 4, config, new DeliveryTimeouts(Map.of(), Map.of()), Tags.empty()),
                config,
                TestDelivery.policies(Map.of()),
                _ -> CompletableFuture.completedStage(true),
                () -> true,
                TestDelivery.vertx(),
                ticker,
                new SimpleMeterRegistry());
    }

    private static UUID deliver(HttpDelivery delivery, int attempt) {
        var signal = TestDelivery.signal("shop", attempt, "1");
        var outcome = delivery.deliver(signal, () -> true).toCompletableFuture();
        assertThat(outcome.orTimeout(60, TimeUnit.SECONDS).join()).isNotInstanceOf(Outcome.Requeued.class);
        return signal.handle().signal();
    }
}
