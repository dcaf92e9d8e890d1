package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static io.incumbent.chart.Manifests.toStringMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.documentation.Document;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the effect of individual chart values. */
@NeedsServers
@Tag("helm")
class ChartOptionsTest {

    private static final String CHECKSUM_POINTER = "/spec/template/metadata/annotations/checksum~1values";

    private static final YAMLMapper YAML = new YAMLMapper();

    private static final Path NATIVE_VALUES = Path.of("helm/incumbent/ci/native-values.yaml");
    private static final Path TLS_VALUES = Path.of("helm/incumbent/ci/tls-values.yaml");
    private static final Path SIDECAR_VALUES = Path.of("helm/incumbent/ci/sidecar-values.yaml");

    private static Manifests render(String... values) throws Exception {
        return HelmChart.render(arguments(values));
    }

    private static List<String> arguments(String... values) {
        var arguments = new ArrayList<>(List.of("--set", "stores.existingSecret=stores"));
        Stream.of(values).forEach(value -> arguments.addAll(List.of("--set", value)));
        return arguments;
    }

    private static Map<String, String> renderEnvironment(String... values) throws Exception {
        return environment(render(values).instance().container());
    }

    @Test
    void derivesElectionGroupFromRelease() throws Exception {
        assertThat(renderEnvironment()).containsEntry("INCUMBENT_ELECTION_GROUP", "web.demo");
    }

    @Test
    void releasesInOneGroupCanHaveDifferentPriorities() throws Exception {
        assertThat(renderEnvironment(
                        "incumbent.election.group=trading",
                        "incumbent.election.failback-delay=5m",
                        "incumbent.instance.priority=-10"))
                .containsEntry("INCUMBENT_ELECTION_GROUP", "trading")
                .containsEntry("INCUMBENT_ELECTION_FAILBACK_DELAY", "5m")
                .containsEntry("INCUMBENT_INSTANCE_PRIORITY", "-10");
        // An earlier image rejects variables that it does not know.
        assertThat(renderEnvironment())
                .doesNotContainKeys("INCUMBENT_ELECTION_FAILBACK_DELAY", "INCUMBENT_INSTANCE_PRIORITY");
    }

    @Test
    void standbyPolicyDefaultsToRetry() throws Exception {
        assertThat(renderEnvironment()).containsEntry("INCUMBENT_SIGNALS_STANDBY_POLICY", "retry");
    }

    @Test
    void passesSettingsThroughUnchanged() throws Exception {
        assertThat(renderEnvironment(
                        "incumbent.election.group=orders",
                        "incumbent.election.ttl=12s",
                        "incumbent.instance.name=orders",
                        "incumbent.signals.max-body=10485760",
                        "incumbent.delivery.backoff-multiplier=2.5",
                        "incumbent.dispatch.url="))
                .containsEntry("INCUMBENT_ELECTION_GROUP", "orders")
                .containsEntry("INCUMBENT_ELECTION_TTL", "12s")
                .containsEntry("INCUMBENT_INSTANCE_NAME", "orders")
                .containsEntry("INCUMBENT_SIGNALS_MAX_BODY", "10485760")
                .containsEntry("INCUMBENT_DELIVERY_BACKOFF_MULTIPLIER", "2.5")
                .doesNotContainKey("INCUMBENT_DISPATCH_URL");
    }

    @Test
    void preservesScheduleNames() throws Exception {
        assertThat(renderEnvironment(
                        "incumbent.schedules.my-report.cron=0 6 * * MON-FRI",
                        "incumbent.schedules.my-report.body=\\{\"kind\": 1\\}"))
                .containsEntry("incumbent.schedules.my-report.cron", "0 6 * * MON-FRI")
                .containsEntry("incumbent.schedules.my-report.body", "{\"kind\": 1}");
    }

