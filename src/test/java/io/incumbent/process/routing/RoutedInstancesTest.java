package io.incumbent.process.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.routing.TestApiServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that instances update the Kubernetes endpoints, with each instance configured as a separate pod. */
@NeedsProcesses
@Timeout(600)
@Extended
class RoutedInstancesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void routingFollowsLeaderThroughFreezeAndShutdown() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var kubernetes = TestApiServer.start(directory);
                var cluster = InstanceCluster.of(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis))) {
            var first = cluster.start(InstanceCluster.withOverrides(
                    InstanceCluster.FAST_TIMINGS, kubernetes.environment("a", "198.18.1.1", "web")));
            awaitRouted(kubernetes, "a");

            first.pause();
            var second = cluster.start(kubernetes.environment("b", "198.18.1.2", "web"));
            try {
                awaitRouted(kubernetes, "b");
            } finally {
                first.resume();
            }
            // Wait until the former leader has seen the new leader, so that it has no Kubernetes writes still pending.
            await().atMost(TIMEOUT)
                    .until(() -> cluster.view(first)
                            .filter(view -> !view.isLeader() && view.leader().isPresent())
                            .isPresent());
            assertThat(kubernetes.endpoints("web")).containsExactly("b");

            second.stop();
            second.awaitExit();
            assertThat(kubernetes.endpoints("web")).doesNotContain("b");
            awaitRouted(kubernetes, "a");

            first.stop();
            first.awaitExit();
            assertThat(kubernetes.endpoints("web")).isEmpty();
            assertThat(kubernetes.requests()).contains("POST events");
        }
    }

    private static void awaitRouted(TestApiServer kubernetes, String pod) {
        await().atMost(TIMEOUT).until(() -> kubernetes.endpoints("web").equals(List.of(pod)));
    }
}
