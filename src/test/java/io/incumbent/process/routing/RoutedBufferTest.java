package io.incumbent.process.routing;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.util.Collections.frequency;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.targets.ReverseProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the documented proxy configurations for webhooks that any instance stores, against simulated instances. */
@Tag("programs")
@NeedsProcesses
class RoutedBufferTest {

    /** If one alert skipped the first instance, it could overtake another that is still waiting there. */
    @ParameterizedTest
    @EnumSource(ReverseProxy.Kind.class)
    void triesBothInstancesForEveryAlertWithOneRequestId(ReverseProxy.Kind kind) throws IOException {
        var failures = List.of(new Reply.NoResponse(), new Reply.Disconnect(), Reply.status(503));
        try (var first = HttpReceiver.start();
                var second = HttpReceiver.start();
                var proxy = ReverseProxy.forBufferingInstances(kind, List.of(first.port(), second.port()))) {
            for (var failure : failures) {
                failWebhooks(first, failure);
                post(proxy, "tradingview");
            }

            await().untilAsserted(() -> assertThat(requestIds(second))
                    .hasSameSizeAs(failures)
                    .doesNotHaveDuplicates()
                    .hasSameElementsAs(requestIds(first)));
        }
    }

    @ParameterizedTest
    @EnumSource(ReverseProxy.Kind.class)
    void requestsResendIfNoInstanceResponds(ReverseProxy.Kind kind) throws IOException {
        try (var frozen = HttpReceiver.start();
                var proxy = ReverseProxy.forBufferingInstances(kind, List.of(frozen.port(), frozen.port()))) {
            failWebhooks(frozen, new Reply.NoResponse());

            assertThat(post(proxy, "tradingview")).isEqualTo(503);
        }
    }

    /** Reads the timeouts instead of measuring them, so that the machine's load does not matter. */
    @ParameterizedTest
    @CsvSource({
        "tradingview.md, upstream buffered, proxy_connect_timeout, 2",
        "tradingview.md, upstream buffered, proxy_read_timeout, 2",
        "load-balancers.md, backend buffered, timeout connect, 2",
        "load-balancers.md, backend buffered, timeout server, 2",
        "load-balancers.md, upstream incumbent, proxy_read_timeout, 1",
        "load-balancers.md, listen instances, timeout server, 1"
    })
    void timesOutBeforeTradingView(String page, String section, String directive, int attempts) throws IOException {
        var timeout = Pattern.compile("\n" + section + "[^`]*?" + directive + " (\\d+)ms")
                .matcher(Files.readString(Path.of("docs/webhooks", page)));

        assertThat(timeout.find()).as("a timeout in milliseconds").isTrue();
        assertThat(attempts * Integer.parseInt(timeout.group(1))).isLessThan(3000);
    }

    @ParameterizedTest
    @EnumSource(ReverseProxy.Kind.class)
    void routeToBufferSurvivesRollingRestart(ReverseProxy.Kind kind) throws IOException {
        var ports = List.of(Ports.free(), Ports.free());
        try (var proxy = ReverseProxy.forBufferingInstances(kind, ports)) {
            assertReachesOnlyRunningInstance(proxy, "tradingview", ports);
        }
    }

    @Test
    void nginxRouteToAllInstancesSurvivesRollingRestart() throws IOException {
        var ports = List.of(Ports.free(), Ports.free());
        try (var proxy = ReverseProxy.forInstances(ReverseProxy.Kind.NGINX, ports)) {
            assertReachesOnlyRunningInstance(proxy, "github", ports);
        }
    }

    /** Another webhook advances the round robin, so that it points to the frozen instance again. */
    @Test
    void haproxyRouteToAllInstancesRetriesTimeoutOnOtherInstance() throws IOException {
        try (var frozen = HttpReceiver.start();
                var healthy = HttpReceiver.start();
                var proxy = ReverseProxy.forStoringInstances(List.of(frozen.port(), healthy.port()))) {
            failWebhooks(frozen, new Reply.NoResponse());
            var delayed = CompletableFuture.supplyAsync(() -> post(proxy, "github"), Thread::startVirtualThread);
            await().until(() -> delayed.isDone() || !requestIds(frozen).isEmpty());

            assertThat(post(proxy, "github")).isEqualTo(200);
            assertThat(delayed.join()).isEqualTo(200);
            // On a busy machine, the healthy instance can time out too.
            assertThat(requestIds(frozen))
                    .allMatch(id -> frequency(requestIds(frozen), id) <= frequency(requestIds(healthy), id));
        }
    }

    /** A former leader closes idle connections, possibly just when the proxy sends the next webhook on one. */
    @ParameterizedTest
    @EnumSource(ReverseProxy.Kind.class)
    void neverReusesConnectionToInstance(ReverseProxy.Kind kind) throws IOException {
        try (var instance = HttpReceiver.start();
                var proxy = ReverseProxy.forBufferingInstances(kind, List.of(instance.port(), instance.port()))) {
            post(proxy, "tradingview");

            await().untilAsserted(() -> assertThat(instance.requests())
                    .isNotEmpty()
                    .allSatisfy(
                            request -> assertThat(request.header("connection")).hasValue("close")));
        }
    }

    private static void assertReachesOnlyRunningInstance(ReverseProxy proxy, String source, List<Integer> ports)
            throws IOException {
        for (int port : ports.reversed()) {
            try (var instance = HttpReceiver.start(port)) {
                post(proxy, source);
                await().untilAsserted(() -> assertThat(requestIds(instance)).isNotEmpty());
            }
        }
    }

    /** Health checks still pass, as if the load balancer had not noticed the failure yet. */
    private static void failWebhooks(HttpReceiver instance, Reply failure) {
        instance.respondWith(request -> request.path().startsWith("/signals") ? failure : Reply.status(200));
    }

    private static int post(ReverseProxy proxy, String source) {
        return given(at(proxy.port())).body("alert").post("/signals/" + source).statusCode();
    }

    private static List<String> requestIds(HttpReceiver instance) {
        return instance.requests().stream()
                .flatMap(request -> request.header("incumbent-request-id").stream())
                .toList();
    }
}
