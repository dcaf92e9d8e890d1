package io.incumbent.chart;

import static io.incumbent.chart.ApplicationChart.DEPLOYMENT;
import static io.incumbent.chart.ApplicationChart.guideBlock;
import static io.incumbent.chart.Manifests.environment;
import static io.incumbent.chart.Manifests.names;
import static io.incumbent.chart.Manifests.toStringMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the {@code incumbent.workload} template in an application's own chart. */
@NeedsServers
@Tag("helm")
class ChartWorkloadTest {

    private static final Map<String, String> SELECTOR = Map.of("incumbent.io/name", "demo-incumbent");

    private ApplicationChart chart;

    @BeforeEach
    void createChart(@TempDir Path directory) throws Exception {
        chart = ApplicationChart.create(directory);
        chart.followGuide();
    }

    private static JsonNode spec(Manifests manifests) {
        return manifests.named("Deployment", "demo-orders").path("spec");
    }

    private static JsonNode pod(Manifests manifests) {
        return spec(manifests).at("/template/spec");
    }

    private static List<String> boundAccounts(Manifests manifests) {
        return names(manifests.findOne("RoleBinding", "-routing").path("subjects"));
    }

    @Test
    void guideAddsIncumbentInFifteenLinesBesideServiceAndNotes() throws Exception {
        var values = guideBlock("# orders-values.yaml");
        var added = Stream.of(
                        guideBlock("# Chart.yaml"),
                        guideBlock("# " + DEPLOYMENT),
                        values.substring(values.indexOf("\nincumbent:")))
                .flatMap(String::lines)
                .filter(line -> !line.isBlank() && !line.startsWith("#"));
        var manifests = chart.render();
        var pod = pod(manifests);
        var application = pod.at("/initContainers/0");

        assertThat(added).hasSizeLessThanOrEqualTo(15);
        assertThat(manifests.all("Deployment")).hasSize(1);
        assertThat(names(pod.path("containers"))).containsExactly("incumbent");
        assertThat(toStringMap(application))
                .containsEntry("restartPolicy", "Always")
                .doesNotContainKey("readinessProbe");
        assertThat(toStringMap(application.path("livenessProbe"))).containsOnlyKeys("tcpSocket");
        assertThat(environment(application)).containsOnlyKeys("INCUMBENT_APPLICATION_SOCKET");
        assertThat(names(application.path("volumeMounts"))).containsExactly("incumbent-runtime-directory");
        assertThat(names(pod.at("/containers/0/volumeMounts")))
                .contains("incumbent-token")
                .isEqualTo(names(pod.path("volumes")));
        assertThat(toStringMap(pod.path("securityContext"))).isEqualTo(Map.of("fsGroup", "1001"));
        assertThat(toStringMap(pod.at("/containers/0/securityContext")))
                .containsAllEntriesOf(Map.of("runAsNonRoot", "true", "allowPrivilegeEscalation", "false"));
        assertThat(pod.path("terminationGracePeriodSeconds").asInt()).isEqualTo(147 + 30);
        assertThat(boundAccounts(manifests)).containsExactly("demo-orders");
        assertThat(toStringMap(spec(manifests).at("/strategy/rollingUpdate")))
                .isEqualTo(Map.of("maxSurge", "100%", "maxUnavailable", "0"));
        assertThat(toStringMap(spec(manifests).at("/template/metadata/annotations")))
                .containsEntry("kubectl.kubernetes.io/default-container", "orders")
                .containsKey("checksum/incumbent-values");
    }

