package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.chart.ApplicationChart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The example of docs/guides/kubernetes-image.md: an application whose chart is the output of {@code helm create}. */
final class Orders {

    static final String NAME = "orders";
    static final String SELECTOR = "app.kubernetes.io/name=orders";
    static final int PORT = 3000;
    static final String HELM = System.getenv().getOrDefault("HELM", "helm");

    private final Namespace namespace;
    private final ApplicationChart chart;
    private final List<String> guideArguments = new ArrayList<>();

    interface Steps {
        void run(Namespace namespace) throws IOException;
    }

    /** Creates the chart in the given directory, without Incumbent. */
    Orders(Namespace namespace, Path directory) {
        this.namespace = namespace;
        chart = new ApplicationChart(directory.resolve(NAME));
        namespace.tryRun(HELM, "create", chart.directory().toString()).expectSuccess();
    }

    /** Runs the steps in a new namespace that has the Secret {@code stores}, and adds diagnostics to any failure. */
    static void withNamespace(String prefix, TestStores stores, Steps steps) throws IOException {
        // The output of `helm create` does not meet the restricted Pod Security Standard.
        try (var namespace = Namespace.create(Cluster.fromEnvironment(), prefix, "baseline")) {
            try {
                stores.createSecretsIn(namespace);
                steps.run(namespace);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + "\n" + namespace.diagnostics(SELECTOR), e);
            }
        }
    }

    /** Adds Incumbent to the chart, with a session and an {@code applicationService}. */
    void followGuide() throws IOException {
        chart.followGuide();
        useDependency();
    }

    /** Adds Incumbent to the chart with a wrapped command, and keeps its Service. */
    void wrapCommand() throws IOException {
        chart.wrapCommand();
        useDependency();
    }

    /** Adds Incumbent to the chart with only {@code run} and the required values, and leaves its Service unchanged. */
    void wrapWithDefaults() throws IOException {
        chart.wrapWithDefaults();
        useDependency();
    }

    private void useDependency() throws IOException {
        var checkout = Files.createSymbolicLink(
                chart.directory().resolveSibling("incumbent"), Path.of("").toAbsolutePath());
        namespace
                .tryRun(
                        HELM,
                        "dependency",
                        "update",
                        "--skip-refresh",
                        chart.directory().toString())
                .expectSuccess();
        Files.delete(checkout);
        guideArguments.add("--values=" + chart.guideValues());
        guideArguments.addAll(TestImages.fromEnvironment().helmArguments("incumbent."));
    }

    /** Installs or upgrades the release. */
    CommandOutput deploy(String image, String... arguments) {
        return helm(List.of("upgrade", "--install"), image, arguments);
    }

    String template(String image, String... arguments) {
        return helm(List.of("template", "--skip-tests"), image, arguments).expectSuccess();
    }

    private CommandOutput helm(List<String> subcommand, String image, String... arguments) {
        var command = new ArrayList<>(subcommand);
        command.addAll(List.of(NAME, chart.directory().toString(), "--set=service.port=" + PORT));
        command.addAll(guideArguments);
        command.add("--set-string=image.repository=" + image.replace(":", ",image.tag="));
        command.addAll(List.of(arguments));
        return namespace.tryRun(HELM, command.toArray(String[]::new));
    }

    /** Asserts that only a leader and a standby are left, and returns the name of the leader's pod. */
    String assertLeaderAndStandby() {
        var pods = namespace.pods(SELECTOR);
        assertThat(pods).hasSize(2).noneMatch(Pod::terminating);
        assertThat(podsThatAccept("/follower", pods)).hasSize(1);
        var leaders = podsThatAccept("/leader", pods);
        assertThat(leaders).hasSize(1);
        pods.forEach(namespace::keepLogs); // The next change deletes the pods whose logs would explain its failure.
        return leaders.getFirst();
    }

    void awaitLeaderAndStandby() {
        await("a leader and a standby").atMost(Duration.ofMinutes(3)).untilAsserted(this::assertLeaderAndStandby);
    }

    private List<String> podsThatAccept(String path, List<Pod> pods) {
        return pods.stream()
                .map(Pod::name)
                .filter(name -> namespace.tryGetFromPod(name, 8080, path).succeeded())
                .toList();
    }

    /** Waits until only a leader and a standby are left, and the Service routes only to the leader. */
    void awaitSettled() {
        await("a leader and a standby").atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
            var leader = assertLeaderAndStandby();
            assertThat(namespace.pods(SELECTOR)).allMatch(Pod::ready);
            assertThat(namespace.readyEndpoints(NAME)).containsExactly(leader);
        });
    }

    /** Follows the guide to enable operator commands. Call this before the installation. */
    void enableOperatorCommands() throws IOException {
        var command = ApplicationChart.guideBlock("kubectl create secret generic operators");
        namespace.cluster().run("sh", "-c", command.strip() + " --namespace " + namespace.name());
        chart.addValues(ApplicationChart.guideBlock("# operators.yaml"));
    }

    /** Runs the guide's command for a switchover. */
    void stepDown() throws IOException {
        var command = ApplicationChart.guideBlock("kubectl exec deployment/orders -- /.incumbent/incumbent step-down");
        namespace.kubectl(command.strip().replaceFirst("^kubectl ", "").split(" "));
    }
}
