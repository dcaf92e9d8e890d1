package io.incumbent.process.election;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an instance that is repeatedly killed and restarted with the same runtime directory. The lease and the claims
 * are configured to last ten minutes, so the test passes only if the new process takes them over without waiting for
 * them to expire.
 */
@NeedsProcesses
@Extended
class RestartTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void restartedInstanceTakesOverImmediately(@TempDir Path runtimeDirectory) throws IOException {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                        Map.of(
                                "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", runtimeDirectory.toString(),
                                "INCUMBENT_DISPATCH_CLAIM_LEASE", "10m",
                                "INCUMBENT_DISPATCH_URL", target.url().toString(),
                                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                                "INCUMBENT_DISPATCH_AUTHENTICATION", "none")))) {
            target.respondWith(_ -> new Reply.NoResponse());
            var leader = startLeader(cluster);
            Webhooks.post(given(at(leader.httpPort())).body("{}"), "/signals")
                    .then()
                    .statusCode(200);
            await("the delivery has started")
                    .atMost(TIMEOUT)
                    .until(() -> !target.pending().isEmpty());
            target.respondWith(_ -> Reply.status(200));

            for (int crashes = 0; crashes < 3; crashes++) {
                cluster.kill(leader);
                leader = startLeader(cluster);
            }

            await("delivered again")
                    .atMost(TIMEOUT)
                    .until(() -> target.requests().size() >= 2);
            int port = leader.httpPort();
            // Retry, because the client returns an empty history if the request times out.
            await("the history records the crashes")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.client().history(port, 4))
                            .extracting(entry -> entry.whyLost().orElse("leads"))
                            .containsExactly("leads", "crashed", "crashed", "crashed"));
        }
    }

    /**
     * Starts an instance and waits until it is the leader. This polls the health probe instead of {@code /leader}.
     * Clients may rely on a successful {@code /leader} response until it expires, so the next process would have to
     * wait before taking over.
     */
    private static InstanceProcess startLeader(InstanceCluster cluster) throws IOException {
        var started = cluster.start();
        await("the instance becomes the leader")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster.client().status(started.managementPort(), "/q/health/group/leader"))
                                .as(() -> started.logTail(12))
                                .isEqualTo(200));
        return started;
    }
}
