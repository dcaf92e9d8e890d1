package io.incumbent.webhook.intake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Seeds;
import io.incumbent.process.HttpReceiver;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.TestDispatcher;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.intake.ProviderTraffic.Event;
import io.incumbent.webhook.intake.ProviderTraffic.Webhook;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.source.ProviderTable;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends random sequences of webhooks for every provider through the intake, PostgreSQL and the dispatcher, and verifies
 * that every distinct event reaches an HTTP target.
 */
@Timeout(120)
@NeedsServers
class NoEventIsLostTest {

    private static final int SEQUENCES = 3;
    private static final int ROUNDS = 4;
    private static final int CONCURRENT_REQUESTS = 5;
    private static final int MAX_IN_FLIGHT = 16;

    private static QueueDatabase database;
    private static QueueDatabase.Worker leader;
    private static HttpReceiver target;
    private static TestDispatcher dispatcher;

    @BeforeAll
    static void start() {
        database = new QueueDatabase();
        leader = database.worker("leader", DispatchConfig.Workers.LEADER);
        leader.fenced().acquireLeadership();
        target = HttpReceiver.start();
        target.respondWith(request -> {
            target.markProcessed(request);
            return HttpReceiver.Reply.status(200);
        });
        dispatcher = TestDispatcher.with(
                leader,
                Map.of("incumbent.dispatch.max-in-flight", "" + MAX_IN_FLIGHT),
                TestDelivery.newHttpDelivery(target.url(), MAX_IN_FLIGHT, Map.of(), new SimpleMeterRegistry()));
    }

    @AfterAll
    static void stop() throws IOException {
        dispatcher.close();
        target.close();
        database.close();
    }

    @Test
    void everyProviderHasModel() {
        var providers = new HashSet<>(ProviderTable.load().keySet());
        providers.removeAll(Set.of("hmac", "token", "none"));

        assertThat(ProviderModels.all().stream().map(ProviderModel::scheme))
                .containsExactlyInAnyOrderElementsOf(providers);
    }

    @ParameterizedTest
    @MethodSource("io.incumbent.webhook.intake.ProviderModels#all")
    void deliversEveryDistinctEvent(ProviderModel model) {
        var intake = newIntake(model);
        Seeds.forEach(SEQUENCES, random -> {
            var traffic = new ProviderTraffic(model, random);
            var signalsByEvent = new HashMap<Event, Set<String>>();
            for (int round = 0; round < ROUNDS; round++) {
                send(
                        intake,
                        Stream.generate(traffic::next)
                                .limit(CONCURRENT_REQUESTS)
                                .toList(),
                        signalsByEvent);
            }

            var bodies = awaitDeliveries(
                    signalsByEvent.values().stream().flatMap(Set::stream).toList());
            assertThat(signalsByEvent.keySet())
                    .as("lost events")
                    .filteredOn(event -> !isDelivered(event, signalsByEvent, bodies))
                    .isEmpty();
            if (model.recognizableRetries()) {
                assertThat(signalsByEvent.values()).as("signals per event").allMatch(signals -> signals.size() == 1);
            }
        });
    }

    private static IntakeFixture newIntake(ProviderModel model) {
        var settings = new HashMap<String, String>();
        settings.put(ProviderTraffic.SOURCE + ".scheme", model.scheme());
        model.signer().settings().forEach((name, value) -> settings.put(ProviderTraffic.SOURCE + "." + name, value));
        return IntakeFixture.ofSources(leader.fenced(), Map.of(), settings, InstantSource.fixed(ProviderSigner.NOW));
    }

    /** Sends the webhooks concurrently, and records the signal that each response names for the request's events. */
    private static void send(IntakeFixture intake, List<Webhook> webhooks, Map<Event, Set<String>> signalsByEvent) {
        var responses = new ArrayDeque<>(webhooks.stream()
                .map(webhook -> Map.entry(webhook, intake.submit(webhook.request())))
                .toList());
        while (!responses.isEmpty()) {
            var response = responses.remove();
            var webhook = response.getKey();
            var result = response.getValue().toCompletableFuture().join();
            if (result instanceof IntakeResult.Unavailable) { // A request can time out on a busy machine.
                responses.add(Map.entry(webhook, intake.submit(webhook.request())));
            } else {
                webhook.events()
                        .forEach(event -> signalsByEvent
                                .computeIfAbsent(event, _ -> new HashSet<>())
                                .add(signalId(result)));
            }
        }
    }

    private static String signalId(IntakeResult result) {
        return switch (result) {
            case IntakeResult.Accepted accepted -> accepted.id().toString();
            case IntakeResult.Duplicate duplicate -> duplicate.id().toString();
            case IntakeResult other -> throw new AssertionError("not acknowledged: " + other);
        };
    }

    /** Waits until the target has processed the signals, and returns their bodies by idempotency key. */
    private static Map<String, String> awaitDeliveries(Collection<String> signals) {
        dispatcher.wake();
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> target.processed().keySet().containsAll(signals));
        var processed = target.processed();
        var bodies = new HashMap<String, String>();
        processed.forEach((key, request) -> {
            if (signals.contains(key)) {
                bodies.put(key, request.text());
            }
        });
        return bodies;
    }

    /**
     * Returns whether one of the event's signals contains it. If several events with the same content were acknowledged
     * as the same signal, its body must contain that content once for each of them.
     */
    private static boolean isDelivered(
            Event event, Map<Event, Set<String>> signalsByEvent, Map<String, String> bodies) {
        var content = Pattern.compile(event.content(), Pattern.LITERAL);
        return signalsByEvent.getOrDefault(event, Set.of()).stream().anyMatch(signal -> {
            long expected = signalsByEvent.entrySet().stream()
                    .filter(other -> other.getKey().content().equals(event.content())
                            && other.getValue().contains(signal))
                    .count();
            return content.matcher(bodies.getOrDefault(signal, "")).results().count() >= expected;
        });
    }
}
