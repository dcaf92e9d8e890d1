package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the chart does for {@code incumbent.application.socket}. */
@NeedsServers
@Tag("helm")
class ChartSessionsTest {

    private static final String PATH = "/run/incumbent/session.sock";
    private static final String BASE = "stores.existingSecret=stores,extraContainers[0].name=proxy,"
            + "extraContainers[0].image=proxy,applicationContainers[0].image=app,"
            + "applicationContainers[0].name=app,applicationContainers[0].env[0].name=A,"
            + "applicationContainers[0].env[0].value=b";
    private static final String WITH_SOCKET = BASE + ",incumbent.application.socket=" + PATH;

    private static JsonNode podSpec(String values) throws Exception {
        return HelmChart.render(List.of("--set", values)).instance().spec();
    }

    private static int gracePeriod(String values) throws Exception {
        return podSpec(values).path("terminationGracePeriodSeconds").asInt();
    }

    @Test
    void sharesTheSocketWithApplicationContainersOnly() throws Exception {
        var spec = podSpec(WITH_SOCKET);
        var application = spec.at("/initContainers/1");

        assertThat(environment(application)).isEqualTo(Map.of("A", "b", "INCUMBENT_APPLICATION_SOCKET", PATH));
        assertThat(Manifests.toStringMap(application.at("/volumeMounts/0")))
                .isEqualTo(Map.of("name", "runtime-directory", "mountPath", "/run/incumbent", "readOnly", "true"));
        assertThat(spec.at("/initContainers/0").has("volumeMounts")).isFalse();
        assertThat(spec.at("/securityContext/fsGroup").asInt()).isEqualTo(1001);
    }

    @Test
    void sharesNothingWithoutASocket() throws Exception {
        assertThat(podSpec(BASE).at("/initContainers/1").has("volumeMounts")).isFalse();
        assertThat(podSpec(BASE).path("securityContext").has("fsGroup")).isFalse();
    }

    @Test
    void gracePeriodIncludesTheStopTimeoutAndTheTtl() throws Exception {
        assertThat(gracePeriod(WITH_SOCKET)).isEqualTo(gracePeriod(BASE) + 10 + 9);
        assertThat(gracePeriod(WITH_SOCKET + ",incumbent.application.stop-timeout=2m,incumbent.election.ttl=30s"))
                .isEqualTo(gracePeriod(BASE) + 120 + 30);
    }

    @ParameterizedTest
    @CsvSource({
        "incumbent.application.socket=/tmp/s, shares only /run/incumbent",
        "incumbent.application.stop-timeout=PT1M, a whole number with a unit"
    })
    void rejectsValuesThatItCannotHonor(String value, String message) throws Exception {
        assertThat(HelmChart.template(List.of("--set", WITH_SOCKET, "--set", value))
                        .output())
                .contains(message);
    }
}
