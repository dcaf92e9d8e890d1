package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health checks of real programs. {@code WorkMatrixTest} covers the combinations of failures. */
@Tag("programs")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ProgramHealthTest {

    private static final int STEP_DOWNS = 10;

    @TempDir
    private Path directory;

    /** Prometheus opens its port early, and responds with 503 until it is ready. */
    @Test
    void prometheusFailsNoQueryInStepDownsAndMovesWhenItFreezes() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS,
                Map.of(
                        "INCUMBENT_APPLICATION_HEALTH_INTERVAL",
                        "200ms",
                        "INCUMBENT_APPLICATION_HEALTH_TIMEOUT",
                        "3s",
                        "INCUMBENT_APPLICATION_HEALTH_FAILURE_THRESHOLD",
                        "2"));
        try (var group = new OperatedGroup(directory, "redis", settings);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int port = Ports.free();
            var first = startPrometheus(group, port);
            awaitLeadership(group, first);
            var replicas = List.of(first, startPrometheus(group, Ports.free()));
            var sending = new AtomicBoolean(true);
            var client = threads.submit(() -> {
                while (sending.get()) {
                    query(port);
                }
                return true;
            });
            try {
                for (int i = 0; i < STEP_DOWNS; i++) {
                    group.awaitStandby(replicas.get((i + 1) % 2));
                    group.stepDown(replicas.get(i % 2), 0).then().statusCode(200);
                    query(port);
                }
            } finally {
                sending.set(false);
            }
            client.get();
            assertThat(group.rows("SELECT cause FROM work_failures")).isEmpty();

            var pid = Files.readString(directory.resolve("pid")).strip();
            assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + pid)
                            .start()
                            .waitFor())
                    .isZero();

            awaitLeadership(group, replicas.getLast());
            query(port);
            assertThat(group.endReasons()).endsWith("stepped_down", "unhealthy", "null");
        }
    }

    private static void awaitLeadership(OperatedGroup group, InstanceProcess instance) {
        await("the instance is the leader").atMost(OperatedGroup.TIMEOUT).until(() -> group.cluster.isLeader(instance));
    }

    private InstanceProcess startPrometheus(OperatedGroup group, int proxyPort) throws IOException {
        var address = "127.0.0.1:" + Ports.free();
        var settings = Map.of(
                "INCUMBENT_PROXY_HOST",
                "127.0.0.1",
                "INCUMBENT_PROXY_PORT",
                Integer.toString(proxyPort),
                "INCUMBENT_PROXY_TARGET",
                "http://" + address,
                "INCUMBENT_APPLICATION_HEALTH_URL",
                "http://" + address + "/-/ready");
        var script = "cd \"$0\"; echo $$ >pid; exec $1 --config.file=/dev/null --storage.tsdb.path=data"
                + " --log.level=error --web.listen-address=" + address;
        return group.cluster.run(
                settings,
                "run",
                "--http",
                "--stop-timeout=3s",
                "sh",
                "-c",
                script,
                directory.toString(),
                Program.PROMETHEUS.path());
    }

    /** Uses POST, which the client never retries. */
    private static void query(int port) throws IOException, InterruptedException {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/query?query=1"))
                    .POST(HttpRequest.BodyPublishers.noBody());
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    @Test
    void commandThatHangsRestartsAProgramWithoutStandby() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS,
                Map.of(
                        "INCUMBENT_APPLICATION_HEALTH_INTERVAL",
                        "100ms",
                        "INCUMBENT_APPLICATION_HEALTH_TIMEOUT",
                        "500ms",
                        "INCUMBENT_APPLICATION_STOP_TIMEOUT",
                        "1m",
                        "INCUMBENT_ELECTION_RENEW_INTERVAL",
                        "2s",
                        "INCUMBENT_ELECTION_CALL_TIMEOUT",
                        "2s",
                        "HUNG",
                        directory.resolve("hung").toString()));
        var check = "sleep 602 & echo $! >>\"$HUNG.pids\";"
                + " if test -e \"$HUNG\"; then sleep 601; fi; test \"$INCUMBENT_TERM$INCUMBENT_DATABASE_URL\" = '1'";
        try (var group = new OperatedGroup(directory, "postgresql", settings)) {
            var instance = group.cluster.run(
                    Map.of(),
                    "run",
                    "--restart",
                    "--health-cmd",
                    check,
                    "sh",
                    "-c",
                    "rm -f \"$HUNG\"; echo began; exec sleep 600");
            instance.awaitLog("stop-timeout does not apply");
            awaitRunning(group);

            long leftover = Long.parseLong(
                    Files.readAllLines(directory.resolve("hung.pids")).getFirst());
            await("the first check's background process is gone")
                    .atMost(OperatedGroup.TIMEOUT)
                    .until(() -> ProcessHandle.of(leftover).isEmpty());

            Files.createFile(directory.resolve("hung"));

            instance.awaitLog("(?s)no result within 500 ms.*began");
            group.cluster.awaitRows("SELECT cause FROM work_failures", "unhealthy");
            awaitRunning(group);
            assertThat(group.endReasons()).containsExactly("null");
            assertThat(group.cluster.execute(Map.of(), 2, "groups", "--check")).contains("degraded");
        }
    }

    @Test
    void programThatIsNotReadyInTimeDegradesTheGroupButKeepsRunning() throws Exception {
        var ready = directory.resolve("ready");
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.FREQUENT_RENEWALS, Map.of("INCUMBENT_APPLICATION_START_TIMEOUT", "8s"));
        try (var group = new OperatedGroup(directory, "redis", settings)) {
            var instance = group.cluster.run(
                    Map.of(),
                    "run",
                    "--http",
                    "--readiness-probe={\"exec\": {\"command\": [\"test\", \"-e\", \"%s\"]}}".formatted(ready),
                    "sleep",
                    "600");

            awaitTitle(group, instance, ".* \\(work not ready for \\d+ s\\)");
            assertThat(group.cluster.execute(Map.of(), 2, "groups", "--check"))
                    .contains("degraded", "work_failing", "start timeout of 8 s");
            instance.awaitLog("not ready after incumbent.application.start-timeout.*--readiness-probe.*exit code 1");

            Files.createFile(ready);
            awaitTitle(group, instance, "[^(]* \\(no standby available\\)");
            assertThat(group.rows("SELECT cause FROM work_failures")).isEmpty();
        }
    }

    private static void awaitTitle(OperatedGroup group, InstanceProcess instance, String pattern) {
        await(pattern)
                .atMost(OperatedGroup.TIMEOUT)
                .untilAsserted(() -> assertThat(group.cluster
                                .client()
                                .getJson(instance.httpPort(), "/status")
                                .map(status -> status.path("title").asText())
                                .orElse(""))
                        .matches(pattern));
    }

    private static void awaitRunning(OperatedGroup group) {
        await("the program has passed its check")
                .atMost(OperatedGroup.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(group.rows("SELECT work FROM instance_metadata"))
                        .containsExactly("running"));
    }
}
