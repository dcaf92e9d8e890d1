package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Orders.NAME;
import static io.incumbent.kubernetes.WrappedProgram.TIMER_IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.chart.ApplicationChart;
import io.incumbent.documentation.Document;
import io.incumbent.kubernetes.TickRecorder.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** Installs the guide's setup with the chart and the image of the latest release, upgrades it, and rolls it back. */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "RELEASED_NATIVE_IMAGE", matches = ".+")
class ReleasedGuideTest {

    private static final String RELEASE = "c889c71d";
    private static final String GUIDE = "docs/guides/kubernetes-image.md";

    @TempDir
    private Path directory;

    @Test
    void upgradesAndRollsBackWithOneLeader() throws IOException {
        var images = TestImages.fromEnvironment();
        try (var stores = TestStores.start(Cluster.fromEnvironment(), images, "")) {
            Orders.withNamespace("released", stores, namespace -> {
                var ticks = TickRecorder.start(namespace);
                var orders = new Orders(namespace, directory);
                var chart = followReleasedGuide();
                deploy(orders, chart, System.getenv("RELEASED_NATIVE_IMAGE"));

                try (var client = new ApplicationClient(namespace, NAME, "", directory)) {
                    client.awaitResponder(_ -> true);
                    client.takeTraffic("installation");

                    shell("rm -r %1$s/charts/incumbent && cp -R helm/incumbent %1$s/charts"
                            .formatted(chart.directory()));
                    var dependencies = chart.directory().resolve("Chart.yaml");
                    Files.writeString(
                            dependencies,
                            Files.readString(dependencies)
                                    .replaceFirst("(?s)# Chart.yaml.*", ApplicationChart.guideBlock("# Chart.yaml")));
                    deploy(orders, chart, images.nativeImage().orElseThrow());
                    namespace.tryRun(Orders.HELM, "rollback", NAME, "--wait").expectSuccess();
                    orders.awaitSettled();
                    client.awaitRecovery();

                    assertThat(client.takeTraffic("upgrade and rollback").failures())
                            .isEmpty();
                }
                // A renamed group would start over at the same term.
                assertThat(ticks.runs())
                        .extracting(Run::term)
                        .hasSizeGreaterThanOrEqualTo(3)
                        .isSorted()
                        .doesNotHaveDuplicates();
            });
        }
    }

    private ApplicationChart followReleasedGuide() throws IOException {
        var chart = new ApplicationChart(directory.resolve(NAME));
        shell("git archive %s helm %s | tar -x -C %s".formatted(RELEASE, GUIDE, directory));
        Files.move(directory.resolve("helm/incumbent"), chart.directory().resolve("charts/incumbent"));
        chart.addIncumbent(
                releasedBlock("# Chart.yaml"),
                releasedBlock("# templates/deployment.yaml"),
                releasedBlock("# templates/service.yaml"));
        Files.writeString(chart.guideValues(), releasedBlock("# orders-values.yaml"));
        return chart;
    }

    private String releasedBlock(String start) {
        return Document.read(directory.resolve(GUIDE)).blocks().stream()
                .map(Document.Block::text)
                .filter(block -> block.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    private static void deploy(Orders orders, ApplicationChart chart, String incumbentImage) {
        orders.deploy(
                        TIMER_IMAGE,
                        "--atomic",
                        "--values=" + chart.guideValues(),
                        "--set=incumbent.run.command={/application}",
                        "--set=" + TestImages.imageValues("incumbent.", incumbentImage))
                .expectSuccess();
        orders.awaitSettled();
    }

    private static void shell(String script) {
        CommandOutput.of(List.of("sh", "-ec", script), "").expectSuccess();
    }
}
