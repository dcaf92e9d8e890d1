package io.incumbent.check;

import static io.incumbent.check.Result.Status.FAILED;
import static io.incumbent.check.Result.Status.OK;
import static io.incumbent.check.ResultAssertions.assertResult;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.probe.HealthUrlProbe;
import io.incumbent.process.HttpReceiver;
import io.incumbent.stores.Ports;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig;
import io.incumbent.webhook.dispatch.delivery.TargetProbe;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EndpointChecksTest {

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void closeVertx() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void connectsToTargetWithoutSendingRequest() {
        try (var target = HttpReceiver.start()) {
            assertResult(checkTarget(target.url().toString(), Map.of()), "target", OK, "Connected");
            assertThat(target.requests()).isEmpty();
        }
    }

    @Test
    void explainsUnreachableTargetAndProxy() {
        var closed = "http://127.0.0.1:" + Ports.free();

        assertResult(checkTarget(closed, Map.of()), "target", FAILED, "refused", "incumbent.dispatch.url");
        assertResult(
                checkTarget("https://orders.test", Map.of("HTTPS_PROXY", closed)),
                "target",
                FAILED,
                "HTTPS_PROXY",
                "proxy");
    }

    @Test
    void explainsUnhealthyApplication() {
        var probe = new HealthUrlProbe(vertx, URI.create("http://127.0.0.1:" + Ports.free()), Duration.ofSeconds(5));

        assertResult(
                CheckRunner.run(List.of(EndpointChecks.application(probe))),
                "application",
                FAILED,
                "no response",
                "health-url");
    }

    @Test
    void findsUnreachableKeySet() {
        var config =
                TestConfig.of(AccessConfig.class, Map.of("incumbent.access.keys", "http://127.0.0.1:" + Ports.free()));

        var results = CheckRunner.run(EndpointChecks.access(config));

        assertResult(results, "access.keys", FAILED, "cannot load", "jwks_uri");
    }

    private List<Result> checkTarget(String url, Map<String, String> environment) {
        var config = TestConfig.of(DeliveryConfig.class, Map.of("incumbent.delivery.connect-timeout", "9s"));
        var probe = new TargetProbe(URI.create(url), config, environment, vertx, System::nanoTime);
        return CheckRunner.run(List.of(EndpointChecks.target("target", "incumbent.dispatch.url", probe)));
    }
}
