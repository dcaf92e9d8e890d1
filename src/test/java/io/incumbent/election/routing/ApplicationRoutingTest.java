package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.TestLeadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the routing of two Services, from the settings to the EndpointSlices. */
@NeedsServers
class ApplicationRoutingTest {

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestApiServer api;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Routing routing;

    private final Vertx vertx = Vertx.vertx();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final LeadershipNotifier notifier = new LeadershipNotifier();
    private final TestLeadership leadership = new TestLeadership(notifier);

    @BeforeEach
    void start() throws Exception {
        api = TestApiServer.start(directory);
        var config = TestConfig.of(
                KubernetesConfig.class,
                Map.of(
                        "incumbent.kubernetes.namespace", api.name(),
                        "incumbent.kubernetes.pod-name", "a",
                        "incumbent.kubernetes.pod-uid", "9e3b",
                        "incumbent.kubernetes.pod-ips", "198.18.1.1",
                        "incumbent.kubernetes.node-name", "node-1",
                        "incumbent.kubernetes.service", "web",
                        "incumbent.kubernetes.application-service", "orders",
                        "incumbent.kubernetes.application-ports", "http=8081,dns=53/UDP",
                        "incumbent.kubernetes.api-url", api.url().toString(),
                        "incumbent.kubernetes.credentials", directory.toString()));
        var identity = Identities.registered("orders", "a-1c9e04ab", "a", "1.0");
        var writers = new KubernetesWriters(
                () -> Mode.ENDPOINTSLICE, config, 8080, true, 9000, true, OptionalInt.of(8081), identity, vertx);
        var loops = new Loops(System::nanoTime, meters);
        routing = new Routing(
                RunMode.SERVE, writers, leadership, notifier, SampleRoles.TIMING, System::nanoTime, loops, meters);
        api.injectPermanentFault("services/web", api.hang()); // The inspection must never delay the routing.
        routing.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        stepDown();
        for (var service : List.of("web", "orders")) { // Otherwise the loops would wait for a successor.
            api.injectPermanentFault(slicePath(service), TestApiServer.status(404, "not found"));
        }
        routing.drain(Duration.ZERO);
        api.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest
    @CsvSource({"web, orders", "orders, web"})
    void failingServiceDoesNotBlockTheOther(String failing, String working) {
        api.injectPermanentFault(slicePath(failing), TestApiServer.status(403, "forbidden"));

        leadership.becomeLeader(7);

        await().until(() -> api.endpoints(working).equals(List.of("a")));
        assertThat(routingGaugeValue()).isZero();
    }

    @Test
    void formerLeaderStaysRoutedAndServesUntilBothServicesHaveMoved() throws Exception {
        leadership.becomeLeader(7);
        await().until(() -> routingGaugeValue() == 1);
        var ports =
                api.find("endpointslices", "orders-leader-ipv4").orElseThrow().path("ports");
        assertThat(ports.findValuesAsText("name")).containsExactly("http", "dns");
        assertThat(ports.findValuesAsText("port")).containsExactly("8081", "53");
        assertThat(ports.findValuesAsText("protocol")).containsExactly("TCP", "UDP");

        stepDown();
        await().until(() -> requestCount("POST events") == 2);
        assertThat(api.endpoints("orders")).containsExactly("a");

        api.delete("endpointslices", "web-leader-ipv4");
        long startNanos = System.nanoTime();
        routing.drain(Duration.ZERO);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThanOrEqualTo(RoutingLoop.HANDOVER_TIMEOUT);
        assertThat(api.endpoints("orders"))
                .as("the proxy still accepts requests")
                .containsExactly("a");
        assertThat(requestCount("POST events")).isEqualTo(2);
    }

    private void stepDown() {
        leadership.becomeStandby("web-1-0badcafe", "web-1", 8);
    }

    private long requestCount(String request) {
        return api.requests().stream().filter(request::equals).count();
    }

    private double routingGaugeValue() {
        return meters.get("incumbent.routing.current").gauge().value();
    }

    private static String slicePath(String service) {
        return "endpointslices/" + LeaderSlice.name(service, AddressFamily.IPv4);
    }
}
