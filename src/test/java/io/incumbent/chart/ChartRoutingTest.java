package io.incumbent.chart;

import static io.incumbent.chart.Manifests.toStringMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the objects that are rendered for each routing mode, including the minimal RBAC permissions that each mode
 * requires.
 */
@NeedsServers
@Tag("helm")
class ChartRoutingTest {

    private static final String INSTANCE_DEPLOYMENT = "Deployment demo-incumbent";

    private static Manifests render(String routing, String... extraValues) throws Exception {
        var values = Stream.concat(
                Stream.of("stores.existingSecret=stores", "incumbent.routing=" + routing), Stream.of(extraValues));
        return HelmChart.render(
                values.flatMap(value -> Stream.of("--set", value)).toList());
    }

    /**
     * If the Service differed between modes, {@code helm upgrade} would break routing until the next leader took over.
     */
    @Test
    void serviceIsIdenticalInAllRoutingModes() throws Exception {
        var service = render("readiness").findOne("Service", "");

        assertThat(render("label").findOne("Service", "")).isEqualTo(service);
        assertThat(render("endpointslice").findOne("Service", "")).isEqualTo(service);
        assertThat(service.path("spec").has("publishNotReadyAddresses")).isFalse();
    }

    @Test
    void onlyReadinessRoutingSelectsPodsAtInstallTime() throws Exception {
        for (var expected : Map.of(
                        "readiness", List.of(INSTANCE_DEPLOYMENT), "label", List.of(), "endpointslice", List.of())
                .entrySet()) {
            var manifests = render(expected.getKey());
            assertThat(manifests.podsSelectedBy(manifests.findOne("Service", "").path("spec")))
                    .as(expected.getKey())
                    .isEqualTo(expected.getValue());
        }
    }

    /**
     * The intake Service normally skips pods that are not ready. With readiness routing, only the leader is ever ready,
     * so the Service must include unready pods too.
     */
    @Test
    void intakeServiceIncludesStandbysUnderStorePolicy() throws Exception {
        for (var routing : List.of("readiness", "label", "endpointslice")) {
            var manifests = render(routing, "incumbent.signals.standby-policy=store");
            var spec = manifests.findOne("Service", "-intake").path("spec");

            assertThat(manifests.podsSelectedBy(spec)).as(routing).containsExactly(INSTANCE_DEPLOYMENT);
            assertThat(spec.path("publishNotReadyAddresses").asBoolean())
                    .as(routing)
                    .isEqualTo(routing.equals("readiness"));
            assertThat(spec.at("/ports/0/port").asInt()).isEqualTo(80);
            assertThat(render(routing).all("Service"))
                    .extracting(Manifests::name)
                    .doesNotContain("demo-incumbent-intake");
        }
    }