    @Test
    void referencesOnlySecretsThatAreUsed() throws Exception {
        assertThat(renderEnvironment("credentials.existingSecret=senders"))
                .doesNotContainKeys(
                        "INCUMBENT_SIGNALS_SECRETS",
                        "INCUMBENT_SIGNALS_BEARER_TOKENS",
                        "INCUMBENT_DISPATCH_BEARER_TOKENS",
                        "INCUMBENT_DELIVERY_SECRETS");
        assertThat(renderEnvironment(
                        "credentials.existingSecret=senders",
                        "incumbent.signals.authentication=bearer",
                        "incumbent.dispatch.authentication=bearer",
                        "credentials.secretKeys.deliverySecrets=signing"))
                .containsEntry("INCUMBENT_SIGNALS_BEARER_TOKENS", "senders/signals-bearer-tokens")
                .containsEntry("INCUMBENT_DISPATCH_BEARER_TOKENS", "senders/dispatch-bearer-tokens")
                .containsEntry("INCUMBENT_DELIVERY_SECRETS", "senders/signing");
    }

    @Test
    void inlineRedisHostsOverrideExistingSecret() throws Exception {
        assertThat(renderEnvironment("stores.redisHosts=redis://cache:6379"))
                .containsEntry("INCUMBENT_REDIS_HOSTS", "demo-incumbent-values/redisHosts")
                .containsEntry("INCUMBENT_DATABASE_URL", "stores/database-url");
    }

    @Test
    void derivesMemoryLimitFromHeapSize() throws Exception {
        var defaults = render().instance().container();
        var largerHeap =
                render("memory.heapMi=512", "jvmOptions=-Xlog:gc").instance().container();

        assertThat(environment(defaults)).containsEntry("JAVA_TOOL_OPTIONS", "-Xmx128m -XX:TieredStopAtLevel=1");
        assertThat(defaults.at("/resources/limits/memory").asText()).isEqualTo("384Mi");
        assertThat(environment(largerHeap)).containsEntry("JAVA_TOOL_OPTIONS", "-Xmx512m -Xlog:gc");
        assertThat(largerHeap.at("/resources/limits/memory").asText()).isEqualTo("768Mi");
    }

    @Test
    void passesHeapSizeToNativeBinaryAsArgument() throws Exception {
        var manifests = HelmChart.render(NATIVE_VALUES);
        var container = manifests.instance().container();

        assertThat(container.path("args").toString()).isEqualTo("[\"-Xmx64m\"]");
        assertThat(container.at("/resources/limits/memory").asText()).isEqualTo("128Mi");
        assertThat(container.path("image").asText()).startsWith("registry.example.com/team/incumbent@sha256:0123");
        assertThat(environment(container)).doesNotContainKey("JAVA_TOOL_OPTIONS");
        var largerHeap =
                render("image.runtime=native", "memory.heapMi=128").instance().container();
        assertThat(largerHeap.path("args").toString()).isEqualTo("[\"-Xmx128m\"]");
        assertThat(largerHeap.at("/resources/limits/memory").asText()).isEqualTo("192Mi");
    }

    @Test
    void runAsUserIsNumericOrAssignedByCluster() throws Exception {
        var clusterAssignedUserSpec = HelmChart.render(NATIVE_VALUES).instance().spec();

        assertThat(render().instance().spec().at("/securityContext/runAsUser").isInt())
                .isTrue();
        assertThat(clusterAssignedUserSpec.path("securityContext").has("runAsUser"))
                .isFalse();
    }

    @Test
    void restartsPodsOnlyWhenChartSecretChanges() throws Exception {
        var before = render("credentials.deliverySecrets=whsec_a").deployment().at(CHECKSUM_POINTER);

        assertThat(render("credentials.deliverySecrets=whsec_a", "service.port=81")
                        .deployment()
                        .at(CHECKSUM_POINTER))
                .isEqualTo(before);
        assertThat(render("credentials.deliverySecrets=whsec_b").deployment().at(CHECKSUM_POINTER))
                .isNotEqualTo(before);
    }

