package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static io.incumbent.chart.Manifests.toStringMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the application's Service, the proxy, and the values that fit the Deployment to an application. */
@NeedsServers
@Tag("helm")
class ChartApplicationTest {

    private static final String NO_PROXY = "incumbent.proxy.port=,incumbent.proxy.target=";

    // These ports are set in application-values.yaml. Two of the Service's three ports target APPLICATION_PORT.
    private static final int APPLICATION_PORT = 8080;
    private static final int PROXY_PORT = 8081;
    private static final int INCUMBENT_PORT = 8090;
    private static final int DNS_PORT = 5353;

    private static final int DEFAULT_STOP_TIMEOUT_SECONDS = 10;
    private static final int DEFAULT_STARTUP_PROBE_SECONDS = 300;
    private static final int PROGRESS_DEADLINE_MARGIN_SECONDS = 300;

    /** Gives Helm time to start the upgrade check before the old pods stop. */
    private static final int UPGRADE_CHECK_MIN_READY_SECONDS = 10;

    private static List<String> arguments(String values) {
        return List.of("--values", "helm/incumbent/ci/application-values.yaml", "--set", values);
    }

    private static Manifests render(String values) throws Exception {
        return HelmChart.render(arguments(values));
    }

    private static JsonNode service(Manifests manifests) {
        return manifests.findOne("Service", "-application").path("spec");
    }

    private static int gracePeriodSeconds(Manifests manifests) {
        return manifests.instance().spec().path("terminationGracePeriodSeconds").asInt();
    }

    /** Resolves the Service's named target ports, as Kubernetes does. */
    private static Stream<Integer> podPorts(Manifests manifests) {
        var ports = manifests.instance().container().path("ports");
        return service(manifests).findValues("targetPort").stream()
                .flatMap(name ->
                        ports.valueStream().filter(port -> port.path("name").equals(name)))
                .map(port -> port.path("containerPort").asInt());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            readiness | |
            label | demo-incumbent-application |
            endpointslice | demo-incumbent-application | http=8081,alternate=8081,dns=5353/UDP
            """)
    void serviceFollowsLeader(String routing, String service, String ports) throws Exception {
        var manifests = render("incumbent.routing=" + routing);
        var environment = environment(manifests.instance().container());

        assertThat(service(manifests).path("selector"))
                .isEqualTo(manifests.findOne("Service", "").at("/spec/selector"));
        assertThat(environment.get("INCUMBENT_KUBERNETES_APPLICATION_SERVICE")).isEqualTo(service);
        assertThat(environment.get("INCUMBENT_KUBERNETES_APPLICATION_PORTS")).isEqualTo(ports);
    }

    @Test
    void roleCoversApplicationService() throws Exception {
        assertThat(render("applicationService.name=orders").permissions(""))
                .contains("services demo-incumbent orders [get]")
                .anyMatch(rule -> rule.endsWith("orders-leader-ipv4 orders-leader-ipv6 [get, update, delete]"));
    }

    @Test
    void proxyChangesPodsButNotService() throws Exception {
        var waitTimeout = Duration.ofMinutes(1);
        var proxied = render("incumbent.proxy.wait-timeout=" + waitTimeout.toMinutes() + "m");
        var direct = render(NO_PROXY);

        assertThat(service(proxied)).isEqualTo(service(direct));
        assertThat(podPorts(proxied)).containsExactly(PROXY_PORT, PROXY_PORT, DNS_PORT);
        assertThat(podPorts(direct)).containsExactly(APPLICATION_PORT, APPLICATION_PORT, DNS_PORT);
        assertThat(gracePeriodSeconds(proxied))
                .isEqualTo(gracePeriodSeconds(direct) + DEFAULT_STOP_TIMEOUT_SECONDS + waitTimeout.toSeconds());
        assertThat(proxied.instance().container().findValuesAsText("fieldPath")).contains("status.podIP");
        assertThat(environment(direct.instance().container()).keySet()).noneMatch(name -> name.contains("PROXY"));
    }

    @Test
    void keepsConfiguredAdvertisedAddress() throws Exception {
        var variable = "INCUMBENT_PROXY_ADVERTISED_ADDRESS";
        for (var values :
                List.of("incumbent.proxy.advertised-address=a", "extraEnv[0].value=a,extraEnv[0].name=" + variable)) {
            assertThat(environment(render(values).instance().container())).containsEntry(variable, "a");
        }
    }

    @Test
    void networkPolicyAdmitsClientsAndOtherProxies() throws Exception {
        var manifests = render("networkPolicy.clients[0].podSelector.matchLabels.app=shop");
        var policy = manifests.findOne("NetworkPolicy", "").path("spec");
        var fromClients = policy.at("/ingress/1");
        var fromOtherProxies = policy.at("/ingress/2");
        var toOtherProxies = policy.at("/egress/1");

        assertThat(policy.path("ingress").findValuesAsText("port"))
                .containsExactly(
                        "http", "app-udp-" + DNS_PORT, "app-tcp-" + APPLICATION_PORT, String.valueOf(PROXY_PORT));
        assertThat(fromClients.path("from").findValuesAsText("app")).containsExactly("shop");
        for (var rule : List.of(fromOtherProxies, toOtherProxies)) {
            assertThat(rule.findValuesAsText("port")).containsExactly(String.valueOf(PROXY_PORT));
            assertThat(rule.findValues("podSelector")).containsExactly(policy.path("podSelector"));
        }
    }

    @Test
    void movesIncumbentsPorts() throws Exception {
        var manifests = render("ports.management=9001");
        var container = manifests.instance().container();

        assertThat(environment(container))
                .containsAllEntriesOf(
                        Map.of("QUARKUS_HTTP_PORT", String.valueOf(INCUMBENT_PORT), "QUARKUS_MANAGEMENT_PORT", "9001"));
        assertThat(container.findValuesAsText("containerPort")).startsWith(String.valueOf(INCUMBENT_PORT), "9001");
        assertThat(manifests.findOne("Service", "-instances").findValuesAsText("port"))
                .containsExactly(String.valueOf(INCUMBENT_PORT));
    }

    @Test
    void upgradeCheckStartsBeforeOldPodsStop() throws Exception {
        assertThat(render("upgradeCheck.enabled=true")
                        .deployment()
                        .at("/spec/minReadySeconds")
                        .asInt())
                .isEqualTo(UPGRADE_CHECK_MIN_READY_SECONDS);
        assertThat(render("upgradeCheck.enabled=false")
                        .deployment()
                        .path("spec")
                        .has("minReadySeconds"))
                .isFalse();
    }

    @Test
    void appliesRolloutValues() throws Exception {
        int minReadySeconds = 700;
        int deadlineSeconds = DEFAULT_STARTUP_PROBE_SECONDS + minReadySeconds + PROGRESS_DEADLINE_MARGIN_SECONDS;
        var spec = render("replicas=null,minReadySeconds=" + minReadySeconds
                        + ",strategy.rollingUpdate.maxSurge=0,strategy.rollingUpdate.maxUnavailable=1")
                .deployment()
                .path("spec");

        assertThat(toStringMap(spec))
                .doesNotContainKey("replicas")
                .containsEntry("minReadySeconds", String.valueOf(minReadySeconds))
                .containsEntry("progressDeadlineSeconds", String.valueOf(deadlineSeconds));
        assertThat(toStringMap(spec.at("/strategy/rollingUpdate")))
                .isEqualTo(Map.of("maxSurge", "0", "maxUnavailable", "1"));
    }

    @Test
    void notesWarnAboutPortNameCollision(@TempDir Path directory) throws Exception {
        assertThat(HelmChart.notes(directory, arguments("applicationContainers[0].ports[0].name=http")))
                .contains("`targetPort: http` reaches Incumbent", "localhost:8090/leadership");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=2 | false
            incumbent.application.socket= | true
            incumbent.application.socket=,applicationContainers=null | false
            incumbent.application.socket=,applicationContainers=null,deployment.enabled=false | true
            incumbent.application.socket=,run.container=orders,run.command={a},image.runtime=native | false
            """)
    void notesWarnIfEveryReplicaRuns(String values, boolean warns, @TempDir Path directory) throws Exception {
        var notes = HelmChart.notes(directory, arguments(values));

        assertThat(notes.contains("WARNING: Your application runs on every replica"))
                .isEqualTo(warns);
    }

