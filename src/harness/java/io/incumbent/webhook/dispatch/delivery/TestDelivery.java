package io.incumbent.webhook.dispatch.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import io.incumbent.TestClassTracker;
import io.incumbent.election.Term;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.SignalBody;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Creates production {@link HttpDelivery} instances with test settings, and signals for them to deliver. */
public final class TestDelivery {

    private static final Map<String, Vertx> VERTX_BY_TEST_CLASS = new ConcurrentHashMap<>();

    /** With the production timeouts, a stalled machine would add failed attempts that a test does not expect. */
    private static final Map<String, String> LONG_TIMEOUTS = Map.of("connect-timeout", "1m", "timeout", "1m");

    private TestDelivery() {}

    /** Each test class has its own event loop, because {@code LogCapture} attributes messages by their thread. */
    public static Vertx vertx() {
        return VERTX_BY_TEST_CLASS.computeIfAbsent(
                String.valueOf(TestClassTracker.current()),
                _ -> Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true)));
    }

    /**
     * Returns a delivery handler that posts to the given URL.
     *
     * @param settings overrides of the defaults, keyed without the {@code incumbent.delivery.} prefix
     */
    public static HttpDelivery newHttpDelivery(
            URI url, int maxInFlight, Map<String, String> settings, MeterRegistry meters) {
        return newHttpDeliveryOfConfig(url, maxInFlight, withPrefix(settings), meters);
    }

    /** Like {@link #newHttpDelivery}, but with complete keys, so that the settings can include those of sources. */
    public static HttpDelivery newHttpDeliveryOfConfig(
            URI url, int maxInFlight, Map<String, String> settings, MeterRegistry meters) {
        var config = TestConfig.of(DeliveryConfig.class, TestConfig.merged(withPrefix(LONG_TIMEOUTS), settings));
        return new HttpDelivery(
                "orders",
                Target.of(url, maxInFlight, config, new DeliveryTimeouts(Map.of(), Map.of()), Tags.empty()),
                config,
                policies(settings),
                _ -> CompletableFuture.completedStage(true),
                () -> true,
                vertx(),
                System::nanoTime,
                meters);
    }

    static Map<String, String> withPrefix(Map<String, String> settings) {
        return settings.entrySet().stream()
                .collect(toMap(entry -> "incumbent.delivery." + entry.getKey(), Map.Entry::getValue));
    }

    /** Returns the policies of a user who has set exactly these keys. */
    public static DeliveryPolicies policies(Map<String, String> settings) {
        return new DeliveryPolicies(
                TestConfig.of(DeliveryConfig.class, settings),
                TestConfig.of(DispatchConfig.class, settings),
                TestConfig.of(SourcesConfig.class, settings),
                settings::containsKey);
    }

    /** Returns a signal claimed by the leader of term 42. */
    public static ClaimedSignal signal(String source, int attempt, String body) {
        return new ClaimedSignal(
                new ClaimHandle(UUID.randomUUID(), "me", attempt),
                0,
                source,
                "k",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                true,
                new SignalBody(body.getBytes(UTF_8)),
                Instant.EPOCH,
                Duration.ZERO,
                Duration.ZERO,
                Optional.of(new Term(42)));
    }
}
