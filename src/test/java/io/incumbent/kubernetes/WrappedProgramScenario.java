package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Orders.NAME;
import static io.incumbent.kubernetes.Orders.SELECTOR;

import io.incumbent.kubernetes.ApplicationClient.Responder;
import io.incumbent.kubernetes.TickRecorder.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.SoftAssertions;

/** Installs a {@link WrappedProgram}, and moves it between replicas while a client sends requests to its Service. */
final class WrappedProgramScenario {

    enum Installation {
        CHART,
        PATCH
    }

    private final SoftAssertions softly = new SoftAssertions();
    private final List<Responder> leaders = new ArrayList<>();
    private final Namespace namespace;
    private final Orders orders;
    private final ApplicationClient client;

    private WrappedProgramScenario(Namespace namespace, Orders orders, ApplicationClient client) {
        this.namespace = namespace;
        this.orders = orders;
        this.client = client;
    }

    static void run(WrappedProgram program, Installation installation, TestStores stores, Path directory)
            throws IOException {
        Orders.withNamespace(installation.name().toLowerCase(Locale.ROOT), stores, namespace -> {
            var ticks = TickRecorder.start(namespace);
            var orders = new Orders(namespace, directory);
            switch (installation) {
                case CHART -> program.installByChart(orders, directory);
                case PATCH -> program.installByPatch(orders, directory, namespace);
            }
            orders.awaitSettled();
            try (var client = new ApplicationClient(namespace, NAME, "", directory)) {
                new WrappedProgramScenario(namespace, orders, client).verify(ticks);
            }
        });
    }

    private void verify(TickRecorder ticks) throws IOException {
        leaders.add(client.awaitResponder(_ -> true));
        client.takeTraffic("installation");
        for (int round = 0; round < Cluster.ROUNDS; round++) {
            namespace.kubectl("rollout", "restart", "deployment", NAME);
            expectNoFailure("rollout");
            namespace.drain(namespace.pod(leaderPod()).node(), SELECTOR);
            expectNoFailure("drain");
            namespace.kubectl("delete", "pod", leaderPod(), "--wait=false");
            expectNoFailure("pod deletion");
        }
        namespace.getFromPod(leaderPod(), Orders.PORT, "/freeze");
        awaitNewLeader("frozen program");

        var runs = ticks.runs();
        System.out.printf("kube: %s, ticks: %s%n", namespace.name(), runs);
        softly.assertThat(runs.stream().map(Run::term))
                .as("the terms of the timer's runs, which repeat if two replicas tick at the same time")
                .isSorted()
                .doesNotHaveDuplicates()
                .containsAll(leaders.stream().map(Responder::term).toList());
        softly.assertAll();
    }

    private void expectNoFailure(String change) throws IOException {
        softly.assertThat(awaitNewLeader(change).failures())
                .as("failed requests in the %s", change)
                .isEmpty();
    }

    /** Returns all requests since the previous change, up to a second after the last old pod has disappeared. */
    private Traffic awaitNewLeader(String change) throws IOException {
        var former = leaderPod();
        client.awaitResponder(next -> !next.pod().equals(former));
        orders.awaitSettled();
        leaders.add(client.awaitResponder(next -> !next.pod().equals(former)));
        softly.assertThat(namespace.pods(SELECTOR))
                .as("pods after the %s", change)
                .allMatch(pod -> pod.restarts() == 0, "never restarted");
        return client.takeTraffic(change);
    }

    private String leaderPod() {
        return leaders.getLast().pod();
    }
}
