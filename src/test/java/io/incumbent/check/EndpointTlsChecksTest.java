package io.incumbent.check;

import static io.incumbent.check.Result.Status.FAILED;
import static io.incumbent.check.Result.Status.OK;
import static io.incumbent.check.ResultAssertions.assertResult;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.platform.tls.TestCa;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig;
import io.incumbent.webhook.dispatch.delivery.TargetProbe;
import io.incumbent.webhook.dispatch.delivery.http.TargetClient;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsOpenssl
class EndpointTlsChecksTest {

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void closeVertx() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void namesSettingForPrivateCa(@TempDir Path directory) throws Exception {
        var ca = TestCa.create(directory, "ca");
        var identity = ca.issue("server", TestCa.EC_KEY, "IP:127.0.0.1");
        var certificate = new PemKeyCertOptions()
                .setCertPath(identity.certificate().toString())
                .setKeyPath(identity.key().toString());
        var server = vertx.createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(certificate))
                .requestHandler(request -> request.response().end("{\"keys\": []}"))
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        var url = "https://127.0.0.1:" + server.actualPort();

        var untrusted = check(url, Map.of());
        assertResult(untrusted, "target", FAILED, "TLS", "incumbent.delivery.ca");
        assertResult(untrusted, "access.keys", FAILED, "cannot load", "incumbent.access.ca");

        var file = ca.certificate().toString();
        var trusted = check(url, Map.of("incumbent.delivery.ca", file, "incumbent.access.ca", file));
        assertResult(trusted, "target", OK, "verified its certificate");
        assertResult(trusted, "access.keys", FAILED, "no usable keys", "jwks_uri");
    }

    @Test
    void warnsIfCaDoesNotApplyToTarget(@TempDir Path directory) throws Exception {
        var ca = TestCa.create(directory, "ca").certificate().toString();
        var delivery = TestConfig.of(DeliveryConfig.class, Map.of("incumbent.delivery.ca", ca));

        try (var log = new LogCapture(TargetClient.class)) {
            var _ = new TargetProbe(URI.create("http://127.0.0.1:1"), delivery, Map.of(), vertx, System::nanoTime);

            assertThat(log.lines()).singleElement().asString().contains("http://127.0.0.1:1", "incumbent.delivery.ca");
        }
    }

    private List<Result> check(String url, Map<String, String> caSettings) {
        var settings = TestConfig.merged(
                caSettings, Map.of("incumbent.access.keys", url, "incumbent.delivery.connect-timeout", "9s"));
        var delivery = TestConfig.of(DeliveryConfig.class, settings);
        var checks = new ArrayList<>(EndpointChecks.access(TestConfig.of(AccessConfig.class, settings)));
        var probe = new TargetProbe(URI.create(url), delivery, Map.of(), vertx, System::nanoTime);
        checks.add(EndpointChecks.target("target", "incumbent.dispatch.url", probe));
        return CheckRunner.run(checks);
    }
}
