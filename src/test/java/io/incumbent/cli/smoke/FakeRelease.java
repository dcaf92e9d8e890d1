package io.incumbent.cli.smoke;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.election.routing.TestApiServer;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A Deployment in a fake cluster, whose new pods {@code a} and {@code b} start out as standbys without a leader.
 * The instances respond as they do to a remote caller without a token.
 */
final class FakeRelease implements AutoCloseable {

    static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    static final String READY = "'ready': true";

    /** One server plays both instances, and tells them apart by the Host header. */
    private static final Map<String, String> ADDRESSES = Map.of("a", "127.0.0.1", "b", "localhost");

    final TestApiServer api;

    private final HttpReceiver instances = HttpReceiver.start();
    private final Map<String, Integer> failureCounts = new ConcurrentHashMap<>();
    private volatile Optional<String> leader = Optional.empty();
    private final AtomicInteger term = new AtomicInteger();

    volatile String workState = "running";
    volatile Instant podsCreatedAt = NOW;

    /** A JSON Pointer to a field that the responses lack. */
    volatile String omittedField = "/none";

    volatile boolean attached = true;
    volatile boolean responding = true;

    FakeRelease(Path directory) throws Exception {
        api = TestApiServer.start(directory);
        putWorkload("deployments", 2, "'observedGeneration': 2, 'updatedReplicas': 2");
        for (int revision = 1; revision <= 2; revision++) {
            api.put("replicasets", "orders-" + revision, """
                    {'metadata': {'labels': {'app': 'orders', 'pod-template-hash': 'v%1$d'},
                                  'annotations': {'deployment.kubernetes.io/revision': '%1$d'},
                                  'ownerReferences': [{'uid': 'orders'}]}}""".formatted(revision));
        }
        putNewPods(READY);
        instances.respondWith(request ->
                respond(request.header("host").orElseThrow().startsWith("localhost") ? "b" : "a", request.path()));
    }

    Map<String, String> environment(String stableTime) {
        return Map.of(
                "KUBERNETES_SERVICE_HOST", api.url().getHost(),
                "KUBERNETES_SERVICE_PORT", Integer.toString(api.url().getPort()),
                "SMOKE_TEST_NAMESPACE", api.name(),
                "SMOKE_TEST_SELECTOR", "app=orders",
                "SMOKE_TEST_PORT", Integer.toString(instances.port()),
                "SMOKE_TEST_STABLE_TIME", stableTime);
    }

    void putWorkload(String resource, int replicas, String status) throws IOException {
        api.put(resource, "orders", """
                {'metadata': {'labels': {'app': 'orders'}, 'generation': 2,
                              'annotations': {'deployment.kubernetes.io/revision': '2'}},
                 'spec': {'replicas': %d}, 'status': {%s}}""".formatted(replicas, status));
    }

    void putNewPods(String containerStatus) throws IOException {
        for (var name : ADDRESSES.keySet()) {
            putPod(name, "'pod-template-hash': 'v2'", containerStatus);
        }
    }

    void putPod(String name, String revisionLabel, String containerStatus) throws IOException {
        api.put("pods", name, """
                {'metadata': {'labels': {'app': 'orders', %s}, 'creationTimestamp': '%s'},
                 'status': {'podIP': '%s', 'initContainerStatuses': [{'name': 'orders', %s}]}}
                """.formatted(revisionLabel, podsCreatedAt, ADDRESSES.get(name), containerStatus));
    }

    void terminate(String name) {
        api.edit("pods", name, pod -> pod.withObject("/metadata").put("deletionTimestamp", NOW.toString()));
    }

    /** Restarts the container that runs Incumbent, which resets the instance's failure count. */
    void restartInstance(String name) {
        failureCounts.remove(name);
        api.edit("pods", name, pod -> {
            int restarts = pod.at("/status/containerStatuses/0/restartCount").asInt();
            pod.withObject("/status")
                    .putArray("containerStatuses")
                    .addObject()
                    .put("name", "main")
                    .put("ready", true)
                    .put("restartCount", restarts + 1)
                    .withObject("/lastState/terminated")
                    .put("exitCode", 3);
        });
    }

    void elect(String pod) {
        term.incrementAndGet();
        leader = Optional.of(pod);
    }

    /** Elects a pod, whose work then fails and ends the term. */
    void crash(String pod) {
        elect(pod);
        failureCounts.merge(pod, 1, Integer::sum);
        leader = Optional.empty();
    }

    private Reply respond(String pod, String path) {
        if (!responding) {
            return new Reply.Status(502, Map.of(), "Bad Gateway");
        }
        if (!path.equals("/follower")) {
            return new Reply.Status(401, Map.of(), "");
        }
        boolean isLeader = leader.equals(Optional.of(pod));
        var status = JsonNodeFactory.instance
                .objectNode()
                .put("role", isLeader ? "leader" : "follower")
                .put("term", isLeader ? Integer.valueOf(term.get()) : null)
                .putNull("leader")
                .put("asOf", NOW.toString());
        leader.ifPresent(_ -> status.putObject("leader").put("term", term.get()));
        status.putObject("work")
                .put("state", isLeader ? workState : "stopped")
                .put("failureCount", failureCounts.getOrDefault(pod, 0))
                .put("failing", false);
        var omitted = JsonPointer.compile(omittedField);
        if (status.at(omitted.head()) instanceof ObjectNode parent) {
            parent.remove(omitted.last().getMatchingProperty());
        }
        return new Reply.Status(attached && !isLeader ? 200 : 503, Map.of(), status.toString());
    }

    @Override
    public void close() {
        instances.close();
        api.close();
    }
}
