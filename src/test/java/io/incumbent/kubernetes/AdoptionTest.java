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

    /** Makes a leader wait for a new pod, which the Recreate strategy starts only after the leader has exited. */
    private static final String SUCCESSOR_WAIT = "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR";

    private final Path directory;

    private interface Steps {
        void run(Namespace namespace, Orders orders, ApplicationClient client) throws IOException;
    }

    AdoptionTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** The overlap is a race, so the test also checks that the old ReplicaSet never grows. */
    @Test
    void adoptionAndRemovalNeverRunTwoCopies() throws IOException {
        withRunningRelease((namespace, orders, client) -> {
            var oldReplicaSet = namespace.kubectl("get", "replicasets", "-o", "jsonpath={.items[0].metadata.name}");

            assertThat(upgrade(orders, "--wait").err()).contains("raises its replicas from 1 to 2");
            adopt(namespace, orders);
            long term = awaitTermAfter(0, orders, client);
            client.takeTraffic("adoption");
            assertThat(namespace
                            .kubectl(
                                    "get",
                                    "events",
                                    "--field-selector=reason=SuccessfulCreate,involvedObject.name=" + oldReplicaSet,
                                    "-o",
                                    "name")
                            .lines())
                    .as("pods that the old ReplicaSet has created")
                    .hasSize(1);

            stopRelease(namespace);
            namespace.tryRun(Orders.HELM, "rollback", NAME, "1", "--wait").expectSuccess();
            client.awaitResponder(responder -> responder.term() == 0);

            adopt(namespace, orders); // This time, the group already has a term.
            awaitTermAfter(term, orders, client);
            assertThat(new TickRecorder(namespace).runs())
                    .extracting(run -> run.term() > 0)
                    .containsExactly(false, true, false, true);
        });
    }

    @Test
    void recreateDoesNotWaitForSuccessor() throws IOException {
        withRunningRelease((namespace, orders, client) -> {
            stopRelease(namespace);
            upgrade(orders, "--atomic --set=incumbent.strategy.type=Recreate").expectSuccess();
            long term = awaitTermAfter(0, orders, client);

            assertThat(podVariables(namespace))
                    .contains("INCUMBENT_ELECTION_GROUP")
                    .doesNotContain(SUCCESSOR_WAIT);
            namespace.kubectl("rollout", "restart", "deployment", NAME);
            term = awaitTermAfter(term, orders, client);

            // After an outage, conntrack sends some of the client's source ports to deleted pods for two minutes.
            namespace.kubectl("delete", "pod", NAME + "-client");
            try (var fresh = new ApplicationClient(namespace, NAME, "", directory)) {
                upgrade(orders, "--atomic").expectSuccess();
                awaitTermAfter(term, orders, fresh);
                assertThat(fresh.takeTraffic("next rolling upgrade").failures()).isEmpty();
            }
            assertThat(podVariables(namespace)).contains(SUCCESSOR_WAIT);
            var runs = new TickRecorder(namespace).runs();
            assertThat(runs.stream().map(Run::term)).isSorted().doesNotHaveDuplicates();
        });
    }

    /** Adds Incumbent and then a standby, as the manual describes. */
    private static void adopt(Namespace namespace, Orders orders) {
        upgrade(orders, "--set=replicaCount=1").expectSuccess();
        assertThat(namespace.pods(Orders.SELECTOR)).hasSize(1);
        upgrade(orders, "--atomic").expectSuccess();
    }

    private static void stopRelease(Namespace namespace) throws IOException {
        ApplicationChart.guideBlock("kubectl scale deployment/orders --replicas=0")
                .lines()
                .forEach(command ->
                        namespace.kubectl(command.replaceFirst("^kubectl ", "").split(" ")));
    }

    private void withRunningRelease(Steps steps) throws IOException {
        try (var stores = TestStores.start(Cluster.fromEnvironment(), TestImages.fromEnvironment(), "")) {
            Orders.withNamespace("adoption", stores, namespace -> {
                TickRecorder.start(namespace);
                var orders = new Orders(namespace, directory);
                orders.deploy(TIMER_IMAGE, "--wait", "--set=resources.requests.cpu=100m")
                        .expectSuccess();
                orders.wrapCommand();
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
