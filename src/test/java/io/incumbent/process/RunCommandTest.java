package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.cli.TestCli;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
            echo "began term=$INCUMBENT_TERM group=$INCUMBENT_GROUP pid=$$ child=$!"
            while :; do sleep 0.1; done
            """;

    private static final Pattern PIDS = Pattern.compile("pid=(\\d+) child=(\\d+)");

    private static PostgresServer postgres;
    private static RedisServer redis;

    @BeforeAll
    static void startStores() {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopStores() {
        redis.close();
    }

    private static InstanceCluster cluster() throws IOException {
        return InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS,
                InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis)));
    }

    @Test
    void inspectionCommandsWorkWithoutHttp() throws Exception {
        var database = postgres.newDatabase();
        var settings = Map.of(
                "INCUMBENT_ELECTION_TTL",
                "1m",
                "INCUMBENT_DATABASE_URL",
                database + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS);
        try (var cluster = InstanceCluster.of(
                InstanceCluster.withOverrides(InstanceCluster.storeEnvironment(postgres, database, redis), settings))) {
            cluster.run(Map.of(), "run", "sh", "-c", PROGRAM).awaitLog("began");
            cluster.run(Map.of(), "run", "sh", "-c", PROGRAM).awaitLog("standing by");

            var status = cluster.run(Map.of(), "status");
            assertThat(awaitExitCode(status))
                    .as("status works although no instance serves HTTP")
                    .isZero();
            assertThat(cluster.log(status))
                    .containsPattern("(?m)^\\S+ +leader ")
                    .containsPattern("(?m)^\\S+ +standby ");
            var instances = cluster.run(Map.of(), "instances", "-o", "json");
            var history = cluster.run(Map.of(), "history", "--limit", "1");
            assertThat(awaitExitCode(instances))
                    .as(() -> cluster.log(instances))
                    .isZero();
            assertThat(cluster.log(instances)).contains("\"role\":\"leader\"");
            assertThat(awaitExitCode(history)).as(() -> cluster.log(history)).isZero();
            assertThat(cluster.log(history)).containsPattern("(?m)^TERM +INSTANCE +STARTED.*\\n\\d+ ");
        }
    }

    @Test
    void runsProgramOnlyOnCurrentLeader() throws Exception {
        try (var cluster = cluster()) {
            var first = cluster.run(Map.of(), "run", "--", "sh", "-c", PROGRAM);
            first.awaitLog("began term=\\d+ group=" + cluster.group());
            var second = cluster.run(Map.of(), "run", "sh", "-c", PROGRAM);
            var third = cluster.run(Map.of(), "run", "sh", "-c", PROGRAM);
            second.awaitLog("incumbent: standing by: \\S+ is the leader of group \"" + cluster.group() + "\"");
            assertThat(cluster.log(first))
                    .containsPattern("(?s)incumbent: elected leader \\(term (\\d+)\\) of group \"" + cluster.group()
                            + "\".*began term=\\1 ")
                    .doesNotContain("leadership gained", "runtime profile");

            new ProcessBuilder("sh", "-c", "kill -s USR1 " + first.pid()).start();
            first.awaitLog("told to read again");
            first.stop();
            assertThat(awaitExitCode(first))
                    .as("the conventional exit code after SIGTERM")
                    .isEqualTo(143);
            assertThat(cluster.log(first)).contains("told to end", "incumbent: stopped");

            await("the next program starts").atMost(TIMEOUT).until(() -> (cluster.log(second) + cluster.log(third))
                    .contains("began"));
            var killed = cluster.log(second).contains("began") ? second : third;
            var last = killed == second ? third : second;
            killed.kill();
            last.awaitLog("began");
            assertThat(isProgramAlive(cluster.log(first))).isFalse();
            assertThat(isProgramAlive(cluster.log(killed))).isFalse();

            last.pause();
            await("the program is killed at its deadline")
                    .atMost(TIMEOUT)
                    .until(() -> !isProgramAlive(cluster.log(last)));
            last.resume();
            last.awaitLog("(?s)began.*began");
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
        try (var cluster =
                InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis))) {
            var first = cluster.run(settings, "run", "--http", "--", "sh", "-c", PROGRAM);
            first.awaitLog("began");
            long firstTerm = cluster.leaderTerm(first);
            var second = cluster.run(settings, "run", "--http", "--", "sh", "-c", PROGRAM);
            await("the second instance is a standby")
                    .atMost(TIMEOUT)
                    .until(() -> cluster.client().status(second.httpPort(), "/follower") == 200);

            var exitCode = TestCli.run(
                    List.of(
                            "step-down",
                            "--url",
                            "http://localhost:" + first.httpPort(),
                            "--token-file",
                            tokens.toString()),
                    Map.of(),
                    System.out,
                    System.err);

            assertThat(exitCode).hasValue(0);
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
            assertThat(awaitExitCode(failed)).isEqualTo(3);
            assertThat(cluster.log(failed)).contains("out");

            var next = cluster.run(
                    Map.of(), "run", "--http", "--restart", "sh", "-c", "echo under $INCUMBENT_TERM; exit 4");
            next.awaitLog("delaying its start terms=1 pauseMs=1000");
            next.awaitLog("(?s)under (\\d+).*restarting it after a delay status=4 pauseMs=2000.*under \\1");
            await("history").atMost(TIMEOUT).untilAsserted(() -> assertThat(
                            cluster.client().history(next.httpPort(), 2))
                    .extracting(entry -> entry.whyLost().orElse("leads"))
                    .containsExactly("leads", "exited"));
        }
    }

    /** The working directory contains invalid configuration files that Quarkus would normally load. */
    @Test
    @Extended
    void runsOneOffJobExactlyOnce(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve(".env"), "INCUMBENT_ELECTION_GROUP=other\n", StandardCharsets.UTF_16);
        Files.createDirectory(directory.resolve("config"));
        Files.writeString(directory.resolve("config/application.properties"), "incumbent.no.such.key=1\n");
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS,
                InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
        try (var cluster = InstanceCluster.of(settings, List.of("env", "--chdir=" + directory))) {
            var firstJob = cluster.run(Map.of(), "run", "--once", "--", "sh", "-c", "echo ran; exit 3");
            var other = cluster.run(Map.of(), "run", "--once", "--", "sh", "-c", "echo ran; exit 3");

            assertThat(List.of(awaitExitCode(firstJob), awaitExitCode(other))).containsExactlyInAnyOrder(3, 75);
            assertThat(cluster.log(firstJob) + cluster.log(other)).containsOnlyOnce("ran\n");

            var instance = cluster.run(Map.of());
            assertThat(awaitExitCode(instance)).isEqualTo(1);
            assertThat(cluster.log(instance))
                    .contains("Cannot read settings from " + directory + "/.env")
                    .hasLineCount(1);
        }
    }

    /** Tools such as gpg-agent leave a daemon behind, which must not be mistaken for the job. */
    @Test
    @Extended
    void onceStopsDaemonThatTheJobLeavesBehind() throws Exception {
        try (var cluster = cluster()) {
            var job = cluster.run(
                    Map.of(), "run", "--once", "--", "sh", "-c", "setsid sleep 9999 & echo done pid=$$ child=$!");

            assertThat(awaitExitCode(job)).as(() -> cluster.log(job)).isZero();
            assertThat(cluster.log(job)).containsPattern(PIDS);
            assertThat(isProgramAlive(cluster.log(job))).isFalse();
        }
    }

    /** The wrapper uses {@code exec}, as systemd does, so no parent process has the same limit. */
    @Test
    void programGetsOriginalLimitWhileIncumbentRaisesItsOwn() throws Exception {
        var wrapper = List.of("sh", "-c", "ulimit -S -n 500; ulimit -H -n 1000; exec \"$@\"", "sh");
        var environment = InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS,
                InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
        try (var cluster = InstanceCluster.of(environment, wrapper)) {
            var instance = cluster.run(Map.of(), "run", "sh", "-c", "echo \"files=$(ulimit -S -n).\"; exec sleep 600");

            instance.awaitLog("files=\\d+\\.");
            assertThat(cluster.log(instance)).contains("files=500.");
            assertThat(Path.of("/proc/" + instance.pid() + "/limits"))
                    .content()
                    .containsPattern("Max open files +1000 +1000 ");
        }
    }

    /** Both stores accept connections but never respond. The test takes more than 30 seconds. */
    @Test
    @Extended
    void onceGivesUpIfStoresDoNotRespond() throws Exception {
        try (var silent = new ServerSocket(0, 100, InetAddress.ofLiteral("127.0.0.1"));
                var cluster = InstanceCluster.of(Map.of(
                        "INCUMBENT_DATABASE_URL",
                        "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/incumbent",
                        "INCUMBENT_REDIS_HOSTS",
                        "redis://127.0.0.1:" + silent.getLocalPort()))) {
            var job = cluster.run(Map.of("QUARKUS_LOG_CONSOLE_LEVEL", "ERROR"), "run", "--once", "--", "true");

            assertThat(awaitExitCode(job)).as(() -> cluster.log(job)).isEqualTo(69);
            assertThat(cluster.log(job)).contains("has had no leader for 30 s", "waitingFor=database");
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

            var incumbent = cluster.run(Map.of(), arguments.toArray(String[]::new));

            assertThat(awaitExitCode(incumbent))
                    .as(() -> cluster.log(incumbent))
                    .isZero();
            assertThat(cluster.log(incumbent)).contains(cluster.group() + " " + options + "\n");
        }
    }

    @Test
    void readsConfigFileWithLowerPrecedenceThanEnvironment(@TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("bot.conf"), """
                incumbent.instance.name=from-file
                incumbent.election.group=overridden
                """);
        try (var cluster = cluster()) {
            var incumbent = cluster.run(
                    Map.of(),
                    "run",
                    "--config",
                    file.toString(),
                    "sh",
                    "-c",
                    "echo $INCUMBENT_INSTANCE $0",
                    "@" + file);

            assertThat(awaitExitCode(incumbent))
                    .as(() -> cluster.log(incumbent))
                    .isZero();
            assertThat(cluster.log(incumbent))
                    .containsPattern("(?m)^from-file-\\w{8} @.*bot.conf$")
                    .contains("of group \"" + cluster.group() + "\"");
        }
    }

    @Test
    @JvmOnly("It simulates macOS through JAVA_TOOL_OPTIONS")
    void reportsUnsupportedOperatingSystem() throws Exception {
        try (var cluster = InstanceCluster.of(Map.of("JAVA_TOOL_OPTIONS", "-Dos.name=Darwin"))) {
            var help = cluster.run(Map.of(), "run", "--help");
            var run = cluster.run(Map.of(), "run", "--", "true");

            assertThat(awaitExitCode(help)).isZero();
            assertThat(cluster.log(help)).contains("Usage: incumbent run");
            assertThat(awaitExitCode(run)).isEqualTo(1);
            assertThat(cluster.log(run)).contains("incumbent run needs Linux").doesNotContain("Exception");
        }
    }

    @Test
    @Extended
    void invalidInvocationExitsWithOneLineError() throws Exception {
        try (var cluster = cluster()) {
            var missingProgram = cluster.run(Map.of(), "run", "--", "/no/such/program");

            assertThat(awaitExitCode(missingProgram)).isEqualTo(127);
            assertThat(cluster.log(missingProgram).lines())
                    .containsExactly("incumbent cannot start: /no/such/program was not found");

            var healthCheckSettings = Map.of("INCUMBENT_APPLICATION_HEALTH_URL", "http://localhost:1");
            var conflicting = cluster.run(healthCheckSettings, "run", "--", "true");
            assertThat(awaitExitCode(conflicting)).isEqualTo(1);
            assertThat(cluster.log(conflicting)).contains("health-url cannot be used with incumbent run");
        }
    }

    private static int awaitExitCode(InstanceProcess process) throws Exception {
        return process.exit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