    @Test
    void preservesApplicationSettings() throws Exception {
        chart.edit(
                DEPLOYMENT,
                text -> text.replace("      containers:\n", """
                terminationGracePeriodSeconds: 5
                automountServiceAccountToken: false
                initContainers: [{name: setup, image: setup}]
                containers:
                """.indent(6))
                        .replace("\nspec:", "\nspec:\n  strategy: {type: Recreate}"));

        var manifests = chart.render(
                "podSecurityContext.runAsUser=1000650000,podSecurityContext.fsGroup=0,autoscaling.enabled=true",
                "imagePullSecrets[0].name=a,incumbent.image.pullSecrets={a,b},volumes[0].name=runtime-directory",
                "podLabels.team=orders,incumbent.podLabels.team=other,global.region=eu");
        var spec = spec(manifests);
        var pod = pod(manifests);

        var selector = Map.of("app.kubernetes.io/name", "orders", "app.kubernetes.io/instance", "demo");
        assertThat(toStringMap(spec.at("/selector/matchLabels"))).isEqualTo(selector);
        assertThat(toStringMap(spec.at("/template/metadata/labels")))
                .containsAllEntriesOf(selector)
                .containsEntry("team", "orders");
        assertThat(spec.has("replicas")).isFalse();
        assertThat(toStringMap(spec.path("strategy"))).isEqualTo(Map.of("type", "Recreate"));
        assertThat(toStringMap(pod.path("securityContext")))
                .isEqualTo(Map.of("runAsUser", "1000650000", "fsGroup", "0"));
        assertThat(names(pod.path("initContainers"))).containsExactly("setup", "orders");
        assertThat(toStringMap(pod.at("/initContainers/0"))).containsOnlyKeys("name", "image");
        assertThat(names(pod.path("imagePullSecrets"))).containsExactly("a", "b");
        assertThat(names(pod.path("volumes"))).contains("runtime-directory", "incumbent-token");
        assertThat(toStringMap(pod)).containsEntry("automountServiceAccountToken", "false");
        assertThat(pod.path("terminationGracePeriodSeconds").asInt()).isEqualTo(147 + 5);
    }

    /** A wait of 0s would also skip the handover in the rolling upgrade that follows an adoption. */
    @ParameterizedTest
    @CsvSource({"Recreate, '',", "RollingUpdate, Recreate,", "Recreate, RollingUpdate, 60s"})
    void recreateDoesNotWaitForNewPod(String inherited, String chosen, String wait) throws Exception {
        chart.edit(DEPLOYMENT, text -> text.replace("\nspec:", "\nspec:\n  strategy: {type: " + inherited + "}"));

        var pod = pod(chosen.isEmpty() ? chart.render() : chart.render("incumbent.strategy.type=" + chosen));

        assertThat(environment(pod.at("/containers/0")).get("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR"))
                .isEqualTo(wait);
    }

    @Test
    void startsListedContainersFirst() throws Exception {
        chart.addValues("""
                incumbent:
                  extraContainers: [{name: pooler, image: a}]
                  applicationContainers: [{name: logs, image: a}, {name: sql, image: a}]
                """);

        assertThat(names(pod(chart.render()).path("initContainers")))
                .containsExactly("pooler", "orders", "logs", "sql");
        assertThat(names(pod(chart.render("incumbent.containerOrder={sql,orders}"))
                        .path("initContainers")))
                .containsExactly("pooler", "sql", "orders", "logs");
    }

    @Test
    void sidecarGivesItsPortNameToProxyOnlyOnRequest(@TempDir Path directory) throws Exception {
        var ownService = ApplicationChart.create(directory);
        ownService.attachSession();

        var moved = pod(ownService.render());
        var kept = pod(ownService.render("incumbent.ports.proxyName="));

        assertThat(names(moved.at("/containers/0/ports"))).endsWith("http");
        assertThat(names(moved.at("/initContainers/0/ports"))).containsExactly("");
        assertThat(moved.at("/initContainers/0/livenessProbe/tcpSocket/port").intValue())
                .isEqualTo(3000);
        assertThat(names(kept.at("/containers/0/ports"))).endsWith("incumbent-proxy");
        assertThat(names(kept.at("/initContainers/0/ports"))).containsExactly("http");
    }

    @Test
    void otherResourcesUseIncumbentsLabelAndPrefixedPorts() throws Exception {
        var manifests = chart.render(
                "incumbent.podMonitor.enabled=true,incumbent.incumbent.signals.standby-policy=store",
                "incumbent.networkPolicy.enabled=true,incumbent.networkPolicy.egress[0].ports[0].port=5432",
                "incumbent.networkPolicy.monitoring[0].podSelector.matchLabels.app=prometheus");

        var ports = names(pod(manifests).at("/containers/0/ports"));
        assertThat(ports).containsExactly("incumbent-http", "incumbent-mgmt", "app-tcp-3000");
        assertThat(manifests.all("Service"))
                .hasSize(4)
                .allSatisfy(service ->
                        assertThat(service.findValuesAsText("targetPort")).isSubsetOf(ports));
        assertThat(manifests.findOne("PodMonitor", "").findValuesAsText("port")).containsExactly("incumbent-mgmt");
        assertThat(manifests.findOne("NetworkPolicy", "").findValuesAsText("port"))
                .containsAll(ports);
        for (var kind : List.of("PodMonitor", "PodDisruptionBudget", "NetworkPolicy")) {
            assertThat(toStringMap(manifests.findOne(kind, "").findPath("matchLabels")))
                    .isEqualTo(SELECTOR);
        }
        assertThat(toStringMap(manifests.named("Deployment", "demo-orders").at("/metadata/labels")))
                .containsAllEntriesOf(SELECTOR);
        assertThat(manifests.podsSelectedBy(
                        manifests.findOne("Service", "-instances").path("spec")))
                .containsExactly("Deployment demo-orders");
    }

