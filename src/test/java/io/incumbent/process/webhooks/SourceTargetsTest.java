package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.HttpReceiver.Request;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Verifies that each source has its own target, and that an unresponsive target does not delay the others even after
 * exhausting its memory budget.
 */
@Timeout(300)
@NeedsProcesses
@Extended
class SourceTargetsTest {

    /**
     * The payload of each signal. With a 128 MB heap, claimed signals may use 8 MB. At this size, the hung target
     * reaches that memory limit before its concurrency limit.
     */
    private static final String LARGE_TEXT = "x".repeat(250_000);

    private static final int BLOCKED_SIGNALS = 60;

    @Test
    void hungTargetDoesNotDelayOtherTargets() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var hungTarget = HttpReceiver.start();
                var healthyTarget = HttpReceiver.start();
                var defaultTarget = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                        Map.of(
                                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                                "INCUMBENT_DISPATCH_URL", defaultTarget.url().toString(),
                                "INCUMBENT_SOURCES_HANGS_URL", hungTarget.url().toString(),
                                "INCUMBENT_DELIVERY_TIMEOUT", "5m",
                                "INCUMBENT_SOURCES_WORKS_URL",
                                        healthyTarget.url().toString())))) {
            hungTarget.respondWith(_ -> new Reply.NoResponse());
            cluster.start();
            int port = cluster.awaitLeader().httpPort();
            for (int i = 0; i < BLOCKED_SIGNALS; i++) {
                send(port, "/signals/hangs", i + LARGE_TEXT);
            }
            Awaitility.await("deliveries to the hung target pile up")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> hungTarget.maxPending() > 7);

            send(port, "/signals/works", LARGE_TEXT);
            send(port, "/signals", LARGE_TEXT);

            Awaitility.await("the other targets receive their signals")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> healthyTarget.requests().size() == 1
                            && defaultTarget.requests().size() == 1);
            assertThat(healthyTarget.requests())
                    .extracting(SourceTargetsTest::source)
                    .containsExactly(Optional.of("works"));
            assertThat(defaultTarget.requests())
                    .extracting(SourceTargetsTest::source)
                    .containsExactly(Optional.of("default"));
        }
    }

    private static void send(int port, String path, String text) {
        Webhooks.post(given(at(port)).body("{\"text\": \"" + text + "\"}"), path)
                .then()
                .statusCode(200);
    }

    private static Optional<String> source(Request request) {
        return request.header("incumbent-source");
    }
}
