package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.chart.ApplicationChart;
import io.incumbent.documentation.Guide;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the code blocks of docs/guides/kubernetes-image.md, with this cluster's images and stores in place of the
 * placeholders. The cluster has no Prometheus Operator, so the test checks the metric that the guide's alert reads.
 */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "INCUMBENT_NATIVE_IMAGE", matches = ".+")
@EnabledIfEnvironmentVariable(named = "KUBE_TOOL", matches = ".+", disabledReason = "psql must reach a pod")
class KubernetesGuideTest {

    private static final String CUSTOM_RESOURCE = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: %2$ss.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              scope: Namespaced
              names: {kind: %1$s, plural: %2$ss}
              versions:
                - {name: %3$s, served: true, storage: true,
                   schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
            """;

    private final Cluster cluster = Cluster.fromEnvironment();
    private final TestImages images = TestImages.fromEnvironment();
    private final Guide guide = new Guide("kubernetes-image.md");

    @AutoClose
    private final TestStores stores = TestStores.start(cluster, images, "");

    @TempDir
    private Path directory;

    @AfterEach
    void deleteNamespace() {
        cluster.run("kubectl", "delete", "pods", "--all", "--namespace=orders", "--grace-period=1", "--wait=false");
        cluster.run("kubectl", "delete", "namespace", "orders", "--ignore-not-found", "--wait=false");
    }

    @Test
    void commandMovesToOtherPodAndMissingStandbyIsReported() throws IOException {
        prepareWorkstation();
        install();
        awaitOutput("incumbent status");
        run(guide.next("AlertmanagerConfig"));

        var leader = awaitRespondingPod("");
        run(guide.next("kubectl delete pod"));
        awaitRespondingPod(leader);
        awaitOutput("incumbent history");

        awaitStandbys(1);
        run(guide.next("--replicas=1"));
        awaitStandbys(0);
        run(guide.next("--replicas=2"));
        awaitStandbys(1);
        guide.assertFinished();
    }

    private void prepareWorkstation() throws IOException {
        Files.writeString(directory.resolve("kubeconfig"), cluster.run("kubectl", "config", "view", "--flatten"));
        Files.createDirectory(directory.resolve("incumbent"));
        for (var name : List.of("helm", "deploy")) {
            cluster.run("cp", "-R", Path.of(name).toAbsolutePath().toString(), directory + "/incumbent");
        }
        defineResource("PodMonitor", "v1");
        defineResource("PrometheusRule", "v1");
        defineResource("AlertmanagerConfig", "v1alpha1");
    }

    private void defineResource(String kind, String version) {
        var definition = CUSTOM_RESOURCE.formatted(kind, kind.toLowerCase(Locale.ROOT), version);
        cluster.tryRunWithInput(definition, "kubectl", "apply", "-f", "-").expectSuccess();
    }

    private void install() throws IOException {
        guide.next("image-native"); // The nodes already have the image.
        shell(guide.next("psql"), TestStores.PASSWORD + "\nDATABASE_PASSWORD\nDATABASE_PASSWORD\n")
                .expectSuccess();
        run(guide.next("kubectl create secret"));
        run(guide.next("helm create"));
        new ApplicationChart(directory.resolve("orders"))
                .addIncumbent(guide.next("# Chart.yaml"), guide.next("incumbent.workload"), guide.next("selector"));
        Files.writeString(
                directory.resolve("orders-values.yaml"),
                guide.next("# orders-values.yaml")
                        .replace("registry.example.com/orders, tag: v1", imageValues(WrappedProgram.TIMER_IMAGE))
                        .replace("node, server.js", "/application")
                        .replace(
                                "registry.example.com/incumbent, tag: v1",
                                imageValues(images.nativeImage().orElseThrow())));
        Files.writeString(directory.resolve("production.yaml"), guide.next("# production.yaml"));
        run(guide.next("helm upgrade --install"));
    }

    private static String imageValues(String image) {
        return image.replaceFirst(":([^:]+)$", ", tag: $1");
    }

    /** Waits until the Service responds from a pod other than the given one, and returns that pod's name. */
    private String awaitRespondingPod(String former) {
        return await("a response through the Service")
                .atMost(Guide.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> new JsonObject(get("services/orders:3000/proxy/")).getString("pod"),
                        pod -> !pod.equals(former));
    }

    private void awaitStandbys(int count) {
        await(count + " standbys").atMost(Guide.TIMEOUT).untilAsserted(() -> {
            var metrics = get("pods/" + awaitRespondingPod("") + ":9000/proxy/q/metrics");
            assertThat(metrics).containsPattern("incumbent_instances_may_take_over\\{.*} " + count + "\\.0");
        });
    }

    private String get(String path) {
        return cluster.tryRun("kubectl", "get", "--raw", "/api/v1/namespaces/orders/" + path)
                .out();
    }

    private void awaitOutput(String command) {
        var block = guide.next(command);
        guide.awaitOutput(() -> shell(block, "").combinedOutput());
    }

    private void run(String block) {
        shell(block, "").expectSuccess();
    }

    /** Without a terminal, which setsid removes, psql reads its passwords from the input. */
    private CommandOutput shell(String block, String input) {
        var commands = block.replace("db.example", stores.address("postgres"))
                .replace("redis.example", stores.address("redis"));
        var script = "cd %s; export KUBECONFIG=$PWD/kubeconfig\n%s".formatted(directory, commands);
        return cluster.tryRunWithInput(input, "setsid", "--wait", "bash", "-ec", script);
    }
}