    @Test
    void acceptsApplicationContainersFromGuide(@TempDir Path directory) throws Exception {
        var values = ApplicationChart.guideBlock("# application.yaml")
                + "\nstores: {existingSecret: stores}\nimage: {runtime: native}";

        var manifests = HelmChart.render(Files.writeString(directory.resolve("values.yaml"), values));

        assertThat(manifests.podsSelectedBy(manifests.named("Service", "orders").path("spec")))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ports.http=8080 | Set ports.http to a free port
            incumbent.proxy.port=9000 | ports.management also uses that port
            incumbent.proxy.port=0 | from 1 to 65535
            incumbent.proxy.target= | must be set together
            incumbent.proxy.target=localhost:3000 | must be an http:// URL
            extraEnv[0].name=INCUMBENT_PROXY_PORT | Set it as a chart value
            applicationService.ports[1].name=http | its own name and port
            applicationService.name=demo-incumbent | Choose another name
            strategy.rollingUpdate.maxSurge=0 | are both 0
            strategy.rollingUpdate.maxUnavailable=1,incumbent.routing=readiness | a rollout can wait forever
            ports.proxyName=web | applicationService names the proxy
            ports.proxyName=web,incumbent.proxy.port=,incumbent.proxy.target= | without the proxy
            ports.proxyName=http,applicationService=null | like another of Incumbent
            ports.proxyName=web,applicationService=null,incumbent.proxy.target=http://localhost | Correct the target
            containerOrder={order} | containers are [orders]
            enabled=false | condition: incumbent.enabled
            """)
    void rejectsValuesThatCannotWork(String values, String message) throws Exception {
        assertThat(HelmChart.template(arguments(values)).output()).contains(message);
    }

    @Test
    void addsMemoryForSocketBuffersOfProxy() throws Exception {
        var values = "stores.existingSecret=stores,image.runtime=native,incumbent.proxy.port=8081,"
                + "incumbent.proxy.target=http://localhost:3000";
        var spec = HelmChart.render(List.of("--set", values)).instance().spec();

        assertThat(spec.at("/containers/0/resources/limits/memory").asText()).isEqualTo("224Mi");
    }
}
