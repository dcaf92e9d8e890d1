package io.incumbent.process;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsProcesses;
import io.incumbent.targets.ReverseProxy;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the documented proxy configurations for the outage buffer against simulated instances. */
@Tag("programs")
@NeedsProcesses
class RoutedBufferTest {

    @SuppressWarnings("try") // The test stops the first instance early.
    @ParameterizedTest
    @EnumSource(ReverseProxy.Kind.class)
    void forwardsEachWebhookOnceToSameInstance(ReverseProxy.Kind kind) throws IOException {
        try (var first = unavailableInstance();
                var second = unavailableInstance();
                var proxy = ReverseProxy.forBufferingInstances(kind, List.of(first.port(), second.port()))) {
            if (kind == ReverseProxy.Kind.HAPROXY) {
                await().untilAsserted(() -> assertThat(proxy.logTail()).contains("Running on backup"));
            }

            for (int i = 0; i < 3; i++) {
                given(at(proxy.port()))
                        .body("alert")
                        .post("/signals/tradingview")
                        .then()
                        .statusCode(503);
            }

            assertThat(webhooks(first)).isEqualTo(3);
            assertThat(webhooks(second)).isZero();

            first.close();
            given(at(proxy.port())).body("alert").post("/signals/tradingview");
            assertThat(webhooks(second)).isEqualTo(1);
        }
    }

    /** A former leader closes idle connections, possibly just when the proxy sends the next webhook on one. */
    @ParameterizedTest
    @EnumSource(ReverseProxy.Kind.class)
    void neverReusesConnectionToInstance(ReverseProxy.Kind kind) throws IOException {
        try (var instance = HttpReceiver.start();
                var proxy = ReverseProxy.forBufferingInstances(kind, List.of(instance.port(), instance.port()))) {
            given(at(proxy.port()))
                    .body("alert")
                    .post("/signals/tradingview")
                    .then()
                    .statusCode(200);

            assertThat(instance.requests())
                    .filteredOn(request -> request.body().text().equals("alert"))
                    .singleElement()
                    .satisfies(
                            request -> assertThat(request.header("connection")).hasValue("close"));
        }
    }

    private static HttpReceiver unavailableInstance() {
        var instance = HttpReceiver.start();
        instance.respondWith(_ -> HttpReceiver.Reply.status(503));
        return instance;
    }

    private static long webhooks(HttpReceiver instance) {
        return instance.requests().stream()
                .filter(request -> request.body().text().equals("alert"))
                .count();
    }
}
