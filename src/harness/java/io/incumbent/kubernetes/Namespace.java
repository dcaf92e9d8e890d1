package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** A temporary namespace that enforces a Pod Security Standard. Closing it deletes all its contents. */
public final class Namespace implements AutoCloseable {

    /** Without this lock, one test could uncordon a node that another is still draining. */
    private static final Object DRAIN_LOCK = new Object();

    private final Cluster cluster;
    private final String name;
    private final PodLogs keptLogs;

    private Namespace(Cluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        this.keptLogs = new PodLogs(cluster, name);
    }

    /** Creates a restricted namespace whose name starts with {@code prefix}. */
    public static Namespace create(Cluster cluster, String prefix) {
        return create(cluster, prefix, "restricted");
    }

    static Namespace create(Cluster cluster, String prefix, String podSecurityLevel) {
        var name = prefix + "-"
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        var labels = new JsonObject();
        for (var mode : List.of("enforce", "warn", "audit")) {
            labels.put("pod-security.kubernetes.io/" + mode, podSecurityLevel);
        }
        var namespace = new Namespace(cluster, name);
        cluster.tryRunWithInput(
                        new JsonObject()
                                .put("apiVersion", "v1")
                                .put("kind", "Namespace")
                                .put(
                                        "metadata",
                                        new JsonObject().put("name", name).put("labels", labels))
                                .encode(),
                        "kubectl",
                        "create",
                        "-f",
                        "-")
                .expectSuccess();
        // Kubernetes creates these objects asynchronously. Wait for them, so that tests that compare the namespace's
        // contents do not mistake them for leftovers.
        await("the namespace's default objects")
                .atMost(Duration.ofMinutes(1))
                .until(() -> namespace
                        .tryRun("kubectl", "get", "serviceaccount/default", "configmap/kube-root-ca.crt")
                        .succeeded());
        return namespace;
    }

    public String name() {
        return name;
    }

    public Cluster cluster() {
        return cluster;
    }

    public void apply(String manifest) {
        cluster.tryRunWithInput(manifest, "kubectl", "-n", name, "apply", "-f", "-")
                .expectSuccess();
    }

    /**
     * Runs kubectl and returns its standard output.
     *
     * @throws AssertionError if kubectl fails
     */
    public String kubectl(String... arguments) {
        return tryRun("kubectl", arguments).expectSuccess();
    }

    /**
     * Runs helm and returns its standard output.
     *
     * @throws AssertionError if helm fails
     */
    public String helm(String... arguments) {
        return tryRun("helm", arguments).expectSuccess();
    }

    /** Runs {@code program}, which is kubectl or helm, in this namespace. */
    public CommandOutput tryRun(String program, String... arguments) {
        var command = new ArrayList<>(List.of(program, "-n", name));
        command.addAll(List.of(arguments));
        return cluster.tryRun(command.toArray(String[]::new));
    }

    /** Returns all objects of the given kind that match the label selector. */
    public List<JsonObject> list(String kind, String selector) {
        return new JsonObject(kubectl("get", kind, "-l", selector, "-o", "json"))
                .getJsonArray("items").stream().map(JsonObject.class::cast).toList();
    }

    public List<Pod> pods(String selector) {
        return list("pods", selector).stream().map(Pod::of).toList();
    }

    Pod pod(String podName) {
        return Pod.of(new JsonObject(kubectl("get", "pod", podName, "-o", "json")));
    }

    /**
     * Waits until the pod's container has restarted, and returns the code with which it exited. The kubelet may delete
     * the old container, and with it the code, as soon as the new one has started.
     */
    int awaitExit(Pod pod) {
        var query = "jsonpath={.status.containerStatuses[0].restartCount} "
                + "{.status.containerStatuses[0].lastState.terminated.exitCode} "
                + "{.status.containerStatuses[0].state.terminated.exitCode}";
        var exitCodes = new ArrayList<Integer>();
        await("the container of " + pod.name() + " has restarted")
                .atMost(Duration.ofMinutes(3))
                .until(() -> {
                    var numbers = Arrays.stream(kubectl("get", "pod", pod.name(), "-o", query)
                                    .strip()
                                    .split(" +"))
                            .map(Integer::valueOf)
                            .toList();
                    exitCodes.addAll(numbers.subList(1, numbers.size()));
                    return numbers.getFirst() > pod.restarts();
                });
        return exitCodes.getLast();
    }

