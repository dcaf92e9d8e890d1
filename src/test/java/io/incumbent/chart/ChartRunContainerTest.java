package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static io.incumbent.chart.Manifests.names;
import static io.incumbent.chart.Manifests.toStringMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.stores.NeedsServers;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the chart translates the probes, resources and other fields of a wrapped container. */
@NeedsServers
@Tag("helm")
class ChartRunContainerTest {

    private static final YAMLMapper YAML = new YAMLMapper();

    private static List<String> arguments(String fields, String... values) throws Exception {
        var container = YAML.readTree("name: app\nimage: app\ncommand: [serve]\n" + fields);
        var base = "stores.existingSecret=stores,image.runtime=native,run.container=app,";
        return List.of(
                "--set-json=applicationContainers=[" + container + "]", "--set=" + base + String.join(",", values));
    }

    private static JsonNode wrap(String fields, String... values) throws Exception {
        return HelmChart.render(arguments(fields, values)).instance().container();
    }

    /** Returns the probe options, with single quotes for readability. */
    private static Stream<String> probes(JsonNode container) {
        return container
                .path("command")
                .valueStream()
                .map(word -> word.asText().replace('"', '\''))
                .filter(word -> word.contains("-probe="));
    }

    private static Stream<String> timings(JsonNode container) {
        return Stream.of("HEALTH_INTERVAL", "HEALTH_TIMEOUT", "HEALTH_FAILURE_THRESHOLD", "START_TIMEOUT")
                .map(name -> environment(container).getOrDefault("INCUMBENT_APPLICATION_" + name, "unset"));
    }

    @Test
    void keepsContainersOwnFields() throws Exception {
        var fields = """
                args: [--name, $(NAME)]
                workingDir: /data
                envFrom: [{secretRef: {name: app}}]
                securityContext: {runAsUser: 0, runAsNonRoot: false}
                lifecycle: {preStop: {exec: {command: [/bin/sh, -c, sleep 5]}}, postStart: {sleep: {seconds: 1}}}
                """;

        var container = wrap(fields + "ports: [{name: http, containerPort: 80}]");

        assertThat(container.properties()).containsAll(YAML.readTree(fields).properties());
        assertThat(container.path("command"))
                .map(JsonNode::asText)
                .endsWith("--stop-timeout=30s", "--exit-zero=failure", "--exit-on-failure", "--", "serve");
        assertThat(names(container.path("ports"))).containsExactly("http", "incumbent-http", "incumbent-mgmt");
        assertThat(timings(container)).containsOnly("unset");
    }

    @Test
    void addsOnlyVariablesThatProgramDoesNotSee() throws Exception {
        var environment = environment(wrap(
                "env: [{name: QUARKUS_HTTP_PORT, value: '80'}]",
                "ports.http=8090,stores.tls.database.secret=a,stores.tls.redis.secret=b,incumbent.routing=label",
                "extraEnv[0].name=QUARKUS_A,extraEnv[1].name=QUARKUS_B,extraEnv[1].value=$(QUARKUS_A) $$(QUARKUS_A)"));

        assertThat(environment.keySet())
                .filteredOn(name -> !name.startsWith("INCUMBENT_"))
                .hasSize(1);
        assertThat(environment)
                .containsEntry("QUARKUS_HTTP_PORT", "80")
                .containsEntry("INCUMBENT_QUARKUS_HTTP_PORT", "8090")
                .containsEntry("INCUMBENT_QUARKUS_B", "$(INCUMBENT_QUARKUS_A) $$(QUARKUS_A)");
    }

    @Test
    void translatesEachProbe() throws Exception {
        var container = wrap("""
                ports: [{name: web, containerPort: 80}]
                startupProbe: {httpGet: null, tcpSocket: {port: web}, failureThreshold: 30}
                livenessProbe: {exec: {command: [check]}, periodSeconds: 5, timeoutSeconds: 2, failureThreshold: 4}
                readinessProbe: {httpGet: {port: 81, host: a, scheme: HTTPS, httpHeaders: [{name: B, value: c}]}}
                """);

        assertThat(probes(container))
                .containsExactly(
                        "--startup-probe={'tcpSocket':{'host':'$(INCUMBENT_POD_IP)','port':80},'timeoutSeconds':1}",
                        "--liveness-probe={'exec':{'command':['check']},'timeoutSeconds':2}",
                        "--readiness-probe={'httpGet':{'host':'a','httpHeaders':[{'name':'B','value':'c'}],"
                                + "'port':81,'scheme':'HTTPS'},'timeoutSeconds':1}");
        assertThat(timings(container)).containsExactly("5s", "2s", "4", "300s");
        assertThat(environment(container)).containsKey("INCUMBENT_POD_IP");
    }

    @Test
    void livenessProbeHasKubernetesDefaultsAndLimitsStartup() throws Exception {
        assertThat(timings(wrap("livenessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 15}")))
                .containsExactly("10s", "1s", "3", "45s");
    }

