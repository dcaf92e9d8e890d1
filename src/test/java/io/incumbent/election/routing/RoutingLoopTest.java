package io.incumbent.election.routing;

import static io.incumbent.election.routing.TestApiServer.htmlResponse;
import static io.incumbent.election.routing.TestApiServer.status;
import static io.incumbent.election.routing.TestApiServer.tooManyRequests;
import static io.incumbent.election.routing.TestApiServer.truncatedResponse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DURATION;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.TestLeadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the routing loop handles leadership changes and API server failures. */
@Timeout(180)
@NeedsServers
class RoutingLoopTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SLICE_NAME = "web-leader-ipv4";

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestApiServer api;

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final LeadershipNotifier notifier = new LeadershipNotifier();
    private final TestLeadership leadership = new TestLeadership(notifier);
    private Optional<RoutingLoop> loop = Optional.empty();

    @BeforeEach
    void start() throws Exception {
        api = TestApiServer.start(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (loop.isPresent()) {
            api.delete("endpointslices", SLICE_NAME); // Otherwise the loop would wait for a successor.
            stopLoop(loop.get());
        }
        api.close();
    }

    private RoutingLoop startLoop(Duration interval) {
        return startLoop(interval, api.client());
    }

    private RoutingLoop startLoop(Duration interval, ApiServer client) {
        var pod = api.createPod("a");
        var slice = new LeaderSlice(
                "web", AddressFamily.IPv4, pod, "node-1", Optional.of("198.18.1.1"), SlicePort.http(8080));
        var writer = new EndpointSliceWriter(client, leadership, List.of(slice), false);
        var started = new RoutingLoop(
                leadership,
                notifier,
                writer,
                Optional.of(new EventRecorder(
                        api.client(), pod, Identities.registered("orders", "a-1c9e04ab", "a", "1.0"))),
                new RoutingMeters(meters, leadership, List.of(writer)),
                new Loops(System::nanoTime, meters).create("routing", Work.CALLS_STORES),
                System::nanoTime,
                interval);
        started.start();
        loop = Optional.of(started);
        // Wait for the initial read of the slice, so that injected faults affect only later requests.
        await().until(() -> !api.requests().isEmpty());
        return started;
    }

    private static void stopLoop(RoutingLoop running) throws InterruptedException {
        RoutingLoop.stopAll(List.of(running), System::nanoTime);
    }

    private void awaitRouted(long term) {
        await().until(() -> api.find("endpointslices", SLICE_NAME)
                .flatMap(LeaderSlice::termOf)
                .filter(routedTerm -> routedTerm.number() == term)
                .isPresent());
        await().until(() -> routingGaugeValue() == 1);
    }

    private double routingGaugeValue() {
        return meters.get("incumbent.routing.current").gauge().value();
    }

    private double failureCount(String code) {
        return meters.get("incumbent.routing.failures")
                .tag("code", code)
                .counter()
                .count();
    }

    /** Returns the log lines that an operator sees at the default log level. */
    private static List<String> nonDebugLines(LogCapture log) {
        return log.lines().stream().filter(line -> !line.startsWith("DEBUG")).toList();
    }

    @Test
    void keepsSliceAfterLosingLeadership() {
        var _ = startLoop(Duration.ofHours(1));
        assertThat(api.find("endpointslices", SLICE_NAME)).isEmpty();
        assertThat(routingGaugeValue()).isNaN();

        leadership.becomeLeader(7);
        awaitRouted(7);
        leadership.becomeStandby("web-1-0badcafe", "web-1", 8);

        assertThat(routingGaugeValue()).isNaN();
        assertThat(api.find("endpointslices", SLICE_NAME).orElseThrow().path("endpoints"))
                .hasSize(1);
    }

    @Test
    void recreatesDeletedSlice() {
        var _ = startLoop(Duration.ofMillis(50));
        leadership.becomeLeader(7);
        awaitRouted(7);

        api.delete("endpointslices", SLICE_NAME);

        awaitRouted(7);
    }

    @Test
    void retriesEveryFailureAndLogsOutageOnce() {
        try (var log = new LogCapture(RoutingLoop.class)) {
            var _ = startLoop(Duration.ofHours(1));
            api.injectFaults(
                    status(500, "etcdserver: leader changed"),
                    status(503, "apiserver is shutting down"),
                    truncatedResponse(),
                    status(504, "timeout"));

            leadership.becomeLeader(7);
            awaitRouted(7);

            await().untilAsserted(() -> assertThat(nonDebugLines(log))
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains("routing can be updated again"));
            assertThat(nonDebugLines(log).getFirst())
                    .startsWith("WARN")
                    .contains("get endpointslices failed with HTTP 500");
        }
    }

    @Test
    void waitsForRetryAfterBeforeUpdatingRouting() {
        var _ = startLoop(Duration.ofHours(1));
        var delay = injectOverload();

        leadership.becomeLeader(7);

        assertThat(delay).succeedsWithin(TIMEOUT, DURATION).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        awaitRouted(7);
    }

    @Test
    void waitsForRetryAfterDuringShutdown() throws Exception {
        var stopping = startLoop(Duration.ofHours(1));
        leadership.becomeLeader(7);
        awaitRouted(7);
        api.delete("endpointslices", SLICE_NAME);
        var delay = injectOverload();

        stopLoop(stopping);

        // On a stalled machine, the shutdown can time out before the retry.
        assertThat(delay.getNow(TIMEOUT)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    /** Requests a delay of one second, and returns the time until the next request arrives. */
    private CompletableFuture<Duration> injectOverload() {
        var rejectedNanos = new AtomicLong();
        var delay = new CompletableFuture<Duration>();
        api.injectFaults(
                exchange -> {
                    rejectedNanos.set(System.nanoTime());
                    tooManyRequests("1").apply(exchange);
                },
                exchange -> {
                    delay.complete(Duration.ofNanos(System.nanoTime() - rejectedNanos.get()));
                    tooManyRequests("not a number").apply(exchange);
                });
        return delay;
    }

    @Test
    void treatsNonJsonSuccessResponseAsFailure() {
        var _ = startLoop(Duration.ofHours(1));
        api.injectFaults(htmlResponse());

        leadership.becomeLeader(7);
        awaitRouted(7);

        assertThat(failureCount("refused")).isEqualTo(1);
    }

    @Test
    void retriesOnNewConnectionWhenServerHangs() {
        var _ = startLoop(Duration.ofHours(1), api.client(Duration.ofSeconds(2)));
        api.injectFaults(api.hang());

        leadership.becomeLeader(7);
        awaitRouted(7);

        assertThat(failureCount("timeout")).isPositive();
    }

    @Test
    void retriesConflictWithoutLogging() {
        try (var log = new LogCapture(RoutingLoop.class)) {
            var _ = startLoop(Duration.ofHours(1));
            api.injectFaults(status(409, "the object has been modified"));

            leadership.becomeLeader(7);
            awaitRouted(7);

            assertThat(failureCount("conflict")).isEqualTo(1);
            assertThat(nonDebugLines(log)).isEmpty();
        }
    }

    @Test
    void logsMissingPermissionOnceWithRequiredRule() {
        var forbidden = status(
                403,
                "endpointslices.discovery.k8s.io is forbidden: User \"system:serviceaccount:shop:web\""
                        + " cannot get resource"
                        + " \"endpointslices\" in API group \"discovery.k8s.io\" in the namespace \"shop\"");
        try (var log = new LogCapture(RoutingLoop.class)) {
            var _ = startLoop(Duration.ofHours(1));
            api.injectFaults(forbidden, forbidden, forbidden);

            leadership.becomeLeader(7);
            awaitRouted(7);

            await().untilAsserted(() -> assertThat(nonDebugLines(log)).hasSize(2));
            assertThat(nonDebugLines(log).getFirst())
                    .contains("apiGroups: [\"discovery.k8s.io\"], resources: [endpointslices], verbs: [get]");
        }
    }

    @Test
    void reloadsMountedTokenAfterExpiry() {
        var _ = startLoop(Duration.ofHours(1));
        api.acceptOnlyToken("second");

        leadership.becomeLeader(7);
        await().until(() -> failureCount("token-refused") > 0);
        assertThat(routingGaugeValue()).isZero();
        api.mountToken("second");

        awaitRouted(7);
    }

    @Test
    void shutdownWaitsForRoutingToReachSuccessor() throws Exception {
        var stopping = startLoop(Duration.ofHours(1));
        leadership.becomeLeader(7);
        awaitRouted(7);
        var successor = new PausableLeadership(8);
        var pod = api.createPod("b");
        var slice = new LeaderSlice(
                "web", AddressFamily.IPv4, pod, "node-2", Optional.of("198.18.1.2"), SlicePort.http(8080));
        new EndpointSliceWriter(api.client(), successor, List.of(slice), false)
                .write(successor.term().orElseThrow());
        leadership.becomeStandby("web-1-0badcafe", "web-1", 8);
        long startNanos = System.nanoTime();

        stopLoop(stopping);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .as("proxies may still route requests to this instance")
                .isGreaterThanOrEqualTo(RoutingLoop.PROPAGATION_DELAY);

        assertThat(api.find("endpointslices", SLICE_NAME)
                        .orElseThrow()
                        .path("endpoints")
                        .path(0)
                        .path("nodeName")
                        .asText())
                .isEqualTo("node-2");
    }

    @Test
    void shutdownWithoutSuccessorRemovesEndpoint() throws Exception {
        var stopping = startLoop(Duration.ofHours(1));
        leadership.becomeLeader(7);
        awaitRouted(7);
        leadership.becomeStandby("web-1-0badcafe", "web-1", 8);

        stopLoop(stopping);

        assertThat(api.find("endpointslices", SLICE_NAME).orElseThrow().path("endpoints"))
                .isEmpty();
    }

    @Test
    void recordsLeadershipChangesAsPodEvents() {
        var _ = startLoop(Duration.ofHours(1));
        leadership.becomeLeader(7);
        awaitRouted(7);
        leadership.becomeStandby("web-1-0badcafe", "web-1", 8);

        await().until(() ->
                api.requests().stream().filter("POST events"::equals).count() == 2);
    }
}
