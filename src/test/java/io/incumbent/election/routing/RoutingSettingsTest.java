package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.config.TestConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoutingSettingsTest {

    private static final Map<String, String> CHART_SETTINGS = Map.of(
            "incumbent.kubernetes.namespace", "shop",
            "incumbent.kubernetes.pod-name", "web-0",
            "incumbent.kubernetes.pod-uid", "9e3b",
            "incumbent.kubernetes.pod-ips", "2001:db8::7,198.18.1.7",
            "incumbent.kubernetes.node-name", "node-1",
            "incumbent.kubernetes.service", "web",
            "incumbent.kubernetes.pod-selector", "app=web,tier=front");

    @TempDir
    Path directory;

    private static RoutingSettings settings(Map<String, String> values, Map<String, String> environment) {
        return new RoutingSettings(
                Mode.ENDPOINTSLICE, TestConfig.of(KubernetesConfig.class, values), 8080, environment::get);
    }

    private static List<LeaderSlice> slices(RoutingSettings settings) {
        return settings.slices(settings.services().getLast());
    }

    private RoutingSettings withApplication(String service, String ports) throws IOException {
        var prefix = "incumbent.kubernetes.application-";
        return settings(withMountedToken(prefix + "service", service, prefix + "ports", ports), Map.of());
    }

    private static Map<String, String> chartSettingsWithout(String key) {
        var values = new HashMap<>(CHART_SETTINGS);
        values.remove("incumbent.kubernetes." + key);
        return values;
    }

    private Map<String, String> withMountedToken(String... overrides) throws IOException {
        Files.writeString(directory.resolve("token"), "t");
        var values = new HashMap<>(CHART_SETTINGS);
        values.put("incumbent.kubernetes.credentials", directory.toString());
        for (int i = 0; i < overrides.length; i += 2) {
            values.put(overrides[i], overrides[i + 1]);
        }
        return values;
    }

    @Test
    void defaultsToReadinessMode() {
        assertThat(TestConfig.of(RoutingConfig.class, Map.of()).mode()).isEqualTo(Mode.READINESS);
        assertThat(TestConfig.of(RoutingConfig.class, Map.of("incumbent.routing", "endpointslice"))
                        .mode())
                .isEqualTo(Mode.ENDPOINTSLICE);
    }

    @Test
    void alwaysCreatesIpv4AndIpv6Slices() {
        assertThat(slices(settings(CHART_SETTINGS, Map.of())))
                .extracting(LeaderSlice::name, LeaderSlice::address)
                .containsExactly(
                        tuple("web-leader-ipv4", Optional.of("198.18.1.7")),
                        tuple("web-leader-ipv6", Optional.of("2001:db8::7")));
        var ipv4Only = new HashMap<>(CHART_SETTINGS);
        ipv4Only.put("incumbent.kubernetes.pod-ips", "198.18.1.7");
        assertThat(slices(settings(ipv4Only, Map.of())).getLast().address()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace", "pod-name", "pod-uid", "pod-ips", "node-name", "service"})
    void reportsMissingKey(String key) {
        var settings = settings(chartSettingsWithout(key), Map.of());

        assertThatThrownBy(() -> slices(settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("incumbent.routing is endpointslice, which requires incumbent.kubernetes." + key
                        + ", but that setting is missing");
    }

    @Test
    void acceptsSingleUnnamedApplicationPort() throws IOException {
        assertThat(slices(withApplication("orders", "3000")).getFirst().ports())
                .containsExactly(new SlicePort("", 3000, "TCP"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders | ''           | Set incumbent.kubernetes.application-ports too
            ''     | http=80      | Set incumbent.kubernetes.application-service too
            web    | http=80      | differs from incumbent.kubernetes.service
            a/b    | http=80      | must be a Service name
            orders | http=0       | contains 'http=0'
            orders | http=65536   | contains 'http=65536'
            orders | http=80/HTTP | TCP, UDP or SCTP
            orders | a=80,a=81    | unique name
            orders | a=80,81      | unique name
            """)
    void rejectsInvalidApplicationService(String service, String ports, String message) throws IOException {
        assertThatThrownBy(withApplication(service, ports)::services).hasMessageContaining(message);
    }

    @Test
    void reportsMissingPodSelector() {
        assertThat(settings(CHART_SETTINGS, Map.of()).podSelector()).isEqualTo("app=web,tier=front");
        assertThatThrownBy(() ->
                        settings(chartSettingsWithout("pod-selector"), Map.of()).podSelector())
                .hasMessageContaining("incumbent.kubernetes.pod-selector");
    }

    @ParameterizedTest
    @CsvSource({"10.96.0.1, https://10.96.0.1:443", "2001:db8::1, https://[2001:db8::1]:443"})
    void readsApiUrlFromEnvironmentUnlessConfigured(String host, String url) throws IOException {
        var environment = Map.of("KUBERNETES_SERVICE_HOST", host, "KUBERNETES_SERVICE_PORT", "443");

        assertThat(settings(withMountedToken(), environment).apiUrl()).hasToString(url);
        assertThat(settings(withMountedToken("incumbent.kubernetes.api-url", "http://localhost:8001"), environment)
                        .apiUrl())
                .hasToString("http://localhost:8001");
    }

    @Test
    void rejectsInvalidSettingsWithGuidance() throws IOException {
        assertThatThrownBy(settings(CHART_SETTINGS, Map.of())::apiUrl)
                .hasMessageContaining("automountServiceAccountToken");
        assertThatThrownBy(settings(withMountedToken(), Map.of())::apiUrl)
                .hasMessageContaining("Run this instance in a pod");
        assertThatThrownBy(settings(withMountedToken("incumbent.kubernetes.api-url", "kube:443"), Map.of())::apiUrl)
                .hasMessageContaining("'kube:443': it must be an http or https URL with a host");
        assertThatThrownBy(settings(withMountedToken("incumbent.kubernetes.port", "0"), Map.of())::services)
                .hasMessageContaining("incumbent.kubernetes.port is 0");
    }
}
