package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatorCli;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code incumbent run} end to end, as a separate process. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
class RunCommandTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A program that prints its term and starts a child in a separate process group. */
    private static final String PROGRAM = """
            trap 'echo "told to end"; exit 0' TERM
            trap 'echo "told to read again"' USR1
            timeout 600 sleep 600 &
            echo "began term=$INCUMBENT_TERM group=$INCUMBENT_GROUP files=$(ulimit -S -n) pid=$$ child=$!"
            while :; do sleep 0.1; done
            """;

    private static final Pattern PIDS = Pattern.compile("pid=(\\d+) child=(\\d+)");

    private static RedisServer redis;

    @BeforeAll
    static void startStores() {

        redis = RedisServer.start();
    }

    @AfterAll
    static void stopStores() {
        redis.close();
    }

    private static InstanceCluster cluster(String... wrapper) throws IOException {
        return InstanceCluster.stable(redis, Map.of(), wrapper);
    }

    /** The wrapper uses {@code exec}, as systemd does, so no parent process has the same file limit. */
    @Test
    void runsProgramOnlyOnCurrentLeader() throws Exception {
        try (var cluster = cluster("sh", "-c", "ulimit -S -n 500; ulimit -H -n 1000; exec \"$@\"", "sh")) {
            var first = cluster.run(Map.of(), "run", "--", "sh", "-c", PROGRAM);
            first.awaitLog("began");
            var second = cluster.run(InstanceCluster.FAST_TIMINGS, "run", "sh", "-c", PROGRAM);
            assertThat(cluster.log(first))
                    .contains("began term=%s group=%s files=500 "
                            .formatted(
                                    cluster.rows("SELECT term FROM leadership").getFirst(), cluster.group()))
                    .containsPattern("(?s)incumbent: [^\n]*" + cluster.group() + ".*began")
                    .doesNotContain("trustedForMs=", "runtime profile");
            assertThat(Path.of("/proc/" + first.pid() + "/limits"))
                    .content()
                    .containsPattern("Max open files +1000 +1000 ");
            new ProcessBuilder("sh", "-c", "kill -s USR1 " + first.pid()).start();
            first.awaitLog("told to read again");
            second.awaitLog("incumbent: .*"
                    + cluster.rows("SELECT instance FROM leadership").getFirst());
            assertThat(cluster.log(second)).doesNotContain("began");

            first.stop();
            second.awaitLog("began");
            assertThat(isProgramAlive(cluster.log(first))).isFalse();
            assertThat(first.awaitExit()).isEqualTo(143);
            assertThat(cluster.log(first)).contains("told to end");

            second.pause();
            await("the program is killed at its deadline")
                    .atMost(TIMEOUT)
                    .until(() -> !isProgramAlive(cluster.log(second)));
            second.resume();
            await("the program runs again").atMost(TIMEOUT).until(() -> isProgramAlive(cluster.log(second)));
        }
    }

    /**
     * A step-down stops the program gracefully. The next leader starts its program only after the former leader's
     * program has exited.
     */
    @Test
    @Extended
    void stepDownStopsProgramBeforeHandover(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator\n");
        var settings = Map.of("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString());
        try (var cluster = cluster()) {
            var first = cluster.run(settings, "run", "--http", "--", "sh", "-c", PROGRAM);
            first.awaitLog("began");
            long firstTerm = cluster.leaderTerm(first);
            var second = cluster.run(settings, "run", "--http", "--", "sh", "-c", PROGRAM);
            await("the second instance is a standby")
                    .atMost(TIMEOUT)
                    .until(() -> cluster.client().status(second.httpPort(), "/follower") == 200);

            new OperatorCli(cluster, first, tokens).run(0, "step-down");
            second.awaitLog("began");
            long secondTerm = cluster.leaderTerm(second);
            assertThat(secondTerm).isGreaterThan(firstTerm);
            assertThat(cluster.log(second)).contains("began term=" + secondTerm + " ");
            assertThat(cluster.log(first)).contains("began term=" + firstTerm + " ", "told to end");
            assertThat(isProgramAlive(cluster.log(first))).isFalse();
        }
    }

    /** Returns whether the last program mentioned in the log, or its child, is still running. */
    private static boolean isProgramAlive(String log) {
        return PIDS.matcher(log).results().reduce((_, last) -> last).stream()
                .flatMap(pids -> Stream.of(pids.group(1), pids.group(2)))
                .anyMatch(RunCommandTest::isRunning);
    }

    /** Treats zombies as not running, because a frozen parent cannot reap its dead child. */
    private static boolean isRunning(String pid) {
        try {
            return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    @Extended
    void propagatesExitCodeUnlessRestartIsEnabled() throws Exception {
        try (var cluster = cluster()) {
            var failed = cluster.run(Map.of(), "run", "--", "sh", "-c", "echo out; exit 3");
            assertThat(failed.awaitExit()).isEqualTo(3);
            assertThat(cluster.log(failed)).contains("out");

            var next = cluster.run(
                    Map.of(), "run", "--http", "--restart", "sh", "-c", "echo under $INCUMBENT_TERM; exit 4");
            // The second process inherits the failure, so its own first failure already doubles the delay.
            next.awaitLog("(?s)under (\\d+).*status=4 pauseMs=2000.*under \\1");
            next.awaitLog("starting the program again");
            assertThat(cluster.log(next)).doesNotContain("status=4 pauseMs=1000");
            await("history")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.client().history(next.httpPort(), 2))
                            .extracting(entry -> entry.whyLost().orElse("leads"))
                            .containsExactly("leads", "exited"));
        }
    }

    /**
     * The working directory contains invalid configuration files that Quarkus would normally load. Like gpg-agent, the
     * job leaves a daemon behind, which must not be mistaken for the job.
     */
    @Test
    void runsOneOffJobExactlyOnceWithExplicitConfigFile(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve(".env"), "INCUMBENT_ELECTION_GROUP=other\n", StandardCharsets.UTF_16);
        Files.createDirectory(directory.resolve("config"));
        Files.writeString(directory.resolve("config/application.properties"), "incumbent.no.such.key=1\n");
        Files.writeString(directory.resolve("bot.conf"), "incumbent.instance.name=file\nincumbent.election.group=x");
        var script = "setsid sleep 9999 & echo $INCUMBENT_INSTANCE $INCUMBENT_GROUP $0 pid=$$ child=$!; exit 3";
        String[] command = {"run", "--once", "--window=1h", "--config=bot.conf", "sh", "-c", script, "@bot.conf"};
        try (var cluster = cluster("env", "--chdir=" + directory)) {
            var jobs = List.of(cluster.run(Map.of(), command), cluster.run(Map.of(), command));

            assertThat(jobs).map(InstanceProcess::awaitExit).as(cluster::logs).containsExactlyInAnyOrder(3, 75);
            assertThat(cluster.logs())
                    .containsOnlyOnce(" child=")
                    .containsPattern("(?m)^file-\\w{8} " + cluster.group() + " @bot.conf " + PIDS);
            assertThat(isProgramAlive(cluster.logs())).isFalse();
        }
    }

    /**
     * The program's JVM options must not be applied to Incumbent. Otherwise, the native binary would reject the GC
     * option, run out of memory because of {@code -Xmx1m}, or join the wrong group.
     */
    @Test
    @Extended
    void programJvmOptionsDoNotAffectIncumbent() throws Exception {
        try (var cluster = cluster()) {
            var options = "-XX:+UseG1GC -Xmx1m -Dincumbent.election.group=other";
            var arguments = new ArrayList<>(List.of("run", "--", "sh", "-c", "echo $INCUMBENT_GROUP $*", "sh"));
            arguments.addAll(List.of(options.split(" ")));

            assertThat(cluster.execute(Map.of(), 0, arguments.toArray(String[]::new)))
                    .contains(cluster.group() + " " + options + "\n");
        }
    }

    @Test
    @JvmOnly("It simulates macOS through JAVA_TOOL_OPTIONS")
    @Extended
    void reportsUnsupportedOperatingSystem() throws Exception {
        try (var cluster = cluster("env", "JAVA_TOOL_OPTIONS=-Dos.name=Darwin")) {
            var help = cluster.run(Map.of(), "run", "--help");
            var run = cluster.run(Map.of(), "run", "--", "true");

            assertThat(help.awaitExit()).isZero();
            assertThat(cluster.log(help)).contains("--once");
            assertThat(run.awaitExit()).isEqualTo(1);
            assertThat(cluster.log(run)).contains("Linux").doesNotContain("Exception");
        }
    }

    @Test
    @Extended
    void invalidInvocationExitsWithOneLineError() throws Exception {
        try (var cluster = cluster()) {
            assertThat(cluster.execute(Map.of(), 127, "run", "--", "/no/such/program"))
                    .hasLineCount(1)
                    .contains("/no/such/program");

            var healthCheckSettings = Map.of("INCUMBENT_APPLICATION_HEALTH_URL", "http://localhost:1");
            assertThat(cluster.execute(healthCheckSettings, 1, "run", "--once", "--", "true"))
                    .contains("health-url");
        }
    }

    @Test
    @Extended
    void jobReceivesStandardInputOnlyOnRequest() throws Exception {
        var quiet = Map.of("QUARKUS_LOG_CONSOLE_LEVEL", "ERROR");
        try (var cluster = cluster("sh", "-c", "exec \"$@\" <<END\nsome data\nEND", "sh")) {
            var passed = cluster.run(
                    quiet, "run", "--once", "--window=30s", "--group", cluster.group() + "b", "--stdin", "cat");
            var discarded = cluster.run(quiet, "run", "--once", "--window=1h", "cat");
            assertThat(passed.awaitExit()).isZero();
            assertThat(discarded.awaitExit()).isZero();
            var otherHost = InstanceCluster.withOverrides(quiet, Map.of("INCUMBENT_ELECTION_HOSTNAME", "other"));
            var skipped = cluster.run(otherHost, "run", "--once", "--window=1h", "cat");

            assertThat(skipped.awaitExit()).isEqualTo(75);
            assertThat(cluster.log(passed)).isEqualTo("some data\n");
            assertThat(cluster.log(discarded)).contains("--stdin").hasLineCount(1);
            assertThat(cluster.log(skipped)).isEmpty();
        }
    }
}
