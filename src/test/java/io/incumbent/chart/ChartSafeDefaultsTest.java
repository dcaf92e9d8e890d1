package io.incumbent.chart;

import static io.incumbent.chart.ApplicationChart.DEPLOYMENT;
import static io.incumbent.chart.Manifests.environment;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an application's chart that sets only {@code run} and the required values. */
@NeedsServers
@Tag("helm")
class ChartSafeDefaultsTest {

    private static final String LABEL_ROUTING = "incumbent.incumbent.routing=label";

    private ApplicationChart chart;

    @BeforeEach
    void createChart(@TempDir Path directory) throws Exception {
        chart = ApplicationChart.create(directory);
        chart.wrapWithDefaults();
    }

    private static JsonNode container(Manifests manifests) {
        return manifests.named("Deployment", "demo-orders").at("/spec/template/spec/containers/0");
    }

    private void useStatefulSet(String fields) throws Exception {
        chart.edit(
                DEPLOYMENT,
                text -> text.replace("kind: Deployment", "kind: StatefulSet")
                        .replace("\nspec:", "\nspec:\n  podManagementPolicy: Parallel\n  " + fields));
    }

    @Test
    void exitsOnFailureAndChecksUpgradesWithReadinessRouting() throws Exception {
        var manifests = chart.render();

        assertThat(manifests.all("Deployment")).hasSize(1);
        assertThat(container(manifests).path("command")).map(JsonNode::asText).contains("--exit-on-failure");
        assertThat(environment(container(manifests)))
                .containsEntry("INCUMBENT_ROUTING", "readiness")
                .doesNotContainKeys("INCUMBENT_PROXY_PORT", "INCUMBENT_ELECTION_DATABASE_OUTAGE");
        assertThat(manifests.all("Job")).map(Manifests::hook).containsExactlyInAnyOrder("pre-upgrade", "post-upgrade");
        assertThat(chart.render("incumbent.upgradeCheck.enabled=false,incumbent.imageCheck.enabled=false")
                        .all("Job"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {type: RollingUpdate}           | true
            {type: OnDelete}                | false
            {rollingUpdate: {partition: 1}} | false
            """)
    void checksUpgradeOnlyIfAllPodsAreReplaced(String strategy, boolean checked) throws Exception {
        useStatefulSet("updateStrategy: " + strategy);

        assertThat(chart.render(LABEL_ROUTING).all("Job").stream()
                        .map(Manifests::hook)
                        .anyMatch("post-upgrade"::equals))
                .isEqualTo(checked);
    }

    @Test
    void adoptionCheckListsThePodsOfTheWorkload() throws Exception {
        chart.edit(DEPLOYMENT, text -> text.replace("\n  selector:\n", """

                  selector:
                    matchExpressions: [{key: tier, operator: NotIn, values: [a, b]}, {key: old, operator: DoesNotExist}]
                """));
        var manifests = chart.render();

        assertThat(manifests.permissions("")).containsExactly("pods [list]");
        assertThat(environment(container(manifests)))
                .containsEntry(
                        "INCUMBENT_KUBERNETES_WORKLOAD_SELECTOR",
                        "app.kubernetes.io/instance=demo,app.kubernetes.io/name=orders,tier notin (a,b),!old");
    }

    @Test
    void rejectsPerPodVolumeUnlessItIsAccepted() throws Exception {
        useStatefulSet("volumeClaimTemplates: [metadata: {name: data}]");
        chart.addValues("volumeMounts: [{name: data, mountPath: /data}]");

        assertThat(chart.template(LABEL_ROUTING).output())
                .contains("Each pod has its own volume 'data'", "/data", "perPodVolumes");
        assertThat(chart.template(LABEL_ROUTING, "incumbent.perPodVolumes={data}")
                        .exitCode())
                .isZero();
        assertThat(chart.template(LABEL_ROUTING, "volumeMounts[0].readOnly=true")
                        .exitCode())
                .isZero();
    }

    private void addToContainer(String field) throws Exception {
        chart.edit(DEPLOYMENT, text -> text.replace("          ports:", "          " + field + "\n          ports:"));
    }

    @Test
    void rejectsSourceSecretInTheWrappedContainer() throws Exception {
        addToContainer("env: [{name: INCUMBENT_SOURCES_SHOP_SECRET, value: hunter2}]");

        assertThat(chart.template().output()).contains("contains a secret").doesNotContain("hunter2");
    }

    @Test
    void disruptionBudgetCanBeTurnedOff() throws Exception {
        assertThat(chart.render(LABEL_ROUTING).all("PodDisruptionBudget")).hasSize(1);
        assertThat(chart.render(LABEL_ROUTING, "incumbent.podDisruptionBudget.enabled=false")
                        .all("PodDisruptionBudget"))
                .isEmpty();
    }

    @Test
    void imageCheckStartsEveryImageButNoCommandOfTheApplication() throws Exception {
        chart.addValues("""
                imagePullSecrets: [{name: registry}]
                volumes:
                  - {name: data, persistentVolumeClaim: {claimName: data}}
                  - {name: keys, secret: {secretName: keys}}
                volumeMounts: [{name: data, mountPath: /data}, {name: keys, mountPath: /keys}]
                incumbent:
                  extraContainers:
                    - {name: proxy, image: "proxy:1", command: [serve], lifecycle: {postStart: {exec: {command: [x]}}}}
                """);
        addToContainer("envFrom: [{secretRef: {name: created-later}}]");
        var manifests = chart.render();
        var pod = manifests.job("image-check").at("/spec/template/spec");

        assertThat(pod.path("containers")).allSatisfy(container -> {
            assertThat(container.at("/command/0").asText()).isEqualTo("/.incumbent/incumbent");
            assertThat(container.toString()).doesNotContain("/application", "serve\"", "Probe", "lifecycle");
        });
        assertThat(pod.findValuesAsText("image"))
                .containsExactlyInAnyOrderElementsOf(
                        manifests.named("Deployment", "demo-orders").findValuesAsText("image"));
        assertThat(pod.at("/imagePullSecrets/0/name").asText()).isEqualTo("registry");
        assertThat(Manifests.names(pod.path("volumes"))).contains("keys").doesNotContain("data", "incumbent-token");
        assertThat(environment(pod.at("/containers/0")).get("SMOKE_TEST_OPTIONAL"))
                .contains("INCUMBENT_DATABASE_URL", "Secret/created-later", "/data", "/keys");
        assertThat(manifests.permissions("pre-upgrade")).isEmpty();
        assertThat(manifests.podsSelectedBy(
                        manifests.named("Service", "demo-orders").path("spec")))
                .contains("Deployment demo-orders")
                .noneMatch(owner -> owner.startsWith("Job "));
    }
}
