package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.chart.ApplicationChart;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The application in {@code src/test/application}, installed from its own chart as docs/kubernetes-applications.md
 * describes. Only the images, the routing mode and some timings differ from the guide's values.
 */
final class ApplicationRelease {

    static final String NAME = "orders";
    static final String SELECTOR = "incumbent.io/name=orders-incumbent";

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final TestImages IMAGES = TestImages.fromEnvironment();

    /** Without this lock, one test could uncordon a node that another is still draining. */
    private static final Object DRAIN_LOCK = new Object();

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
    private final ApplicationChart chart;
    private final String routing;

    /** Creates the chart in the given directory, without installing it. */
    ApplicationRelease(Namespace namespace, Path directory, String routing) throws IOException {
        this.namespace = namespace;
        this.routing = routing;
        chart = new ApplicationChart(directory.resolve(NAME));
        namespace.helm("create", chart.directory().toString());
        chart.followGuide();
        var checkout = Files.createSymbolicLink(
                directory.resolve("incumbent"), Path.of("").toAbsolutePath());
        namespace.helm(
                "dependency", "update", "--skip-refresh", chart.directory().toString());
        Files.delete(checkout);
    }

    /** Installs or upgrades the release with the given image tag. */
    CommandOutput deploy(String version) {
        var arguments = new ArrayList<>(List.of(
                "upgrade", "--install", "--atomic", NAME, chart.directory().toString()));
        arguments.addAll(List.of("--values", chart.guideValues().toString()));
        arguments.addAll(IMAGES.helmArguments("incumbent."));
        arguments.add("--set-string=image.repository=" + TestImages.APPLICATION + ",image.tag=" + version);
        arguments.add("--set=incumbent.incumbent.routing=" + routing);
        arguments.add("--set=incumbent.upgradeCheck.stableSeconds=5");
        // While pods start on a small machine, PostgreSQL can stall long enough to interrupt the default lease.
        arguments.add("--set=incumbent.incumbent.election.ttl=30s,incumbent.incumbent.election.call-timeout=3s");
        return namespace.tryRun("helm", arguments.toArray(String[]::new));
    }

    /** Returns the Service's URL with its cluster IP, which spares the cluster a DNS lookup for each connection. */
    String url() {
        return namespace.kubectl(
                "get", "service", NAME, "-o", "jsonpath=http://{.spec.clusterIP}:{.spec.ports[0].port}/");
    }

    /** Waits until only a leader and a standby are left, and the application's Service routes only to the leader. */
    void awaitSettled() {
        await("a leader and a standby").atMost(TIMEOUT).untilAsserted(() -> {
            var pods = namespace.pods(SELECTOR);
            assertThat(pods).hasSize(2).noneMatch(Pod::terminating);
            var path = "/api/v1/namespaces/%s/pods/%s:8080/proxy/instances"
                    .formatted(namespace.name(), pods.getFirst().name());
            var instances = new JsonArray(namespace.kubectl("get", "--raw", path))
                    .stream().map(JsonObject.class::cast).toList();
            assertThat(instances).anyMatch(instance -> instance.getBoolean("mayTakeOver"));
            assertThat(namespace.readyEndpoints(NAME))
                    .hasSize(1)
                    .isEqualTo(instances.stream()
                            .filter(instance -> instance.getBoolean("leader"))
                            .map(instance -> instance.getString("hostname"))
                            .toList());
        });
    }

    Pod pod(String name) {
        return Pod.of(new JsonObject(namespace.kubectl("get", "pod", name, "-o", "json")));
    }

    void stepDown(long term) {
        namespace.apply(STEP_DOWN_POD.formatted(term, IMAGES.nativeImage().orElse(IMAGES.jvm()), namespace.name()));
    }

    /** Evicts only this release's pods. A drain covers all namespaces, so the routing mode tells the releases apart. */
    void drain(String node) {
        synchronized (DRAIN_LOCK) {
            try {
                namespace.cluster().drain(node, SELECTOR + ",incumbent.io/routing=" + routing);
            } finally {
                namespace.kubectl("uncordon", node);
            }
        }
    }

    /** Runs the guide's commands for an emergency stop. */
    void stopGroup() throws IOException {
        ApplicationChart.guideBlock("kubectl rollout pause")
                .lines()
                .forEach(line ->
                        namespace.kubectl(line.replaceFirst("^kubectl ", "").split(" ")));
    }
}
