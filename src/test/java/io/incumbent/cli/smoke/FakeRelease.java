package io.incumbent.cli.smoke;

import io.incumbent.election.routing.TestApiServer;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;

/** A Deployment in a fake cluster, whose new pods {@code a} and {@code b} start out as standbys without a leader. */
final class FakeRelease implements AutoCloseable {

    static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    static final String READY = "'ready': true";

    /** One server plays both instances, and tells them apart by the Host header. */
    private static final Map<String, String> ADDRESSES = Map.of("a", "127.0.0.1", "b", "localhost");

    final TestApiServer api;

    private final HttpReceiver instances = HttpReceiver.start();
    private final Deque<JsonObject> history = new ConcurrentLinkedDeque<>();
    private volatile Optional<JsonObject> leader = Optional.empty();

    volatile String health = "healthy";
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
                {'metadata': {'labels': {'app': 'orders', %s}},
                 'status': {'podIP': '%s', 'initContainerStatuses': [{'name': 'orders', %s}]}}
                """.formatted(revisionLabel, ADDRESSES.get(name), containerStatus));
    }

    void terminate(String name) {
        api.edit("pods", name, pod -> pod.withObject("/metadata").put("deletionTimestamp", NOW.toString()));
    }

    void elect(String pod) {
        leader = Optional.of(
                new JsonObject().put("instance", pod).put("hostname", pod).put("term", history.size() + 1));
    }

    void endTerm(String reason, Instant time) {
        history.addFirst(leader.orElseThrow()
                .copy()
                .put("whyLost", reason)
                .put("seconds", 1.2)
                .put("to", time.toString()));
        leader = Optional.empty();
    }

    private Reply respond(String pod, String path) {
        if (!responding) {
            return new Reply.Status(502, Map.of(), "Bad Gateway");
        }
        var term = leader.filter(it -> it.getString("instance").equals(pod)).map(it -> it.getLong("term"));
        var status = new JsonObject()
                .put("instance", pod)
                .put("role", term.isPresent() ? "leader" : "follower")
                .put("term", term.orElse(null))
                .put("leader", leader.orElse(null))
                .put("application", new JsonObject().put("detail", health))
                .put("asOf", NOW.toString());
        return switch (path) {
            case "/follower" -> new Reply.Status(attached && term.isEmpty() ? 200 : 503, Map.of(), status.encode());
            case "/leadership/history" -> new Reply.Status(200, Map.of(), "{\"history\": " + history + "}");
            default -> new Reply.Status(401, Map.of(), "");
        };
    }

    @Override
    public void close() {
        instances.close();
        api.close();
    }
}
