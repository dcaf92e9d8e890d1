package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Orders.NAME;
import static io.incumbent.kubernetes.WrappedProgram.TIMER_IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.chart.ApplicationChart;
import io.incumbent.kubernetes.TickRecorder.Run;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds Incumbent to a release that is serving requests, with the version of Helm that {@code HELM} names. */
@NeedsCluster
class AdoptionTest {

    private static final String MISSING_IMAGE =
            "--timeout=15s --set=incumbent.image.tag=missing,incumbent.image.pullPolicy=Never";

    /** Makes a leader wait for a new pod, which the Recreate strategy starts only after the leader has exited. */
    private static final String SUCCESSOR_WAIT = "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR";

    private final Path directory;

    private interface Steps {
        void run(Namespace namespace, Orders orders, ApplicationClient client) throws IOException;
    }

    AdoptionTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void rollingAdoptionKeepsOldPodServingUntilItSucceeds() throws IOException {
        withRunningRelease((_, orders, client) -> {
            assertThat(upgrade(orders, "--wait " + MISSING_IMAGE).succeeded()).isFalse();
            client.awaitResponder(responder -> responder.term() == 0);
            assertThat(client.takeTraffic("missing image").failures()).isEmpty();

            upgrade(orders, "--wait").expectSuccess();
            awaitTermAfter(0, orders, client);
            client.takeTraffic("rolling adoption");
        });
    }

    @Test
    void recreateNeitherOverlapsNorWaitsForSuccessor() throws IOException {
        withRunningRelease((namespace, orders, client) -> {
            var options =
                    ApplicationChart.guideBlock("helm upgrade orders").strip().replaceFirst(".*run.yaml ", "");
            if (!namespace
                    .tryRun(Orders.HELM, "version", "--short")
                    .expectSuccess()
                    .startsWith("v3")) {
                assertThat(upgrade(orders, options).err()).contains("spec.strategy.rollingUpdate");
                client.awaitResponder(responder -> responder.term() == 0);
                assertThat(client.takeTraffic("rejected upgrade").failures()).isEmpty();
                options += " --server-side=false";
            }
            assertThat(upgrade(orders, options + " " + MISSING_IMAGE).err()).contains("rolled back");
            client.awaitResponder(responder -> responder.term() == 0);
            client.takeTraffic("missing image with Recreate");

            upgrade(orders, options).expectSuccess();
            long term = awaitTermAfter(0, orders, client);
            client.takeTraffic("adoption with Recreate");

            assertThat(podVariables(namespace))
                    .contains("INCUMBENT_ELECTION_GROUP")
                    .doesNotContain(SUCCESSOR_WAIT);
            namespace.kubectl("rollout", "restart", "deployment", NAME);
            term = awaitTermAfter(term, orders, client);
            client.takeTraffic("rollout with Recreate");

            // After an outage, conntrack sends some of the client's source ports to deleted pods for two minutes.
            namespace.kubectl("delete", "pod", NAME + "-client");
            try (var fresh = new ApplicationClient(namespace, NAME, "", directory)) {
                upgrade(orders, "--atomic").expectSuccess();
                awaitTermAfter(term, orders, fresh);
                assertThat(fresh.takeTraffic("next rolling upgrade").failures()).isEmpty();
            }
            assertThat(podVariables(namespace)).contains(SUCCESSOR_WAIT);
            var runs = new TickRecorder(namespace).runs();
            assertThat(runs.stream().map(Run::term).dropWhile(number -> number == 0))
                    .isNotEmpty()
                    .isSorted()
                    .doesNotHaveDuplicates();
        });
    }

    private void withRunningRelease(Steps steps) throws IOException {
        try (var stores = TestStores.start(Cluster.fromEnvironment(), TestImages.fromEnvironment(), "")) {
            Orders.withNamespace("adoption", stores, namespace -> {
                TickRecorder.start(namespace);
                var orders = new Orders(namespace, directory);
                orders.deploy(TIMER_IMAGE, "--wait", "--set=resources.requests.cpu=100m")
                        .expectSuccess();
                orders.followGuide("run.yaml");
                try (var client = new ApplicationClient(namespace, NAME, "", directory)) {
                    client.awaitResponder(_ -> true);
                    client.takeTraffic("installation");
                    steps.run(namespace, orders, client);
                }
            });
        }
    }

    private static CommandOutput upgrade(Orders orders, String options) {
        var values = "--set=incumbent.run.command={/application},incumbent.upgradeCheck.stableSeconds=5";
        return orders.deploy(TIMER_IMAGE, (values + " " + options).split(" "));
    }

    private static String podVariables(Namespace namespace) {
        return namespace.kubectl(
                "get", "deployment", NAME, "-o", "jsonpath={.spec.template.spec.containers[*].env[*].name}");
    }

    private static long awaitTermAfter(long term, Orders orders, ApplicationClient client) throws IOException {
        client.awaitResponder(responder -> responder.term() > term);
        orders.awaitSettled();
        return client.awaitResponder(responder -> responder.term() > term).term();
    }
}
