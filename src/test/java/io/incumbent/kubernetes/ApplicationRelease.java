package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static io.incumbent.kubernetes.Orders.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.chart.ApplicationChart;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The application in {@code src/test/application}, installed from its own chart as
 * docs/reference/kubernetes-applications.md describes. Only the images, the routing mode and some timings differ from
 * the guide's values.
 */
final class ApplicationRelease {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final TestImages IMAGES = TestImages.fromEnvironment();

    /** The guide sets no operator token, so the command goes through PostgreSQL. */
    private static final String STEP_DOWN_POD = """
            apiVersion: v1
            kind: Pod
            metadata: {name: step-down-%1$d}
            spec:
              restartPolicy: Never
              enableServiceLinks: false
              containers:
              - name: incumbent
                image: %2$s
                args: [step-down, --term=%1$d, --group=%3$s.orders]
                resources: {requests: {cpu: 100m}}
                env:
                - {name: INCUMBENT_DATABASE_URL, valueFrom: {secretKeyRef: {name: stores, key: database-url}}}
                - {name: INCUMBENT_DATABASE_USERNAME, valueFrom: {secretKeyRef: {name: stores, key: database-username}}}
                - {name: INCUMBENT_DATABASE_PASSWORD, valueFrom: {secretKeyRef: {name: stores, key: database-password}}}
            """;

    private final Namespace namespace;
    private final Orders orders;
    private final String routing;

    /** Creates the chart in the given directory, without installing it. */
    ApplicationRelease(Namespace namespace, Path directory, String routing) throws IOException {
        this.namespace = namespace;
        this.routing = routing;
        orders = new Orders(namespace, directory);
        orders.followGuide();
    }

    /** Installs or upgrades the release with the given image tag. */
    CommandOutput deploy(String version) {
        return orders.deploy(
                TestImages.APPLICATION + ":" + version,
                "--atomic",
                "--set=incumbent.incumbent.routing=" + routing,
                "--set=incumbent.upgradeCheck.stableSeconds=5",
                // While pods start on a small machine, PostgreSQL can stall long enough to interrupt the default lease.
                "--set=incumbent.incumbent.election.ttl=30s,incumbent.incumbent.election.call-timeout=3s");
    }

    /** Waits until only a leader and a standby are left, and the application's Service routes only to the leader. */
    void awaitSettled() {
        await("a route to the leader").atMost(TIMEOUT).untilAsserted(() -> {
            var leader = orders.assertLeaderAndStandby();
            assertThat(namespace.readyEndpoints(NAME)).containsExactly(leader);
        });
    }

    void stepDown(long term) {
        namespace.apply(STEP_DOWN_POD.formatted(term, IMAGES.nativeImage().orElse(IMAGES.jvm()), namespace.name()));
    }

    /** Runs the guide's commands for an emergency stop. */
    void stopGroup() throws IOException {
        ApplicationChart.guideBlock("kubectl rollout pause")
                .lines()
                .forEach(line ->
                        namespace.kubectl(line.replaceFirst("^kubectl ", "").split(" ")));
    }
}