    @Test
    void neverBindsDefaultServiceAccount() throws Exception {
        var manifests = chart.render("serviceAccount.create=false");

        assertThat(toStringMap(pod(manifests))).containsEntry("serviceAccountName", "demo-incumbent");
        assertThat(boundAccounts(manifests)).containsExactly("demo-incumbent");
    }

    @Test
    void readinessRoutingNeedsNoPermissionsWithoutAdoptionCheck() throws Exception {
        var manifests = chart.render("incumbent.incumbent.routing=readiness,incumbent.adoptionCheck.enabled=false");

        assertThat(manifests.permissions("")).isEmpty();
        assertThat(names(pod(manifests).path("volumes"))).doesNotContain("incumbent-token");
        assertThat(manifests.podsSelectedBy(manifests.named("Service", "orders").path("spec")))
                .containsExactly("Deployment demo-orders");
    }

    @Test
    void supportsStatefulSetUnlessItWouldWaitForStandbys() throws Exception {
        var readiness = "incumbent.incumbent.routing=readiness";
        chart.edit(DEPLOYMENT, text -> text.replace("kind: Deployment", "kind: StatefulSet"));

        assertThat(toStringMap(
                        chart.render().named("StatefulSet", "demo-orders").path("spec")))
                .containsOnlyKeys("replicas", "selector", "template");
        assertThat(chart.template(readiness).output()).contains("waits for each pod");

        chart.edit(
                DEPLOYMENT,
                text -> text.replace(
                        "\nspec:", "\nspec:\n  podManagementPolicy: Parallel\n  updateStrategy: {type: OnDelete}"));
        assertThat(chart.render(readiness).all("StatefulSet")).hasSize(1);
    }

    @Test
    void supportsAliasAndCondition() throws Exception {
        var optional = guideBlock("{{- if .Subcharts").replace(".Subcharts.incumbent", ".Subcharts.ha");
        chart.edit("Chart.yaml", text -> text.replace("{name:", "{alias: ha, condition: ha.enabled, name:"));
        chart.edit("guide.yaml", text -> text.replace("\nincumbent:", "\nha:"));
        chart.edit(DEPLOYMENT, text -> text.substring(0, text.lastIndexOf("{{ include")) + optional);
        chart.edit(
                ApplicationChart.NOTES,
                text -> text.replace(
                                "{{ include \"incumbent.warnings\" (list .Subcharts.incumbent",
                                "{{ if .Subcharts.ha }}{{ include \"incumbent.warnings\" (list .Subcharts.ha")
                        + "{{ end }}");

        assertThat(environment(pod(chart.render()).at("/containers/0")))
                .containsEntry("INCUMBENT_KUBERNETES_SERVICE", "demo-ha");
        assertThat(names(pod(chart.render("ha.enabled=false")).path("containers")))
                .containsExactly("orders");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service.port=8080 | Set ports.http to a free port
            incumbent.deployment.enabled=true | Set incumbent.deployment.enabled=false
            volumes[0].name=incumbent-token | Rename your volume
            fullnameOverride=demo-incumbent | Set incumbent.fullnameOverride
            """)
    void rejectsConflictingValues(String values, String message) throws Exception {
        assertThat(chart.template(values).output()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kind: Deployment | kind: DaemonSet | takes a Deployment or StatefulSet
            kind: Deployment | kind: [ | cannot parse the manifest
            kind: Deployment | kind: Service\\n---\\nkind: Deployment | one valid YAML document
            .Subcharts.incumbent | .Subcharts.other | takes the subchart and a manifest
            {{ .Chart.Name }} | incumbent | Rename your container
            """)
    void rejectsUnusableTemplates(String original, String replacement, String message) throws Exception {
        chart.edit(DEPLOYMENT, text -> text.replace(original, replacement.translateEscapes()));

        assertThat(chart.template().output()).contains(message);
    }
}