    @Test
    void readinessRoutingToleratesUnreadyStandbys() throws Exception {
        var manifests = render("readiness");
        var spec = manifests.deployment().path("spec");

        assertThat(manifests.permissions("")).isEmpty();
        assertThat(manifests
                        .instance()
                        .container()
                        .at("/readinessProbe/httpGet/path")
                        .asText())
                .isEqualTo("/q/health/group/serving");
        assertThat(spec.at("/strategy/rollingUpdate/maxUnavailable").asText()).isEqualTo("100%");
        assertThat(spec.at("/strategy/rollingUpdate/maxSurge").asText()).isEqualTo("100%");
        assertThat(spec.path("progressDeadlineSeconds").asInt()).isEqualTo(Integer.MAX_VALUE);
        assertThat(manifests.all("PodDisruptionBudget"))
                .as("a budget would block every eviction of the leader")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"label", "endpointslice"})
    void labelAndEndpointSliceRoutingUseStandardRollout(String routing) throws Exception {
        var manifests = render(routing);
        var deployment = manifests.deployment();
        var container = manifests.instance().container();

        assertThat(container.at("/readinessProbe/httpGet/path").asText()).isEqualTo("/q/health/group/serving");
        assertThat(deployment.at("/spec/strategy/rollingUpdate/maxUnavailable").asInt(-1))
                .isZero();
        assertThat(deployment.at("/spec/progressDeadlineSeconds").asInt())
                .as("progress deadline in seconds, which must exceed the startup timeout")
                .isBetween(301, 900);
        assertThat(deployment.at("/metadata").has("annotations")).isFalse();
        assertThat(container.has("lifecycle"))
                .as("a standby is already available")
                .isFalse();
        var budget = manifests.findOne("PodDisruptionBudget", "").path("spec");
        assertThat(budget.path("maxUnavailable").asInt()).isEqualTo(1);
        assertThat(budget.path("unhealthyPodEvictionPolicy").asText()).isEqualTo("AlwaysAllow");
        assertThat(toStringMap(budget.at("/selector/matchLabels")))
                .isEqualTo(toStringMap(deployment.at("/spec/selector/matchLabels")));
    }

    @Test
    void grantsOnlyPermissionsNeededForRouting() throws Exception {
        var slices = "demo-incumbent-leader-ipv4 demo-incumbent-leader-ipv6";

        assertThat(render("label").permissions(""))
                .containsExactly(
                        "pods [get, list, patch]",
                        "events [create]",
                        "services demo-incumbent [get]",
                        "endpointslices [list]");
        assertThat(render("endpointslice").permissions(""))
                .containsExactly(
                        "endpointslices " + slices + " [get, update, delete]",
                        "endpointslices endpointslices/restricted [create]",
                        "events [create]",
                        "services demo-incumbent [get]",
                        "endpointslices [list]");
    }

    @Test
    void podsGetTheirIdentityFromDownwardApi() throws Exception {
        assertThat(routingVariables("readiness")).containsOnlyKeys("INCUMBENT_ROUTING");
        assertThat(routingVariables("endpointslice"))
                .containsEntry("INCUMBENT_ROUTING", "endpointslice")
                .containsEntry("INCUMBENT_KUBERNETES_NAMESPACE", "metadata.namespace")
                .containsEntry("INCUMBENT_KUBERNETES_POD_NAME", "metadata.name")
                .containsEntry("INCUMBENT_KUBERNETES_POD_UID", "metadata.uid")
                .containsEntry("INCUMBENT_KUBERNETES_POD_IPS", "status.podIPs")
                .containsEntry("INCUMBENT_KUBERNETES_NODE_NAME", "spec.nodeName")
                .containsEntry("INCUMBENT_KUBERNETES_SERVICE", "demo-incumbent");
    }

    /** Returns the routing variables, each with its value or the pod field that supplies it. */
    private static Map<String, String> routingVariables(String routing) throws Exception {
        return render(routing)
                .instance()
                .container()
                .path("env")
                .valueStream()
                .filter(variable -> variable.path("name").asText().matches("INCUMBENT_(ROUTING|KUBERNETES_.*)"))
                .collect(Collectors.toMap(
                        variable -> variable.path("name").asText(),
                        variable -> variable.path("value").asText()
                                + variable.at("/valueFrom/fieldRef/fieldPath").asText()));
    }

    /**
     * During a switch between routing modes, old and new pods coexist. Pods that use readiness routing always carry the
     * leader label. The selector must exclude them, or the new leader would remove the label from those pods.
     */
    @Test
    void podSelectorMatchesOnlyPodsWithLabelRouting() throws Exception {
        var selector = routingVariables("label")
                .getOrDefault("INCUMBENT_KUBERNETES_POD_SELECTOR", "")
                .split(",", -1);

        assertThat(labels(render("label"))).contains(selector);
        assertThat(labels(render("readiness"))).doesNotContain("incumbent.io/routing=label");
        assertThat(selector).contains("incumbent.io/routing=label");
    }

    private static List<String> labels(Manifests manifests) {
        return manifests.instance().labels().entrySet().stream()
                .map(Object::toString)
                .toList();
    }

    @Test
    void networkPolicyAllowsLeaderToReachKubernetesApi() throws Exception {
        var policy = List.of("networkPolicy.enabled=true", "networkPolicy.egress[0].ports[0].port=5432")
                .toArray(String[]::new);

        assertThat(egressPorts(render("label", policy))).contains("443", "6443");
        assertThat(egressPorts(render("readiness", policy))).doesNotContain("443", "6443");
    }

    private static List<String> egressPorts(Manifests manifests) {
        JsonNode policy = manifests.findOne("NetworkPolicy", "");
        return policy.at("/spec/egress").findValuesAsText("port");
    }
}
