package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Quarkus example with the chart's sidecar mode, as a different user than Incumbent. Its job is running nine
 * tenths of the time. The test compares timestamps of different pods, so all nodes must be on this machine.
 */
@NeedsCluster
class LeaderOnlyOnKubernetesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Cluster CLUSTER = Cluster.fromEnvironment();
    private static final TestImages IMAGES = TestImages.fromEnvironment();
    private static final Pattern LINE = Pattern.compile("job (started|ended) term=([0-9]+) host=(\\S+) at=([0-9]+)\n");

    private static final String CONTAINERS = """
            applicationContainers=[{"name": "job", "image": "%s", "imagePullPolicy": "IfNotPresent",
              "env": [{"name": "JOB_INTERVAL", "value": "1s"}],
              "securityContext": {"runAsUser": 2000, "allowPrivilegeEscalation": false,
                                  "capabilities": {"drop": ["ALL"]}}}]""";

    private record Event(boolean started, long term, String pod, long millis) {}

    private final Namespace namespace = Namespace.create(CLUSTER, "sessions");
    private final Map<Path, Process> logFollowers = new HashMap<>();
    private final Path directory;

    LeaderOnlyOnKubernetesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void cleanUp() {
        logFollowers.values().forEach(Process::destroy);
        namespace.close();
    }

    @Test
    void rolloutAndKilledContainerCauseNoOverlap() throws IOException {
        assumeTrue(CLUSTER.hasNodeAccess() && IMAGES.example().isPresent(), "needs KUBE_TOOL and EXAMPLE_IMAGE");
        var values = new ArrayList<>(IMAGES.helmArguments());
        values.addAll(List.of(
                "--set",
                "replicas=2,bundled.enabled=true,bundled.password=secret,incumbent.routing=label",
                "--set",
                "bundled.postgresql.image=" + IMAGES.postgres() + ",bundled.redis.image=" + IMAGES.redis(),
                "--set",
                "incumbent.application.socket=/run/incumbent/session.sock",
                "--set",
                "incumbent.election.database-outage=ride-through",
                "--set-json",
                CONTAINERS.formatted(IMAGES.example().orElseThrow())));
        var release = new Release(namespace, "incumbent", values).install();
        awaitRollout(release);

        namespace.kubectl("rollout", "restart", "deployment", release.name());
        var victim = awaitRollout(release);

        var pod = release.pods().stream()
                .filter(candidate -> candidate.name().equals(victim.pod()))
                .findFirst()
                .orElseThrow();
        CLUSTER.kill(pod, "JOB_INTERVAL");
        await("a run under a later term")
                .atMost(TIMEOUT)
                .until(() -> events().getLast().term() > victim.term());

        // Only the killed run lacks an end. Every other run ends before the next one starts.
        var events = events();
        assertThat(events).isSortedAccordingTo(Comparator.comparingLong(Event::term));
        for (int i = 1; i < events.size(); i++) {
            var previous = events.get(i - 1);
            var next = events.get(i);
            if (previous.started() && (previous.term() != victim.term() || next.term() == victim.term())) {
                assertThat(next)
                        .as("%s", events)
                        .isEqualTo(new Event(false, previous.term(), previous.pod(), next.millis()));
            }
        }
        assertThat(events.stream().map(Event::pod).distinct()).hasSizeGreaterThanOrEqualTo(3);
    }

    /** Waits until only new pods remain, and returns the latest event once it comes from one of them. */
    private Event awaitRollout(Release release) throws IOException {
        namespace.kubectl("rollout", "status", "deployment", release.name(), "--timeout=5m");
        release.awaitPods(2);
        var pods = release.pods().stream().map(Pod::name).toList();
        for (var pod : pods) {
            var log = directory.resolve(pod);
            logFollowers.put(
                    log,
                    CLUSTER.startInBackground(log, "kubectl", "-n", namespace.name(), "logs", "-f", pod, "-c", "job"));
        }
        await("a run in one of " + pods)
                .atMost(TIMEOUT)
                .until(
                        this::events,
                        events -> !events.isEmpty()
                                && pods.contains(events.getLast().pod()));
        return events().getLast();
    }

    private List<Event> events() throws IOException {
        var events = new ArrayList<Event>();
        for (var log : logFollowers.keySet()) {
            LINE.matcher(Files.readString(log))
                    .results()
                    .map(line -> new Event(
                            line.group(1).equals("started"),
                            Long.parseLong(line.group(2)),
                            line.group(3),
                            Long.parseLong(line.group(4))))
                    .forEach(events::add);
        }
        events.sort(Comparator.comparingLong(Event::millis).thenComparingLong(Event::term));
        return events;
    }
}
