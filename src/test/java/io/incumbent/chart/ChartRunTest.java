package io.incumbent.chart;

import static io.incumbent.chart.ApplicationChart.DEPLOYMENT;
import static io.incumbent.chart.Manifests.environment;
import static io.incumbent.chart.Manifests.names;
import static io.incumbent.chart.Manifests.toStringMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the pod of an application's chart whose command is wrapped with the {@code run} value. */
@NeedsServers
@Tag("helm")
class ChartRunTest {

    private ApplicationChart chart;

    @BeforeEach
    void createChart(@TempDir Path directory) throws Exception {
        chart = ApplicationChart.create(directory);
        chart.wrapCommand();
    }

    private static JsonNode pod(Manifests manifests) {
        return manifests.named("Deployment", "demo-orders").at("/spec/template/spec");
    }

    private static Stream<String> command(JsonNode pod) {
        return pod.at("/containers/0/command").valueStream().map(JsonNode::asText);
    }

    private static Stream<String> ports(Manifests manifests) {
        return pod(manifests)
                .at("/containers/0/ports")
                .valueStream()
                .map(port -> port.path("name").asText() + ":" + port.path("containerPort"));
    }

    @Test
    void wrapsCommandAndKeepsOtherContainersAsSidecars() throws Exception {
        chart.addValues("incumbent: {applicationContainers: [{name: logs, image: logs}]}");

        var pod = pod(chart.render());

        assertThat(names(pod.path("containers"))).containsExactly("orders");
        assertThat(names(pod.path("initContainers"))).containsExactly("incumbent-copy", "logs");
        assertThat(pod.at("/initContainers/0/args")).map(JsonNode::asText).containsExactly("copy-to", "/.incumbent");
        assertThat(toStringMap(pod.at("/initContainers/0")))
                .containsEntry("image", "registry.example.com/incumbent:v1")
                .doesNotContainKey("restartPolicy");
        assertThat(command(pod))
                .startsWith("/.incumbent/incumbent", "-Xmx64m", "run", "--http", "--restart", "--kill-mode=mixed")
                .endsWith("--", "node", "server.js");
        assertThat(pod.at("/containers/0").findValuesAsText("port")).hasSize(3).containsOnly("incumbent-mgmt");
        assertThat(names(pod.at("/containers/0/volumeMounts"))).isEqualTo(names(pod.path("volumes")));
        assertThat(pod.has("securityContext")).isFalse();
        assertThat(pod.at("/containers/0").has("securityContext")).isFalse();
    }

    @Test
    void keepsProgramsTokenApartFromIncumbents() throws Exception {
        var standard = "/var/run/secrets/kubernetes.io/serviceaccount";

        var container = pod(chart.render("volumeMounts[0].name=own,volumeMounts[0].mountPath=" + standard))
                .at("/containers/0");

        assertThat(container.findValuesAsText("mountPath"))
                .doesNotHaveDuplicates()
                .contains(standard, environment(container).get("INCUMBENT_KUBERNETES_CREDENTIALS"));
    }

    @Test
    void unchangedServiceAndNetworkPolicyLeadToProxy() throws Exception {
        var manifests = chart.render(
                "incumbent.networkPolicy.enabled=true,incumbent.networkPolicy.egress[0].ports[0].port=5432");

        assertThat(manifests.named("Service", "demo-orders").findValuesAsText("targetPort"))
                .containsExactly("http");
        assertThat(ports(manifests))
                .containsExactly(":3000", "incumbent-http:8080", "incumbent-mgmt:9000", "http:8081");
        assertThat(manifests.findOne("NetworkPolicy", "").at("/spec/ingress").findValuesAsText("port"))
                .containsExactly("incumbent-http", "8081", "8081");
    }