    @Test
    void configuresTopologySpreadAndShortTolerations() throws Exception {
        var spec = render().instance().spec();

        assertThat(spec.path("topologySpreadConstraints").findValuesAsText("topologyKey"))
                .containsExactly("kubernetes.io/hostname");
        assertThat(spec.path("topologySpreadConstraints").valueStream())
                .allMatch(spread -> spread.at("/matchLabelKeys/0").asText().equals("pod-template-hash"));
        assertThat(spec.path("tolerations")
                        .valueStream()
                        .map(toleration -> toleration.path("key").asText() + " "
                                + toleration.path("tolerationSeconds").asInt()))
                .containsExactly("node.kubernetes.io/unreachable 30", "node.kubernetes.io/not-ready 30");
    }

    @Test
    void appliesCommonPodSettingsToEveryPod() throws Exception {
        var customized = HelmChart.render(SIDECAR_VALUES);
        var bundled = HelmChart.render(List.of(
                "--set", "bundled.enabled=true,image.pullSecrets={registry},nodeSelector.pool=services",
                "--set", "podLabels.team=payments,podAnnotations.sidecar\\.istio\\.io/nativeSidecar=x",
                "--set", "affinity.nodeAffinity.a=b,affinity.podAntiAffinity.a=b,tolerations[0].key=dedicated"));

        assertThat(customized.pods()).hasSize(7);
        assertThat(bundled.pods()).hasSize(5);
        for (var pod : Stream.of(customized, bundled)
                .flatMap(manifests -> manifests.pods().stream())
                .toList()) {
            assertThat(pod.labels()).as(pod.owner()).containsEntry("team", "payments");
            assertThat(pod.annotations().containsKey("sidecar.istio.io/nativeSidecar"))
                    .as("a sidecar would prevent a Job from completing: " + pod.owner())
                    .isEqualTo(!pod.spec().path("restartPolicy").asText().equals("Never"));
            assertThat(pod.spec().at("/imagePullSecrets/0/name").asText())
                    .as(pod.owner())
                    .isEqualTo("registry");
            assertThat(pod.spec().at("/nodeSelector/pool").asText())
                    .as(pod.owner())
                    .isEqualTo("services");
            assertThat(pod.spec().path("tolerations").findValuesAsText("key"))
                    .as(pod.owner())
                    .contains("dedicated");
            assertThat(pod.spec().path("affinity").has("nodeAffinity"))
                    .as(pod.owner())
                    .isTrue();
            assertThat(pod.spec().path("affinity").has("podAntiAffinity"))
                    .as("anti-affinity is for instances only, as it could block a Job: " + pod.owner())
                    .isEqualTo(pod.component().equals("instance"));
        }
    }

    /** Jobs and test pods would never complete if the service mesh injected its proxy as a regular container. */
    @Test
    void shortLivedPodsCanOptOutOfServiceMesh() throws Exception {
        assertThat(HelmChart.render(SIDECAR_VALUES).pods())
                .allSatisfy(pod -> assertThat(pod.labels())
                        .as(pod.owner())
                        .containsEntry(
                                "sidecar.istio.io/inject", pod.component().equals("instance") ? "true" : "false"));
    }

    /**
     * If the proxy were a regular container, it would stop before the leader had stepped down, and the migration Job
     * would never complete.
     */
    @Test
    void runsDatabaseProxyAsNativeSidecar() throws Exception {
        for (var pod : HelmChart.render(SIDECAR_VALUES).pods()) {
            var sidecar = pod.spec().path("initContainers").path(0);
            if (List.of("test", "image-check").contains(pod.component())) {
                assertThat(sidecar.has("restartPolicy")).as(pod.owner()).isFalse();
                continue;
            }
            assertThat(pod.spec().path("containers")).as(pod.owner()).hasSize(1);
            assertThat(sidecar.path("name").asText()).as(pod.owner()).isEqualTo("database-proxy");
            assertThat(sidecar.path("restartPolicy").asText()).isEqualTo("Always");
            assertThat(pod.spec().path("initContainers").path(1).path("name").asText())
                    .as("the application of %s", pod.owner())
                    .isEqualTo(pod.component().equals("instance") ? "orders" : "");
            assertThat(pod.container().path("volumeMounts").findValuesAsText("mountPath"))
                    .contains("/etc/proxy");
            assertThat(pod.spec().path("volumes").findValuesAsText("secretName"))
                    .contains("proxy");
        }
    }

