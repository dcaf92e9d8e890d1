package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that the API server accepts the chart with each bundled values file, and that the evaluation setup works.
 */
@NeedsCluster
class ChartLifecycleTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Cluster CLUSTER = Cluster.fromEnvironment();
    private static final TestImages IMAGES = TestImages.fromEnvironment();
    private static final Path VALUES = Path.of("helm/incumbent/ci");
    private static final String WEBHOOK_SECRET = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=";

    /** A template for a placeholder CRD. Some values files use custom resources that the test cluster does not have. */
    private static final String CRD_TEMPLATE = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata:
              name: %2$s.%1$s
              annotations: {api-approved.kubernetes.io: "unapproved, for tests only"}
            spec:
              group: %1$s
              scope: Namespaced
              names: {plural: %2$s, singular: %3$s, kind: %4$s, listKind: %4$sList}
              versions:
              - name: v1
                served: true
                storage: true
                schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    private final Namespace namespace = Namespace.create(CLUSTER, "chart");

    @AfterEach
    void deleteNamespace() {
        namespace.close();
    }

    /** Applies all objects in a single call, with strict field validation. */
    @Test
    void apiServerAcceptsEveryValuesFileWithoutWarnings() throws IOException {
        ensureCrd("monitoring.coreos.com", "podmonitors", "PodMonitor");
        ensureCrd("monitoring.coreos.com", "prometheusrules", "PrometheusRule");
        ensureCrd("gateway.networking.k8s.io", "httproutes", "HTTPRoute");
        var version = new JsonObject(CLUSTER.run("kubectl", "version", "-o", "json"))
                .getJsonObject("serverVersion")
                .getString("gitVersion");
        var rendered = new ArrayList<String>();
        for (var file : valuesFiles()) {
            var name = "incumbent-" + file.getFileName().toString().replace("-values.yaml", "");
            rendered.add(new Release(namespace, name, List.of("-f", file.toString()))
                    .tryRun("template", "--kube-version", version)
                    .expectSuccess());
        }
        var objects = String.join("\n---\n", rendered);

        // The API server rejects a pod whose ServiceAccount does not exist.
        namespace.apply(Stream.of(objects.split("(?m)^---$"))
                .filter(document -> document.contains("kind: ServiceAccount\nmetadata"))
                .collect(Collectors.joining("\n---\n")));
        var output = CLUSTER.tryRunWithInput(
                objects,
                "kubectl",
                "-n",
                namespace.name(),
                "apply",
                "--dry-run=server",
                "--validate=strict",
                "-f",
                "-");

        assertThat(output.succeeded()).as(output.combinedOutput()).isTrue();
        assertThat(output.err()).isEmpty();
    }

    private static List<Path> valuesFiles() throws IOException {
        try (var files = Files.list(VALUES)) {
            return files.sorted().toList();
        }
    }

    private static void ensureCrd(String group, String plural, String kind) {
        if (!CLUSTER.tryRun("kubectl", "get", "crd", plural + "." + group).succeeded()) {
            var manifest = CRD_TEMPLATE.formatted(group, plural, kind.toLowerCase(Locale.ROOT), kind);
            CLUSTER.tryRunWithInput(manifest, "kubectl", "apply", "-f", "-").expectSuccess();
            CLUSTER.run(
                    "kubectl", "wait", "--for=condition=Established", "crd/" + plural + "." + group, "--timeout=60s");
        }
    }

    /** Returns the Helm values that select each image under test: the JVM image and, if available, the native image. */
    static Stream<List<String>> images() {
        return Stream.of(IMAGES.helmArguments(), IMAGES.jvmHelmArguments()).distinct();
    }

    @ParameterizedTest
    @MethodSource("images")
    void installsTestsAndUninstallsWithBundledStores(List<String> image) {
        var values = new ArrayList<>(image);
        values.addAll(
                List.of("-f", VALUES.resolve("bundled-volumes-values.yaml").toString()));
        values.addAll(List.of("--set", "bundled.postgresql.image=" + IMAGES.postgres()));
        values.addAll(List.of("--set", "bundled.redis.image=" + IMAGES.redis()));
        values.addAll(List.of("--set", "incumbent.signals.authentication=standard-webhooks"));
        values.addAll(List.of("--set", "credentials.signalsSecrets=" + WEBHOOK_SECRET));
        values.addAll(List.of("--set", "tests.signals=true,tests.failover=true"));
        // On uninstall, the leader would wait for a successor that never appears.
        values.addAll(List.of("--set", "incumbent.shutdown.await-successor=5s"));
        var release = new Release(namespace, "incumbent", values).install();
        release.awaitLeader();

        assertThat(namespace.helm("test", release.name(), "--timeout", "5m"))
                .contains("Succeeded")
                .doesNotContain("Failed");

        // The replacement pod must start on the existing volume.
        namespace.kubectl("delete", "pod", "incumbent-postgresql-0");
        namespace.kubectl("rollout", "status", "statefulset/incumbent-postgresql", "--timeout=2m");
        release.uninstall();

        await("nothing is left")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(namespace.objectsNamed(release.name())).isEmpty());
    }
}