    @Test
    void delaysOnlyLivenessAndTcpProbes() throws Exception {
        var container = wrap("""
                startupProbe: {httpGet: {port: 80}, initialDelaySeconds: 7}
                livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 8}
                readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 9}
                """);

        assertThat(String.join(" ", probes(container).toList()))
                .contains("'initialDelaySeconds':8", "'initialDelaySeconds':9")
                .doesNotContain("'initialDelaySeconds':7");
        assertThat(timings(container)).endsWith("37s");
    }

    @Test
    void rejectsHostPortThatBypassesProxy() throws Exception {
        var arguments = arguments(
                "ports: [{containerPort: 53, hostPort: 53}, {containerPort: 80, hostPort: 80}]",
                "incumbent.proxy.port=8081,incumbent.proxy.target=http://localhost");

        assertThat(HelmChart.template(arguments).output()).contains("hostPort 80, which bypasses the proxy");
    }

    @Test
    void explicitSettingsTakePrecedence() throws Exception {
        var container = wrap(
                "livenessProbe: {grpc: {port: 80}}\nreadinessProbe: {exec: {command: [check]}}",
                "incumbent.application.health-url=http://localhost/,incumbent.application.health-timeout=4s",
                "extraEnv[0].name=INCUMBENT_APPLICATION_START_TIMEOUT,extraEnv[0].value=9m");

        assertThat(probes(container)).containsExactly("--readiness-probe={'exec':{'command':['check']}}");
        assertThat(timings(container)).containsExactly("10s", "4s", "3", "9m");
    }

    @Test
    void expandsReferencesLikeKubeletAndEscapesResult() throws Exception {
        var container = wrap("""
                env: [{name: A, value: 'x"$'}, {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
                livenessProbe: {exec: {command: [$(A), $$(A), $(B), $(date), $A, $(]}}
                readinessProbe: {httpGet: {host: a, port: 80, path: /$(A)$$}}
                """);

        assertThat(String.join(" ", probes(container).toList()))
                .contains("['x\\'$$','$$(A)','','$$(date)','$$A','$$(']", "'/$$(A)$$$$'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            null | {requests: {cpu: 250m, memory: 128Mi}}
            {requests: {cpu: 0.1, memory: 1.5Gi}} | {requests: {cpu: 350m, memory: 1664Mi}}
            {requests: {cpu: 2, memory: 1073741824}} | {requests: {cpu: 2250m, memory: 1152Mi}}
            {requests: {cpu: '.5', memory: '129e6'}} | {requests: {cpu: 750m, memory: 252Mi}}
            {limits: {cpu: 500m, memory: 1G}} | {requests: {}, limits: {cpu: 750m, memory: 1082Mi}}
            {requests: {cpu: 0}, limits: {cpu: 1}} | {requests: {cpu: 250m, memory: 128Mi}, limits: {cpu: 1250m}}
            {limits: {cpu: '0', memory: 1024Ki}} | {requests: {cpu: 250m}, limits: {memory: 129Mi}}
            """)
    void addsResourcesWithoutIntroducingLimit(String own, String expected) throws Exception {
        var pod = HelmChart.render(arguments("resources: " + own)).instance().spec();

        assertThat(pod.findValues("resources")).hasSize(2).containsOnly(YAML.readTree(expected));
    }

    @Test
    void addsStorageForBinaryAndKeepsOtherResources() throws Exception {
        var container = wrap("resources: {limits: {ephemeral-storage: 50Mi, example.com/gpu: 1}}");

        assertThat(toStringMap(container.at("/resources/limits")))
                .isEqualTo(Map.of("ephemeral-storage", "178Mi", "example.com/gpu", "1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            livenessProbe: {grpc: {port: 80}} | grpc_health_probe
            startupProbe: {tcpSocket: {port: web}} | a name from the container
            readinessProbe: {tcpSocket: {port: 1}, httpGet: {port: 1}} | has 2 handlers
            livenessProbe: {httpGet: {port: 1, protocol: HTTP2}} | sets httpGet.protocol
            livenessProbe: {httpGet: {port: 1, scheme: https}} | Use HTTP or HTTPS
            livenessProbe: {exec: {command: []}} | List the program
            startupProbe: {tcpSocket: {port: 1}, failureThreshold: 9000} | Set incumbent.application.start-timeout
            lifecycle: {preStop: {exec: {command: [sh, -c, sleep 5; kill 1]}}} | has a preStop hook
            lifecycle: {postStart: {httpGet: {port: 1}}} | has a postStart hook
            lifecycle: {stopSignal: SIGUSR1} | sets lifecycle.stopSignal
            livenessProbe: {httpGet: {port: 8080}} | Set ports.http to a free port
            stdin: true | sets stdin or tty
            env: [{name: INCUMBENT_ROUTING}] | in its env
            ports: [{name: incumbent-http, containerPort: 1}] | in its ports
            volumeMounts: [{name: a, mountPath: /run/incumbent/}] | in its volumeMounts
            resources: {limits: {memory: 1GB}} | Use a Kubernetes quantity
            """)
    void rejectsFieldsThatCannotWork(String fields, String message) throws Exception {
        assertThat(HelmChart.template(arguments(fields)).output()).contains(message);
    }
}
