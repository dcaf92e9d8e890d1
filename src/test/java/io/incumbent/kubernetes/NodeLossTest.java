package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static io.incumbent.kubernetes.Orders.NAME;
import static io.incumbent.kubernetes.Orders.SELECTOR;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures what a lost node costs at the default timings. One release has both the chart's own Service and an
 * {@code applicationService}, each with a client. The clients and the stores run on a node that stays connected.
 */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "KUBE_TOOL", matches = ".+")
@Isolated("It partitions nodes")
class NodeLossTest {

    private static final Cluster CLUSTER = Cluster.fromEnvironment();
    private static final String SAFE_NODE = "node-1";
    private static final String LEADER_SERVICE = "orders-leader";

    private static final String VALUES = """
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [%s]}]]
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: orders}}}
            incumbent:
              ports: {proxyName: ""}
              applicationService: {name: %s, ports: [{name: http, port: 3000, targetPort: 3000}]}
            """.formatted(SAFE_NODE, LEADER_SERVICE);

    static IntStream rounds() {
        return IntStream.rangeClosed(1, Cluster.ROUNDS);
    }

    /** Each round starts afresh, because keep-alive connections stay on a former leader. */
    @ParameterizedTest
    @MethodSource("rounds")
    void bothServicesRecoverFromLostNode(int round, @TempDir Path directory) throws IOException {
        var values = Files.writeString(directory.resolve("nodes.yaml"), VALUES);
        try (var stores = TestStores.start(CLUSTER, TestImages.fromEnvironment(), SAFE_NODE)) {
            Orders.withNamespace("node-loss-" + round, stores, namespace -> {
                var orders = new Orders(namespace, directory);
                orders.followGuide("session.yaml");
                orders.deploy(TestImages.APPLICATION + ":1", "--atomic", "--values=" + values)
                        .expectSuccess();
                namespace.kubectl("patch", "service", NAME, "--patch=spec: {ports: [{port: 3000, targetPort: 8081}]}");
                try (var own = new ApplicationClient(namespace, NAME, SAFE_NODE, directory);
                        var leaderOnly = new ApplicationClient(namespace, LEADER_SERVICE, SAFE_NODE, directory)) {
                    var release = new Observed(namespace, orders, own, leaderOnly);

                    assertThat(release.loseNode(false).failures()).isEmpty();
                    assertThat(release.loseNode(true).responders()).hasSize(2);
                }
            });
        }
    }

    private record Observed(Namespace namespace, Orders orders, ApplicationClient own, ApplicationClient leaderOnly) {

        /** Disconnects a node until both Services have recovered, and returns the traffic of applicationService. */
        Traffic loseNode(boolean ofLeader) throws IOException {
            orders.awaitSettled();
            awaitRecovery("both nodes connected");
            var leader = leaderOnly.awaitResponder(_ -> true).pod();
            var lost = namespace.pods(SELECTOR).stream()
                    .filter(pod -> pod.name().equals(leader) == ofLeader)
                    .findFirst()
                    .orElseThrow();
            CLUSTER.disconnect(lost.node());
            try {
                await("Kubernetes has noticed the lost node")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> !namespace.readyEndpoints(NAME).contains(lost.name()));
                return awaitRecovery(ofLeader ? "leader's node lost" : "standby's node lost");
            } finally {
                CLUSTER.reconnect(lost.node());
                namespace.kubectl("wait", "--for=condition=Ready", "node/" + lost.node(), "--timeout=2m");
            }
        }

        private Traffic awaitRecovery(String event) throws IOException {
            own.awaitRecovery();
            own.takeTraffic(event + ", own Service");
            leaderOnly.awaitRecovery();
            return leaderOnly.takeTraffic(event + ", applicationService");
        }
    }
}
