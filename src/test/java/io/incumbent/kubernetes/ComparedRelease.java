package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static io.incumbent.kubernetes.Orders.NAME;
import static io.incumbent.kubernetes.Orders.SELECTOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.kubernetes.ApplicationClient.Responder;
import io.incumbent.kubernetes.TickRecorder.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One column of the comparison: an HTTP or TCP application, as one plain replica or set up as the guide describes. */
final class ComparedRelease implements AutoCloseable {

    enum Protocol {
        HTTP,
        TCP
    }

    /** The clients and the stores run on this node, which is never drained or lost. */
    static final String SAFE_NODE = "node-1";

    /** Kubernetes evicts the pods of an unreachable node after five minutes. */
    private static final Duration TIMEOUT = Duration.ofMinutes(8);

    /** The pods of each revision run on different nodes. */
    private static final String VALUES = """
            resources: {requests: {cpu: 100m}}
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [%s]}]]
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector: {matchLabels: {app.kubernetes.io/name: orders}}
                  matchLabelKeys: [pod-template-hash]
            incumbent: {run: {command: [/application]}}
            """.formatted(SAFE_NODE);

    private static final List<String> TCP_ARGUMENTS = List.of(
            "--set=service.port=3002,incumbent.incumbent.proxy.port=,incumbent.incumbent.proxy.target=",
            "--set=livenessProbe.httpGet=null,livenessProbe.exec.command={/application,probe}",
            "--set=readinessProbe.httpGet=null,readinessProbe.exec.command={/application,probe}");

    final Protocol protocol;
    final boolean wrapped;
    private final Path directory;
    private final Namespace namespace;
    private final Orders orders;
    private @Nullable ApplicationClient client;
    private @Nullable Responder active;

    ComparedRelease(Protocol protocol, boolean wrapped, Cluster cluster, Path parent) throws IOException {
        this.protocol = protocol;
        this.wrapped = wrapped;
        directory = Files.createDirectory(parent.resolve(toString()));
        namespace = Namespace.create(cluster, toString(), "baseline");
        orders = new Orders(namespace, directory);
    }

    void install(TestStores stores) throws IOException {
        stores.createSecretsIn(namespace);
        TickRecorder.start(namespace, SAFE_NODE);
        if (wrapped) {
            orders.wrapCommand();
            orders.enableOperatorCommands();
        }
        Files.writeString(directory.resolve("values.yaml"), VALUES);
        upgrade("service").expectSuccess();
        awaitSettled();
    }

    CommandOutput upgrade(String version, String... options) {
        var arguments = new ArrayList<>(List.of("--atomic", "--values=" + directory.resolve("values.yaml")));
        if (protocol == Protocol.TCP) {
            arguments.addAll(TCP_ARGUMENTS);
        }
        arguments.addAll(List.of(options));
        return orders.deploy(TestImages.APPLICATION + ":" + version, arguments.toArray(String[]::new));
    }

    CommandOutput helmTest() {
        return namespace.tryRun(Orders.HELM, "test", NAME, "--filter=!name=orders-test-connection");
    }

    /** Each event gets a new client, so that the connection tracking of an earlier outage cannot affect it. */
    void startClient() throws IOException {
        var url = namespace.serviceUrl(NAME);
        url = protocol == Protocol.HTTP ? url + "/orders" : url.replace("http:", "tcp:");
        client = new ApplicationClient(namespace, "client", url, SAFE_NODE, directory);
        active = client.awaitResponder(_ -> true);
    }

    /** Moves the program to the node. For a plain pod, the other node must be cordoned. */
    void moveTo(String node) throws IOException {
        if (!activePod().node().equals(node)) {
            if (wrapped) {
                orders.stepDown();
            } else {
                namespace.kubectl("delete", "pod", activePod().name());
            }
            awaitNextRun();
            awaitSettled();
        }
        assertThat(activePod().node()).isEqualTo(node);
    }

    /** Discards the requests so far. */
    void beginEvent() throws IOException {
        client().awaitRecovery();
        client().takeTraffic("preparation");
    }

    Pod activePod() {
        return namespace.pod(Objects.requireNonNull(active).pod());
    }

    /** Signals the program, waits until its container has restarted, and returns the container's exit code. */
    int signalProgram(String signal) {
        var pod = activePod();
        assertThat(namespace.cluster().signal(pod, wrapped ? "INCUMBENT_TERM" : "APPLICATION_VERSION", signal))
                .isTrue();
        return namespace.awaitExit(pod);
    }

    void awaitReadyPodOn(String node) {
        await("a Ready pod on " + node)
                .atMost(TIMEOUT)
                .until(() -> namespace.pods(SELECTOR).stream()
                        .anyMatch(pod -> pod.ready() && pod.node().equals(node)));
    }

    /** Waits until a later start of the program serves the requests. */
    void awaitNextRun() throws IOException {
        var former = active;
        active = client().awaitResponder(next -> !next.equals(former));
    }

    void awaitSettled() {
        if (wrapped) {
            orders.awaitSettled();
        } else {
            await("one Ready pod")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(namespace.pods(SELECTOR))
                            .singleElement()
                            .matches(pod -> pod.ready() && !pod.terminating()));
        }
    }

    /** Waits until requests succeed again, and returns those since the event began. */
    Traffic endEvent(String event) throws IOException {
        try (var finished = client()) {
            finished.awaitRecovery();
            return finished.takeTraffic(event);
        } finally {
            client = null;
        }
    }

    /** Returns the terms in which the program has ticked. They repeat if two copies tick at the same time. */
    List<Long> terms() {
        return new TickRecorder(namespace).runs().stream().map(Run::term).toList();
    }

    String diagnostics() {
        return namespace.diagnostics(SELECTOR);
    }

    private ApplicationClient client() {
        return Objects.requireNonNull(client);
    }

    @Override
    public String toString() {
        return protocol.name().toLowerCase(Locale.ROOT) + (wrapped ? "-incumbent" : "-plain");
    }

    @Override
    public void close() throws IOException {
        try (namespace) {
            if (client != null) {
                client.close();
            }
        }
    }
}
