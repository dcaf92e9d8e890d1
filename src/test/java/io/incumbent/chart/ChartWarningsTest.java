package io.incumbent.chart;

import static io.incumbent.chart.ApplicationChart.DEPLOYMENT;
import static io.incumbent.chart.ApplicationChart.SERVICE;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the warnings about a wrapped command in the release notes. */
@NeedsServers
@Tag("helm")
class ChartWarningsTest {

    private static final String NO_PROXY = "incumbent.incumbent.proxy.port=,incumbent.incumbent.proxy.target=";

    @TempDir
    private Path directory;

    private ApplicationChart chart;

    @BeforeEach
    void createChart() throws Exception {
        chart = ApplicationChart.create(directory);
        chart.wrapCommand();
    }

    @Test
    void guideNeedsNoWarning() throws Exception {
        assertThat(chart.notes()).doesNotContain("WARNING");
        assertThat(chart.notes(NO_PROXY, "resources.limits.cpu=250m")).doesNotContain("WARNING");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            resources.limits.cpu=0.2 | has a CPU limit of 450m
            incumbent.incumbent.routing=endpointslice | has no endpoints
            """)
    void warnsAboutValue(String value, String warning) throws Exception {
        assertThat(chart.notes(value)).containsOnlyOnce("WARNING").contains(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            targetPort: http | targetPort: 3000 | bypasses the proxy
            service: leader | service: orders | has no endpoints
            Addresses: true | Addresses: false | Set publishNotReadyAddresses
            """)
    void warnsAboutMistakeInService(String correct, String mistake, String warning) throws Exception {
        chart.edit(SERVICE, text -> text.replace(correct, mistake));

        assertThat(chart.notes()).containsOnlyOnce("WARNING").contains(warning);
    }

    @Test
    void acceptsHeadlessServiceOfStatefulSetAndSocketOfNode() throws Exception {
        chart.edit(
                DEPLOYMENT,
                text -> text.replace("kind: Deployment", "kind: StatefulSet")
                        .replace("\nspec:", "\nspec:\n  serviceName: demo-orders"));
        chart.edit(
                SERVICE,
                text -> text.replace("incumbent.io/service: leader", "")
                        .replace("\nspec:", "\nspec:\n  clusterIP: None"));
        chart.addValues("""
                volumes: [{name: engine, hostPath: {path: /run/docker.sock, type: Socket}}]
                volumeMounts: [{name: engine, mountPath: /run/docker.sock}]
                """);

        assertThat(chart.notes(NO_PROXY)).doesNotContain("The Service", "volume");
    }

    @Test
    void warnsAboutServicePortThatReachesStandbys() throws Exception {
        var warning = "The Service 'demo-orders' also sends its port 3000 to standbys";
        assertThat(chart.notes(NO_PROXY, "incumbent.incumbent.routing=readiness"))
                .contains(warning);

        chart.edit(SERVICE, text -> text.replaceAll(".*(incumbent.io/service|publishNotReady).*\n", ""));
        assertThat(chart.notes(NO_PROXY)).contains(warning);
        assertThat(chart.notes(NO_PROXY, "incumbent.incumbent.routing=readiness"))
                .doesNotContain("WARNING");
        assertThat(chart.notes()).doesNotContain("WARNING");

        chart.edit(SERVICE, text -> text.replace("targetPort: http", "targetPort: 3000"));
        assertThat(chart.notes()).contains(warning);
    }

    @Test
    void incumbentsOwnNotesWarnAboutUnroutedPort() throws Exception {
        var values =
                "image.runtime=native,bundled.enabled=true,run.container=a,run.command={a},incumbent.routing=label,"
                        + "applicationContainers[0].name=a,applicationContainers[0].image=a,"
                        + "applicationContainers[0].ports[0].containerPort=1883,"
                        + "applicationContainers[0].ports[1].containerPort=3000,"
                        + "incumbent.proxy.port=8081,incumbent.proxy.target=http://localhost:3000";

        assertThat(HelmChart.notes(directory.resolve("copy"), List.of("--set", values)))
                .containsOnlyOnce("WARNING")
                .contains("The port 1883/TCP");
    }
}