    /** Sends a GET request to a pod through the API server, and returns the response body. */
    String getFromPod(String podName, int port, String path) {
        return tryGetFromPod(podName, port, path).expectSuccess();
    }

    /** Like {@link #getFromPod}. The command fails unless the response has a status of 2xx. */
    CommandOutput tryGetFromPod(String podName, int port, String path) {
        var url = "/api/v1/namespaces/%s/pods/%s:%d/proxy%s".formatted(name, podName, port, path);
        return tryRun("kubectl", "get", "--raw", url);
    }

    /** Returns the Service's URL with its cluster IP, which spares the cluster a DNS lookup for each connection. */
    String serviceUrl(String service) {
        return kubectl("get", "service", service, "-o", "jsonpath=http://{.spec.clusterIP}:{.spec.ports[0].port}");
    }

    /** Evicts the matching pods from a node. A drain covers all namespaces, so a label limits it to this one. */
    void drain(String node, String selector) {
        kubectl("label", "pods", "--selector", selector, "drain=" + name);
        synchronized (DRAIN_LOCK) {
            try {
                cluster.drain(node, "drain=" + name);
            } finally {
                kubectl("uncordon", node);
            }
        }
    }

    /** Returns the names of the pods that the Service routes to. */
    public List<String> readyEndpoints(String service) {
        var ready = new ArrayList<String>();
        for (var slice : list("endpointslices", "kubernetes.io/service-name=" + service)) {
            // The field is null until a pod has an address.
            var endpoints = Optional.ofNullable(slice.getJsonArray("endpoints")).orElseGet(JsonArray::new);
            for (var item : endpoints) {
                var endpoint = (JsonObject) item;
                if (endpoint.getJsonObject("conditions").getBoolean("ready", false)) {
                    ready.add(endpoint.getJsonObject("targetRef").getString("name"));
                }
            }
        }
        return ready;
    }

    /**
     * Returns the objects of any kind whose names contain {@code substring}. Events are excluded because they are
     * transient.
     */
    public List<String> objectsNamed(String substring) {
        var kinds = cluster.run("kubectl", "api-resources", "--namespaced", "--verbs=list", "-o", "name")
                .lines()
                .filter(kind -> !kind.startsWith("events") && !kind.contains("metrics"))
                .collect(Collectors.joining(","));
        return kubectl("get", kinds, "-o", "name")
                .lines()
                .filter(object -> object.replaceFirst(".*/", "").contains(substring))
                .toList();
    }

    /** Adds the complete logs of a running pod to the {@link #diagnostics}, even if the pod is deleted later. */
    void keepLogs(Pod pod) {
        keptLogs.follow(pod.name());
    }

    /** Returns diagnostics: all pods, recent events, the kept logs, and the logs of pods that match the selector. */
    public String diagnostics(String selector) {
        return List.of(
                        tryRun("kubectl", "get", "pods", "-o", "wide").combinedOutput(),
                        tryRun("kubectl", "get", "events", "--sort-by=.lastTimestamp")
                                .combinedOutput(),
                        keptLogs.text(),
                        tryRun("kubectl", "logs", "-l", selector, "--tail=15", "--prefix", "--all-containers")
                                .combinedOutput())
                .stream()
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        keptLogs.close();
        // No requests are being served anymore, so skip the pods' grace period.
        tryRun("kubectl", "delete", "pods", "--all", "--force", "--grace-period=0", "--wait=false");
        cluster.tryRun("kubectl", "delete", "namespace", name, "--wait=false");
    }
}
