package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.incumbent.NeedsRoot;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code incumbent run} with typical real-world programs and environments. */
@Tag("programs")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
class RealWorldProgramsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A Node.js program that takes 300 ms to save its state on SIGTERM. Its parent, npm, exits in the meantime. */
    private static final String SAVE_ON_SIGTERM_SCRIPT =
            "process.once('SIGTERM', () => setTimeout(() => { console.log('saved'); process.exit() }, 300));"
                    + " process.on('SIGTERM', () => {}); console.log('began'); setInterval(() => {}, 1000)";

    private static RedisServer redis;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startRedis() {
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopRedis() {
        redis.close();
    }

    private static InstanceCluster cluster(String... wrapper) throws IOException {
        var postgres = PostgresServer.shared();
        return InstanceCluster.of(
                InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis), List.of(wrapper));
    }

    /** Simulates a container image whose only programs are those in the temporary directory. */
    private InstanceCluster clusterWithMinimalImage() throws IOException {
        return cluster(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount --bind $0 /usr/bin && PATH=/usr/bin exec \"$@\"",
                directory.toString());
    }

    @Test
    @NeedsRoot
    void supervisesDaemonizingServerWithoutShell() throws Exception {
        Files.copy(Path.of(Program.REDIS_SERVER.path()), directory.resolve("redis-server"));
        var pidFile = directory.resolve("pid");
        try (var cluster = clusterWithMinimalImage()) {
            var command = "run redis-server --daemonize yes --port 0 --dir %s --unixsocket socket --pidfile pid"
                    .formatted(directory);
            var incumbent = cluster.run(Map.of(), command.split(" "));
            await().atMost(TIMEOUT).until(() -> Files.exists(pidFile) && Files.size(pidFile) > 0);
            assertThat(descendants(incumbent))
                    .as("the PID file is also valid outside the supervisor")
                    .anyMatch(process -> process.pid() == readPid(pidFile));
            assertKillLeavesNoProcesses(incumbent);
        }
    }

    private static long readPid(Path file) {
        return Long.parseLong(contentOf(file.toFile()).strip());
    }

    @Test
    @NeedsRoot
    void killsBackgroundHelperUnderBusyBox() throws Exception {
        // If this JVM wrote the copy, a child that another test starts could inherit the open file, which would make it
        // impossible to execute ("Text file busy").
        var busybox = directory.resolve("busybox");
        assertThat(new ProcessBuilder("cp", Program.BUSYBOX.path(), busybox.toString())
                        .start()
                        .waitFor())
                .isZero();
        assertThat(new ProcessBuilder(busybox.toString(), "--install", "-s", directory.toString())
                        .start()
                        .waitFor())
                .isZero();
        try (var cluster = clusterWithMinimalImage()) {
            assertKillLeavesNoProcesses(startAndAwaitProgram(
                    cluster, "run", "sh", "-c", "(setsid env -i sh -c 'echo began; sleep 600' &); sleep 600"));
        }
    }

    @Test
    @NeedsRoot
    void killsProcessesStartedWithSu() throws Exception {
        try (var cluster = cluster()) {
            assertKillLeavesNoProcesses(startAndAwaitProgram(
                    cluster, "run", "su", "-", "nobody", "-s", "/bin/sh", "-c", "echo began; sleep 600"));
        }
    }

    /** The bundled systemd unit signals only Incumbent, whereas a unit with default settings signals every process. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void programStartedByNpmSavesStateOnShutdown(boolean signalAllProcesses) throws Exception {
        Files.writeString(directory.resolve("bot.js"), SAVE_ON_SIGTERM_SCRIPT);
        Files.writeString(directory.resolve("package.json"), "{\"scripts\": {\"start\": \"node bot.js\"}}");
        try (var cluster = cluster("env", "--chdir=" + directory, "npm_config_update_notifier=false")) {
            var incumbent = startAndAwaitProgram(cluster, "run", Program.NPM.path(), "start");
            var others = descendants(incumbent);
            incumbent.stop();
            if (signalAllProcesses) {
                others.forEach(ProcessHandle::destroy);
            }
            assertThat(incumbent.exit()).succeedsWithin(TIMEOUT);
            assertThat(cluster.log(incumbent)).contains("saved");
        }
    }

    @Test
    void passesThroughNonAsciiPasswordAndFileDescriptors() throws Exception {
        redis.withClient(client -> client.aclSetUser("cron", "on", ">gr\u00fcn", "~*", "&*", "+@all"));
        var script =
                "LC_ALL=C INCUMBENT_REDIS_HOSTS=$0 QUARKUS_REDIS_PASSWORD=$'gr\\303\\274n' exec \"$@\" <(echo piped) 7>"
                        + directory + "/out";
        try (var cluster = cluster("bash", "-c", script, redis.url() + "?user=cron")) {
            var incumbent = cluster.run(Map.of(), "run", "sh", "-c", "cat $0 >&7; ls /proc/$$/fd");
            assertThat(incumbent.exit())
                    .as(() -> cluster.log(incumbent))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(0);
            assertThat(directory.resolve("out")).hasContent("piped");
            assertThat(cluster.log(incumbent).lines().filter(line -> line.matches("\\d+")))
                    .containsOnly("0", "1", "2", "7", "63");
        }
    }

    private static InstanceProcess startAndAwaitProgram(InstanceCluster cluster, String... arguments)
            throws IOException {
        var incumbent = cluster.run(Map.of(), arguments);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.log(incumbent)).contains("began"));
        return incumbent;
    }

    private static List<ProcessHandle> descendants(InstanceProcess incumbent) {
        return ProcessHandle.of(incumbent.pid()).orElseThrow().descendants().toList();
    }

    private static void assertKillLeavesNoProcesses(InstanceProcess incumbent) {
        var processes = descendants(incumbent);
        assertThat(processes).hasSizeGreaterThan(1);
        incumbent.kill();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(processes)
                        .noneMatch(process -> process.info().command().isPresent()));
    }
}
