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

    private static final String ALL_PODS_SERVICE = """
            apiVersion: v1
            kind: Service
            metadata: {name: all-pods}
            spec: {selector: {app.kubernetes.io/name: orders}, ports: [{port: 3000, targetPort: 8081}]}
            """;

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
                new WrappedProgramScenario(namespace, orders, client).verify(installation, ticks, directory);
            }
        });
    }

    private void verify(Installation installation, TickRecorder ticks, Path directory) throws IOException {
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
        if (installation == Installation.CHART) {
            orders.stepDown();
            expectNoFailure("step-down");
        }
        if (namespace.cluster().hasNodeAccess()) {
            crashFailsOnlyRequestsInProgress(directory);
        }
        var frozen = namespace.pod(leaderPod());
        namespace.getFromPod(frozen.name(), Orders.PORT, "/freeze");
        softly.assertThat(namespace.awaitExit(frozen))
                .as("the exit code after a freeze")
                .isNotZero();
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

    /** A second Service includes the standby, so the crashed pod has to leave it before its proxy closes. */
    private void crashFailsOnlyRequestsInProgress(Path directory) throws IOException {
        namespace.apply(ALL_PODS_SERVICE);
        try (var second = new ApplicationClient(namespace, "all-pods", "", directory)) {
            second.awaitResponder(_ -> true);
            second.takeTraffic("new Service");
            var crashed = namespace.pod(leaderPod());
            long deadSince = namespace.cluster().kill(crashed, "INCUMBENT_TERM").toEpochMilli();

            softly.assertThat(namespace.awaitExit(crashed))
                    .as("the exit code after SIGKILL")
                    .isEqualTo(137);
            var traffic = awaitNewLeader("crash");
            second.awaitRecovery();
            for (var each : List.of(traffic, second.takeTraffic("crash, Service with standbys"))) {
                softly.assertThat(each.failures())
                        .as("failed requests after the crash")
                        .allMatch(request -> request.status() == 502, "sent to the program")
                        .allMatch(request -> request.sentMillis() <= deadSince, "sent by " + deadSince);
            }
        }
    }

    private void expectNoFailure(String change) throws IOException {
        softly.assertThat(awaitNewLeader(change).failures())
                .as("failed requests in the %s", change)
                .isEmpty();
        softly.assertThat(namespace.pods(SELECTOR))
                .as("pods after the %s", change)
                .allMatch(pod -> pod.restarts() == 0, "never restarted");
    }

    /** Returns all requests since the previous change, up to a second after the last old pod has disappeared. */
    private Traffic awaitNewLeader(String change) throws IOException {
        var former = leaderPod();
        client.awaitResponder(next -> !next.pod().equals(former));
        orders.awaitSettled();
        leaders.add(client.awaitResponder(next -> !next.pod().equals(former)));
        return client.takeTraffic(change);
    }

    private String leaderPod() {
        return leaders.getLast().pod();
    }
}