    @Test
    void disruptiveHelmTestsAreOptIn() throws Exception {
        var signedAuthentication = "incumbent.signals.authentication=standard-webhooks";
        var sendersSecret = "credentials.existingSecret=senders";

        assertThat(helmTestNames(signedAuthentication, sendersSecret)).containsExactly("one-endpoint");
        assertThat(render(signedAuthentication, sendersSecret).permissions("test"))
                .containsExactly("endpointslices [list]");
        assertThat(helmTestNames(signedAuthentication, sendersSecret, "tests.signals=true"))
                .containsExactly("one-endpoint", "signed-signal", "unsigned-signal");
        assertThat(helmTestNames("tests.failover=true")).containsExactly("one-endpoint", "failover");
        assertThat(helmTestNames("tests.failover=true", "replicas=1"))
                .as("there is no standby to fail over to")
                .containsExactly("one-endpoint");
        assertThat(helmTestNames("tests.enabled=false")).isEmpty();
    }

    private static List<String> helmTestNames(String... values) throws Exception {
        return render(values).pods().stream()
                .filter(pod -> pod.component().equals("test"))
                .map(pod -> pod.container().path("args").path(1).asText())
                .toList();
    }

    @Test
    void mountsStoreCertificatesForEveryPool() throws Exception {
        var manifests = HelmChart.render(TLS_VALUES);

        var migrate = manifests.pods().stream()
                .filter(candidate -> candidate.component().equals("migrate"))
                .findAny()
                .orElseThrow();
        for (var pod : List.of(manifests.instance(), migrate)) {
            assertThat(environment(pod.container()).keySet())
                    .filteredOn(name -> name.endsWith("_SSLROOTCERT"))
                    .hasSize(4);
            assertThat(pod.container().path("volumeMounts").findValuesAsText("mountPath"))
                    .contains("/etc/incumbent/tls/database");
            assertThat(pod.spec().path("volumes").findValuesAsText("secretName"))
                    .contains("postgresql-ca");
        }
        assertThat(environment(manifests.instance().container()))
                .containsEntry("INCUMBENT_REDIS_CA", "/etc/incumbent/tls/redis/ca.crt");
        assertThat(manifests.instance().spec().path("volumes").findValuesAsText("secretName"))
                .contains("redis-ca");
        // The Job has no rediss:// address, without which Incumbent rejects a CA.
        assertThat(environment(migrate.container())).doesNotContainKey("INCUMBENT_REDIS_CA");
        assertThat(migrate.spec().path("volumes").findValuesAsText("secretName"))
                .doesNotContain("target");
    }

    @ParameterizedTest
    @CsvSource({
        "drain-delay, INCUMBENT_SHUTDOWN_DRAIN_DELAY, 3s, 102",
        "step-down-delay, INCUMBENT_SHUTDOWN_STEP_DOWN_DELAY, 0s, 98"
    })
    void shutdownDelayExtendsGracePeriod(String name, String variable, String defaultValue, int gracePeriod)
            throws Exception {
        var values = "stores.existingSecret=stores,incumbent.shutdown." + name + "=10s";
        var pod = HelmChart.render(List.of("--set", values)).instance();

        assertThat(renderEnvironment()).containsEntry(variable, defaultValue);
        assertThat(environment(pod.container())).containsEntry(variable, "10s");
        assertThat(pod.spec().path("terminationGracePeriodSeconds").asInt()).isEqualTo(gracePeriod);
    }

