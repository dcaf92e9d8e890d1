package io.incumbent.demo;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs the demo as a user would, on free ports. The patterns match commands and values instead of sentences. */
@NeedsProcesses
@Extended
@JvmOnly("The demo starts the jar")
class DemoTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A separate directory, so that the test does not delete the logs of a manual demo run. */
    private static final Path LOGS = Path.of("target", "demo-test-logs");

    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Test
    void demoRunsEndToEnd() throws Exception {
        var ports = DemoPorts.consecutive(Ports.free(DemoPorts.COUNT));
        var demo = start(Map.of("TTL", "7s", "INSTANCES", "2", "FIRST_PORT", Integer.toString(ports.postgres())));
        var reader = Thread.ofVirtual().start(() -> demo.inputReader().lines().forEach(lines::add));
        try {
            var directory = Path.of(
                    awaitLine(reader, " (/\\S*/incumbent-demo[^/\\s]*)$").group(1));
            var curlExample = awaitLine(reader, "^ +curl .*:(\\d+)/signals -H");
            int leader = Integer.parseInt(curlExample.group(1)) == ports.http(1) ? 1 : 2;
            awaitLine(reader, "instance " + leader + " .*leader.*term \\d+.*ID \\S+");
            var pid = awaitLine(reader, "^ +kill -9 (\\d+)$").group(1);
            awaitLine(reader, "instance " + leader + " .*signal demo-\\d+.*term (\\d+).*term \\1");
            assertThat(directory).isDirectory();

            int standby = 3 - leader;
            var standbyId = awaitLine(reader, "instance " + standby + " .* ID ([\\w-]+)")
                    .group(1);
            var standbyPid = awaitLine(reader, "^ +" + standby + " +\\S+ +\\d+ +\\d+ +(\\d+) ")
                    .group(1);
            // After an outage, the leader may reconnect before the standby does. A cordon forces the same status.
            post(ports.http(leader), "/instances/" + standbyId + "/cordon");
            var stopPostgres = awaitLine(reader, "^ +(touch .*)$").group(1);
            assertThat(new ProcessBuilder("sh", "-c", stopPostgres).start().waitFor())
                    .isZero();

            var term = awaitLine(reader, "(?i)degraded in term (\\d+):.*riding through")
                    .group(1);
            awaitLine(reader, "PostgreSQL .*running again");
            awaitLine(reader, "instance " + leader + " .*no_standby in term " + term + ":");
            post(ports.http(leader), "/instances/" + standbyId + "/uncordon");
            awaitLine(reader, "instance " + leader + " .*healthy in term " + term + ":");
            assertThat(lines).noneMatch(line -> line.contains("unverified"));

            ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
            assertThat(new ProcessBuilder("sh", "-c", stopPostgres).start().waitFor())
                    .isZero();

            awaitLine(reader, "instance " + leader + " .*SIGKILL.*PID " + pid);
            var restartedPid = awaitLine(reader, "instance " + leader + " .*restarting.*PID (\\d+)$")
                    .group(1);
            assertThat(restartedPid).isNotEqualTo(pid);
            // If the restarted instance is up before the lease expires, either instance can win the election.
            int successor =
                    Integer.parseInt(awaitLine(reader, "instance (\\d) .*leader.*term (?!" + term + "\\b)\\d+.*ID \\S+")
                            .group(1));
            // The demo prints the port of the new leader, and the command that kills it.
            awaitLine(reader, "port " + ports.http(successor));
            awaitLine(reader, "^ +kill -9 " + (successor == leader ? restartedPid : standbyPid) + "$");

            // The outage that was requested right after the kill does not interrupt the new leader.
            var nextTerm = awaitLine(reader, "(?i)degraded in term ((?!" + term + ":)\\d+):.*riding through")
                    .group(1);
            awaitLine(reader, "instance " + successor + " .*healthy in term " + nextTerm + ":");
            assertThat(lines).noneMatch(line -> line.contains("unverified"));

            demo.toHandle().destroy(); // Sends SIGTERM. Process.destroy() would also close the output stream.

            assertThat(demo.waitFor(TIMEOUT)).isTrue();
            reader.join();
            assertThat(demo.exitValue())
                    .as("SIGTERM is the normal way to stop the demo")
                    .isZero();
            assertThat(lines).last().asString().startsWith("Stopped: ");
            assertThat(lines)
                    .as("no color when the output is not a terminal")
                    .noneMatch(line -> line.contains("\u001b"));
            assertThat(Files.exists(directory)).isFalse();
            ports.requireFree(2);
            assertThat(LOGS).isDirectoryContaining("glob:**/instance-1.log");
        } finally {
            demo.toHandle().destroyForcibly(); // The supervisor of the process group kills the demo's child processes.
        }
    }

    private static Process start(Map<String, String> settings) throws IOException {
        var builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dincumbent.jar=" + System.getProperty("incumbent.jar", "target/quarkus-app/quarkus-run.jar"),
                        "-Ddemo.logs=" + LOGS,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.incumbent.demo.Demo")
                .redirectErrorStream(true);
        builder.environment().putAll(settings);
        return builder.start();
    }

    /** Sends an operator command, and retries while the instance is reconnecting to PostgreSQL. */
    private static void post(int port, String path) {
        var authorization = "Bearer " + DemoProcesses.OPERATOR_TOKEN;
        var retrying = await(path).atMost(TIMEOUT).pollInSameThread().ignoreExceptions();
        retrying.untilAsserted(() -> given(at(port))
                .header("Authorization", authorization)
                .contentType("application/json")
                .body("{}")
                .post(path)
                .then()
                .statusCode(200));
    }

    /** Waits for a line that matches the pattern. The line is found even if the demo has already exited. */
    private MatchResult awaitLine(Thread reader, String pattern) throws InterruptedException {
        var compiled = Pattern.compile(pattern);
        var deadline = Instant.now().plus(TIMEOUT);
        while (findMatch(compiled).isEmpty()
                && Instant.now().isBefore(deadline)
                && !reader.join(Duration.ofMillis(50))) {}
        return findMatch(compiled)
                .orElseThrow(() -> new AssertionError(
                        "The demo printed no line with %s:%n%s".formatted(pattern, String.join("\n", lines))));
    }

    private Optional<MatchResult> findMatch(Pattern pattern) {
        return lines.stream().flatMap(line -> pattern.matcher(line).results()).findFirst();
    }
}
