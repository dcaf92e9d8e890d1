package io.incumbent.kubernetes;

import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * A pod that sends 20 requests per second on new connections and 20 on keep-alive connections, and never retries. Its
 * source is in {@code src/test/application}.
 */
final class ApplicationClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int REQUESTS_PER_SECOND = 40;

    private static final String MANIFEST = """
            apiVersion: v1
            kind: Pod
            metadata: {name: %s}
            spec:
              nodeName: "%s"
              restartPolicy: Never
              containers: [{name: client, image: "%s:1", args: ["%s"], resources: {requests: {cpu: 100m}}}]
            """;

    /**
     * A completed request.
     *
     * @param reused whether an earlier request had used the same connection
     * @param status the HTTP status, or 0 if there was no response
     * @param body the response body or the error
     */
    record Request(int id, boolean reused, long sentMillis, long endedMillis, int status, String body) {

        static Request parse(String line) {
            var json = new JsonObject(line);
            return new Request(
                    json.getInteger("id"),
                    json.getBoolean("reused"),
                    json.getLong("sentMillis"),
                    json.getLong("endedMillis"),
                    json.getInteger("status"),
                    json.getString("body").strip());
        }

        boolean failed() {
            return status != 200;
        }

        /** Returns the replica that processed the request, which must have succeeded. */
        Responder responder() {
            var json = new JsonObject(body);
            return new Responder(
                    json.getString("pod"),
                    json.getString("version", ""),
                    json.getLong("term"),
                    json.getString("termHeader", ""));
        }
    }

    /** An active replica, with the term of its session and the term that the proxy sent. */
    record Responder(String pod, String version, long term, String termHeader) {}

    private final Namespace namespace;
    private final String pod;
    private final Process logFollower;
    private final InputStream log;
    private final NavigableMap<Integer, Request> requests = new TreeMap<>();
    private String partialLine = "";
    private int nextId;

    /** Starts sending requests to a Service, from the given node or from any node if {@code node} is empty. */
    ApplicationClient(Namespace namespace, String service, String node, Path directory) throws IOException {
        this(namespace, service + "-client", namespace.serviceUrl(service) + "/orders", node, directory);
    }

    /** With a {@code tcp://} URL, every request uses a new connection and the test application's line protocol. */
    ApplicationClient(Namespace namespace, String pod, String url, String node, Path directory) throws IOException {
        var logFile = directory.resolve(pod + ".log");
        namespace.apply(MANIFEST.formatted(pod, node, TestImages.APPLICATION, url));
        this.pod = pod;
        namespace.kubectl("wait", "--for=condition=Ready", "pod/" + pod, "--timeout=" + TIMEOUT.toSeconds() + "s");
        this.namespace = namespace;
        logFollower = namespace
                .cluster()
                .startInBackground(logFile, "kubectl", "-n", namespace.name(), "logs", "--follow", pod);
        log = Files.newInputStream(logFile);
    }

    /** Waits until a matching replica has processed a full second of new requests, and returns that replica. */
    Responder awaitResponder(Predicate<Responder> condition) throws IOException {
        awaitOneSecondOf(request -> !request.failed() && condition.test(request.responder()));
        return requests.lastEntry().getValue().responder();
    }

    /** Waits until a full second of new requests have succeeded, and no request between them still hangs. */
    void awaitRecovery() throws IOException {
        awaitOneSecondOf(request -> !request.failed() && requests.containsKey(request.id() - 1));
    }

    /** Waits until a full second of new requests match the condition. */
    void awaitOneSecondOf(Predicate<Request> condition) throws IOException {
        readLog();
        int required = requests.size() + REQUESTS_PER_SECOND;
        awaitLog(() -> requests.size() >= required
                && requests.descendingMap().values().stream()
                        .limit(REQUESTS_PER_SECOND)
                        .allMatch(condition));
    }

    /**
     * Returns the requests since the previous call, and prints a summary under the name of the event. It waits for any
     * that hang, so that none goes uncounted.
     */
    Traffic takeTraffic(String event) {
        int end = requests.lastKey() + 1;
        var taken = requests.subMap(nextId, end);
        awaitLog(() -> taken.size() == end - nextId);
        nextId = end;
        var traffic = new Traffic(List.copyOf(taken.values()));
        System.out.printf("kube: %s, %s: %s%n", namespace.name(), event, traffic.summary());
        return traffic;
    }

    private void awaitLog(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
            readLog();
            if (!condition.call()) {
                throw new AssertionError("the client's latest request is " + requests.lastEntry());
            }
        });
    }

    private void readLog() throws IOException {
        var text = partialLine + new String(log.readAllBytes(), StandardCharsets.ISO_8859_1);
        int end = text.lastIndexOf('\n') + 1;
        text.substring(0, end).lines().map(Request::parse).forEach(request -> requests.put(request.id(), request));
        partialLine = text.substring(end);
    }

    @Override
    public void close() throws IOException {
        logFollower.destroy();
        log.close();
        namespace.tryRun("kubectl", "delete", "pod", pod, "--now");
    }
}
