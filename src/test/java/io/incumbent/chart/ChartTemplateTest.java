package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static io.incumbent.chart.Manifests.hook;
import static io.incumbent.chart.Manifests.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.documentation.ConfigurationKeys;
import io.incumbent.stores.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks invariants of the rendered objects for every values file in {@code ci/*-values.yaml}. */
@NeedsServers
@Tag("helm")
class ChartTemplateTest {

    private static final Set<String> SECRET_VARIABLES = Set.of(
            "INCUMBENT_DATABASE_URL",
            "INCUMBENT_DATABASE_USERNAME",
            "INCUMBENT_DATABASE_PASSWORD",
            "INCUMBENT_REDIS_HOSTS",
            "QUARKUS_REDIS_PASSWORD",
            "INCUMBENT_SIGNALS_SECRETS",
            "SMOKE_TEST_SECRETS",
            "POSTGRES_PASSWORD",
            "PASSWORD");

    static Stream<Path> values() throws IOException {
        try (var files = Files.list(ChartValues.CHART.resolve("ci"))) {
            return files.sorted().toList().stream();
        }
    }

    @Test
    void passesStrictLint() throws Exception {
        var outcome = HelmChart.lint(ChartValues.CHART.resolve("ci/monitoring-values.yaml"));

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    @ParameterizedTest
    @MethodSource("values")
    void servicesExposeAllInstancesButNotManagementPort(Path values) throws Exception {
        var manifests = HelmChart.render(values);
        var instances = manifests.findOne("Service", "-instances").path("spec");

        assertThat(manifests.podsSelectedBy(instances)).containsExactly("Deployment demo-incumbent");
        assertThat(instances.path("publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(instances.path("clusterIP").asText()).isEqualTo("None");
        assertThat(manifests.all("Service"))
                .as("no Service exposes probes or metrics")
                .noneMatch(service -> HelmChart.toYaml(service).matches("(?s).*(9000|management).*"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void probesUseManagementPortAndAllowSlowStartup(Path values) throws Exception {
        var container = HelmChart.render(values).instance().container();
        var startup = container.path("startupProbe");

        assertThat(startup.at("/httpGet/path").asText()).isEqualTo("/q/health/live");
        assertThat(container.at("/livenessProbe/httpGet/path").asText()).isEqualTo("/q/health/live");
        assertThat(startup.path("periodSeconds").asInt()
                        * startup.path("failureThreshold").asInt())
                .as("seconds allowed for startup")
                .isGreaterThanOrEqualTo(120);
        assertThat(container.at("/livenessProbe/failureThreshold").asInt()).isGreaterThan(1);
        for (var probe : Set.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(container.path(probe).at("/httpGet/port").asText()).isEqualTo("management");
        }
    }

    @ParameterizedTest
    @MethodSource("values")
    void gracePeriodCoversSuccessorWaitAndDrain(Path values) throws Exception {
        var pod = HelmChart.render(values).instance();
        var environment = environment(pod.container());
        int successorWaitSeconds = seconds(environment.getOrDefault("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "none"));
        int drainSeconds = seconds(environment.getOrDefault("INCUMBENT_ELECTION_DRAIN_TIMEOUT", "none"))
                + seconds(environment.getOrDefault("INCUMBENT_DISPATCH_DRAIN_TIMEOUT", "none"));

        assertThat(pod.spec().path("terminationGracePeriodSeconds").asInt())
                .isGreaterThan(successorWaitSeconds + drainSeconds + 10);
    }

    private static int seconds(String duration) {
        return Integer.parseInt(duration.replace("s", ""));
    }

    @ParameterizedTest
    @MethodSource("values")
    void podsRunWithLeastPrivilege(Path values) throws Exception {
        var manifests = HelmChart.render(values);
        var tokenOwnerPattern = "Job .*-upgrade-check-.*|Pod .*-test-(one-endpoint|failover)-.*"
                + (manifests.routing().equals("readiness") ? "" : "|Deployment .*");
        for (var pod : manifests.pods()) {
            assertThat(pod.spec().at("/securityContext/runAsNonRoot").asBoolean())
                    .as(pod.owner())
                    .isTrue();
            assertThat(pod.spec().at("/securityContext/seccompProfile/type").asText())
                    .isEqualTo("RuntimeDefault");
            var security = pod.container().path("securityContext");
            assertThat(security.path("readOnlyRootFilesystem").asBoolean())
                    .as(pod.owner())
                    .isTrue();
            assertThat(security.path("allowPrivilegeEscalation").asBoolean(true))
                    .as(pod.owner())
                    .isFalse();
            assertThat(security.at("/capabilities/drop").toString()).isEqualTo("[\"ALL\"]");
            assertThat(pod.spec().path("enableServiceLinks").asBoolean(true))
                    .as(pod.owner())
                    .isFalse();
            assertThat(pod.spec().path("automountServiceAccountToken").asBoolean(true))
                    .as(pod.owner())
                    .isEqualTo(pod.owner().matches(tokenOwnerPattern));
            var resources = pod.container().path("resources");
            assertThat(resources.at("/limits/memory")).isEqualTo(resources.at("/requests/memory"));
            assertThat(resources.at("/limits").has("cpu"))
                    .as(pod.owner())
                    .isEqualTo(pod.owner().contains("-check-"));
        }
    }

    @ParameterizedTest
    @MethodSource("values")
    void helmTestPermissionsExistOnlyWhileTestsRun(Path values) throws Exception {
        var manifests = HelmChart.render(values);

        assertThat(manifests.permissions("test")).isNotEmpty().isSubsetOf("endpointslices [list]", "pods [delete]");
        assertThat(manifests.all("ClusterRole")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("values")
    void podEnvironmentUsesKnownKeysAndSecretReferences(Path values) throws Exception {
        var known = ConfigurationKeys.withDefaults().keySet().stream()
                .map(key -> key.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT))
                .collect(Collectors.toSet());
        for (var pod : HelmChart.render(values).pods()) {
            var environment = environment(pod.container());
            assertThat(environment.keySet())
                    .as(pod.owner())
                    .filteredOn(name -> name.startsWith("INCUMBENT_") && !name.equals("INCUMBENT_POD_IP"))
                    .isSubsetOf(known)
                    .doesNotContain("INCUMBENT_ELECTION_HOSTNAME");
            for (var variable : pod.container().path("env")) {
                assertThat(variable.at("/valueFrom/secretKeyRef").isObject())
                        .as(pod.owner() + " " + variable.path("name").asText())
                        .isEqualTo(
                                SECRET_VARIABLES.contains(variable.path("name").asText()));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("values")
    void chartSecretsContainAllReferencedKeys(Path values) throws Exception {
        var manifests = HelmChart.render(values);
        Map<String, JsonNode> secrets = manifests.all("Secret").stream()
                .collect(Collectors.toMap(Manifests::name, secret -> secret.path("data")));
        for (var pod : manifests.pods()) {
            environment(pod.container()).values().stream()
                    .map(value -> value.split("/", 2))
                    .filter(parts -> parts.length == 2 && secrets.containsKey(parts[0]))
                    .forEach(parts -> assertThat(secrets.getOrDefault(parts[0], MissingNode.getInstance())
                                    .has(parts[1]))
                            .as(pod.owner() + " " + parts[1])
                            .isTrue());
        }
    }

    @ParameterizedTest
    @MethodSource("values")
    void preInstallHooksDependOnlyOnOtherHooks(Path values) throws Exception {
        var manifests = HelmChart.render(values);
        var hooks = manifests.objects().stream()
                .filter(object -> hook(object).equals("pre-install,pre-upgrade"))
                .map(object -> object.path("kind").asText() + " " + name(object))
                .collect(Collectors.toSet());
        var jobs = manifests.all("Job").stream().filter(job -> hook(job).startsWith("pre-install"));
        for (var job : jobs.toList()) {
            var pod = job.at("/spec/template/spec");
            assertThat(hooks)
                    .contains(
                            "Job " + name(job),
                            "ServiceAccount " + pod.path("serviceAccountName").asText());
            assertThat(environment(pod.at("/containers/0")).values())
                    .filteredOn(value -> value.startsWith("demo-incumbent"))
                    .allMatch(value -> hooks.contains("Secret " + value.replaceFirst("/.*", "")));
            assertThat(job.at("/spec/activeDeadlineSeconds").asInt()).isPositive();
        }
    }
}
