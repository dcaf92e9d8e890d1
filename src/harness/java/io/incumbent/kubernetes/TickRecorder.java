package io.incumbent.kubernetes;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * A pod that records the timer ticks of all replicas, so that they outlive the pods that sent them. The replicas find
 * it through a service link, so it must be started first.
 */
record TickRecorder(Namespace namespace) {

    private static final String MANIFEST = """
            apiVersion: v1
            kind: Service
            metadata: {name: ticks}
            spec: {selector: {app: ticks}, ports: [{port: 3001, protocol: UDP}]}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: ticks, labels: {app: ticks}}
            spec:
              nodeName: "%s"
              restartPolicy: Never
              containers: [{name: ticks, image: "%s:1", args: [recorder], resources: {requests: {cpu: 50m}}}]
            """;

    /**
     * Consecutive ticks from one pod in one term. Timers that overlap produce many alternating runs.
     *
     * @param term the term, or 0 for a program that runs without Incumbent
     * @param gapMillis the time since the last tick of the previous run
     */
    record Run(String pod, long term, long gapMillis) {}

    static TickRecorder start(Namespace namespace) {
        return start(namespace, "");
    }

    /** Starts the recorder on the given node, or on any node if {@code node} is empty. */
    static TickRecorder start(Namespace namespace, String node) {
        namespace.apply(MANIFEST.formatted(node, TestImages.APPLICATION));
        namespace.kubectl("wait", "--for=condition=Ready", "pod/ticks", "--timeout=2m");
        return new TickRecorder(namespace);
    }

    List<Run> runs() {
        var runs = new ArrayList<Run>();
        var previousSender = "";
        long previousMillis = 0;
        for (var line : namespace.kubectl("logs", "ticks").lines().toList()) {
            var fields = line.split(" ", 2);
            long millis = Long.parseLong(fields[0]);
            if (!fields[1].equals(previousSender)) {
                var sender = new JsonObject(fields[1]);
                runs.add(new Run(
                        sender.getString("pod"), sender.getLong("term"), runs.isEmpty() ? 0 : millis - previousMillis));
            }
            previousSender = fields[1];
            previousMillis = millis;
        }
        return runs;
    }
}