    @Test
    void applicationServiceDeclaresNoPortTwice() throws Exception {
        chart.addValues(ApplicationChart.guideBlock("# leader-service.yaml"));

        var direct = chart.render("incumbent.incumbent.proxy.port=,incumbent.incumbent.proxy.target=");

        assertThat(ports(chart.render()))
                .contains("http:3000", "app-tcp-3000:8081")
                .hasSize(4);
        assertThat(ports(direct)).contains("http:3000").hasSize(3);
        assertThat(direct.named("Service", "orders").findPath("targetPort").intValue())
                .isEqualTo(3000);
    }

    /** The grace period is 90 s for the handover, the wait timeout, two stop timeouts, and the pod's own time. */
    @ParameterizedTest
    @CsvSource({"null, '', 30s, 270", "100, '', 100s, 620", "0, '', 1s, 124", "5, 2m, 2m, 605"})
    void gracePeriodCoversStopTimeout(String own, String setting, String timeout, int grace) throws Exception {
        var field = "      terminationGracePeriodSeconds: " + own + "\n";
        chart.edit(DEPLOYMENT, text -> text.replace("      containers:", field + "      containers:"));

        var pod = pod(chart.render("incumbent.incumbent.application.stop-timeout=" + setting));

        assertThat(command(pod)).contains("--stop-timeout=" + timeout);
        assertThat(environment(pod.at("/containers/0"))).doesNotContainKey("INCUMBENT_APPLICATION_STOP_TIMEOUT");
        assertThat(pod.path("terminationGracePeriodSeconds").asInt()).isEqualTo(grace);
    }

    @ParameterizedTest
    @CsvSource({"application.stop-timeout=, 90s", "application.stop-timeout=1h, 3600s", "proxy.wait-timeout=5s, 5s"})
    void requestsOutwaitSlowStopByDefault(String setting, String wait) throws Exception {
        var container = pod(chart.render("incumbent.incumbent." + setting)).at("/containers/0");

        assertThat(environment(container)).containsEntry("INCUMBENT_PROXY_WAIT_TIMEOUT", wait);
    }

    @Test
    void wrapsStatefulSet() throws Exception {
        var expected = pod(chart.render());
        chart.edit(DEPLOYMENT, text -> text.replace("kind: Deployment", "kind: StatefulSet"));

        assertThat(chart.render().named("StatefulSet", "demo-orders").at("/spec/template/spec"))
                .isEqualTo(expected);
    }

    @Test
    void exitCodeZeroIsAFailureUnlessItIsExpected() throws Exception {
        assertThat(command(pod(chart.render()))).contains("--exit-zero=failure");
        assertThat(command(pod(chart.render("incumbent.run.exitZero=expected"))))
                .contains("--exit-zero=expected");
    }

    @Test
    void exitsOnFailureUnlessThatIsTurnedOff() throws Exception {
        assertThat(command(pod(chart.render()))).contains("--exit-on-failure");
        assertThat(command(pod(chart.render("incumbent.run.exitOnFailure=false"))))
                .doesNotContain("--exit-on-failure");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run.container=order | containers are [orders]
            run.container= | Name the container
            run.container=,incumbent.run.command=null,incumbent.run.exitOnFailure=true | exitOnFailure is set without
            run.command=null | docker image inspect
            image.runtime=jvm | needs Incumbent's native image
            incumbent.application.socket=/run/incumbent/a | cannot attach a session
            extraEnv[0].name=POD_NAME | would also reach the program
            extraEnv[0].name=INCUMBENT_APPLICATION_STOP_TIMEOUT | Set the value
            ports.http=3000 | Set ports.http to a free port
            rollout.terminationGracePeriodSeconds=100 | can take 240 seconds
            """)
    void rejectsValuesThatCannotWork(String value, String message) throws Exception {
        assertThat(chart.template("incumbent.deployment.enabled=false", "incumbent." + value)
                        .output())
                .contains(message);
    }

    @Test
    void rejectsContainerOrderedAfterWrappedOne() throws Exception {
        chart.addValues("incumbent: {applicationContainers: [{name: a, image: a}], containerOrder: [orders, a]}");

        assertThat(chart.template().output()).contains("Remove 'orders' from the list");
    }
}