    @Test
    void mountsClientCertificatesForInstancesAndMigration() throws Exception {
        var manifests = HelmChart.render(Path.of("helm/incumbent/ci/mtls-values.yaml"));
        var migrate = manifests.pods().stream()
                .filter(candidate -> candidate.component().equals("migrate"))
                .findAny()
                .orElseThrow();

        for (var pod : List.of(manifests.instance(), migrate)) {
            assertThat(environment(pod.container()).keySet())
                    .filteredOn(name -> name.endsWith("_SSLCERT") || name.endsWith("_SSLKEY"))
                    .hasSize(8);
        }
        assertThat(environment(manifests.instance().container()))
                .containsKeys("INCUMBENT_REDIS_CA", "INCUMBENT_REDIS_CERTIFICATE", "INCUMBENT_REDIS_KEY");
        assertThat(manifests.instance().container().toString()).contains("/etc/incumbent/tls/database/tls.key");
        assertThat(migrate.container().toString()).contains("/etc/incumbent/tls/migrate/tls.key");
        assertThat(migrate.spec().path("volumes").findValuesAsText("secretName"))
                .contains("postgresql-owner");
        assertThat(migrate.spec().path("volumes").findValuesAsText("path")).containsOnlyOnce("tls.key");
    }

    @Test
    void loadsSecretOfSourceWithHyphenInItsName() throws Exception {
        var variable = """
                {"name": "incumbent.sources.my-shop.secret",
                 "valueFrom": {"secretKeyRef": {"name": "shop", "key": "secret"}}}""";

        var pod = HelmChart.render(
                        List.of("--set", "bundled.enabled=true", "--set-json", "extraEnv=[" + variable + "]"))
                .instance();

        assertThat(environment(pod.container())).containsEntry("incumbent.sources.my-shop.secret", "shop/secret");
    }

    @Test
    void mountsAndConfiguresDeliveryCertificates() throws Exception {
        var pod = HelmChart.render(TLS_VALUES).instance();

        assertThat(environment(pod.container()))
                .containsKeys("INCUMBENT_DELIVERY_CA", "INCUMBENT_DELIVERY_CERTIFICATE", "INCUMBENT_DELIVERY_KEY");
        assertThat(pod.container().path("volumeMounts").findValuesAsText("mountPath"))
                .contains("/etc/incumbent/tls/delivery");
        assertThat(pod.spec().path("volumes").findValuesAsText("secretName")).contains("target");
        assertThat(pod.spec().path("volumes").findValuesAsText("path")).contains("tls.crt", "tls.key");
    }

    @Test
    void networkPolicyListsPortsAndPeers() throws Exception {
        var manifests = HelmChart.render(Path.of("helm/incumbent/ci/monitoring-values.yaml"));
        var policy = manifests.findOne("NetworkPolicy", "").path("spec");

        assertThat(toStringMap(policy.at("/podSelector/matchLabels")))
                .isEqualTo(toStringMap(manifests.deployment().at("/spec/selector/matchLabels")));
        assertThat(policy.path("policyTypes").toString()).isEqualTo("[\"Ingress\",\"Egress\"]");
        assertThat(policy.path("ingress").valueStream().map(ChartOptionsTest::describePortsAndPeers))
                .containsExactly("http 2", "management 1");
        assertThat(policy.path("egress").valueStream().map(ChartOptionsTest::describePortsAndPeers))
                .containsExactly("53 53 0", "5432 6379 1");
        assertThat(manifests.findOne("NetworkPolicy", "-migrate").at("/spec/egress"))
                .isEqualTo(policy.path("egress"));
    }

    private static String describePortsAndPeers(JsonNode rule) {
        var peers = rule.has("from") ? rule.path("from") : rule.path("to");
        return String.join(" ", rule.path("ports").findValuesAsText("port")) + " " + peers.size();
    }

    @Test
    void bundledStoresShareOneGeneratedPassword() throws Exception {
        var first = HelmChart.renderUncached(List.of("--set", "bundled.enabled=true"));
        var second = HelmChart.renderUncached(List.of("--set", "bundled.enabled=true"));
        var data = first.findOne("Secret", "-values").path("data");

        assertThat(data.path("databasePassword").asText())
                .hasSizeGreaterThan(40)
                .isEqualTo(data.path("redisPassword").asText());
        assertThat(second.findOne("Secret", "-values").path("data").path("databasePassword"))
                .isNotEqualTo(data.path("databasePassword"));
        assertThat(environment(first.instance().container()))
                .containsEntry("INCUMBENT_SCHEMA_MODE", "self")
                .containsEntry("INCUMBENT_DATABASE_PASSWORD", "demo-incumbent-values/databasePassword");
        assertThat(first.all("StatefulSet").stream()
                        .map(set -> set.at("/spec/persistentVolumeClaimRetentionPolicy/whenDeleted")
                                .asText()))
                .containsExactly("Delete", "Delete");
    }

    @Test
    void notesIncludeUsageHintsAndWarnings(@TempDir Path bundled, @TempDir Path external) throws Exception {
        var bundledNotes = HelmChart.notes(bundled, List.of("--set", "bundled.enabled=true,replicas=1"));
        var externalNotes = HelmChart.notes(external, arguments("incumbent.signals.authentication=none"));

        assertThat(bundledNotes)
                .contains("port-forward service/demo-incumbent-instances 8080", "helm test demo", "--wait")
                .contains("only one replica", "The bundled stores", "rejects all senders", "With readiness routing");
        assertThat(externalNotes)
                .contains("Anyone can send signals", "rollout restart deployment/demo-incumbent")
                .doesNotContain("only one replica", "The bundled stores");
    }

    @Test
    void acceptsEvaluationCommandFromManual() throws Exception {
        var install = "helm install incumbent helm/incumbent ";
        var commands = Document.read(Path.of("docs/operations/kubernetes.md"))
                .text()
                .replaceAll(" *\\\\\n *", " ")
                .lines()
                .filter(line -> line.startsWith(install + "--set"))
                .toList();

        assertThat(commands).hasSize(1);
        var arguments = List.of(commands.getFirst().substring(install.length()).split(" +"));
        assertThat(HelmChart.render(arguments).pods()).isNotEmpty();
    }

    @Test
    void acceptsValuesExamplesFromManual(@TempDir Path directory) throws Exception {
        var examples = new ArrayList<JsonNode>();
        for (var block : Document.read(Path.of("docs/operations/kubernetes.md")).blocks()) {
            if (block.text().matches("(?s)# [a-z-]+\\.yaml\n.*")) {
                examples.add(YAML.readTree(block.text()));
            }
        }

        assertThat(examples).hasSizeGreaterThan(2);
        for (var values : examples) {
            var file = Files.writeString(directory.resolve("values.yaml"), values.toString());
            var arguments = List.of("--set", "stores.existingSecret=stores", "--values", file.toString());
            assertThat(HelmChart.template(arguments))
                    .satisfies(outcome ->
                            assertThat(outcome.exitCode()).as(outcome.output()).isZero());
        }
    }

    /** Helm parses numbers in a values file as floating point, but numbers passed with {@code --set} as integers. */
    @Test
    void rendersLargeNumbersWithoutExponent() throws Exception {
        var values = arguments();
        values.addAll(List.of("--set-json", "incumbent.signals.max-body=10485760"));
        values.addAll(List.of("--set-json", "podSecurity.runAsUser=1000650000"));

        var pod = HelmChart.render(values).instance();

        assertThat(environment(pod.container())).containsEntry("INCUMBENT_SIGNALS_MAX_BODY", "10485760");
        assertThat(pod.spec().at("/securityContext/runAsUser").toString()).isEqualTo("1000650000");
    }
}
