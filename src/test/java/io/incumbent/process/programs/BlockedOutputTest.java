package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests processes whose output is a pipe that is full before they start, and that is never read. */
@NeedsProcesses
@Extended
@EnabledOnOs(OS.LINUX)
class BlockedOutputTest {

    private static final String BOTH_STREAMS = ">\"$0\" 2>&1";
    private static final String END_REASONS =
            "SELECT lost_reason FROM leadership_history WHERE lost_reason <> 'unverified' ORDER BY term";
    private static final int EXIT_SIGTERM = 143;

    private static RedisServer redis;

    @TempDir
    private Path directory;

    private Path pipe;
    private RandomAccessFile reader;

    @BeforeAll
    static void startRedis() {
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopRedis() {
        redis.close();
    }

    @BeforeEach
    void fillPipe() throws Exception {
        pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        // Open the pipe for both reading and writing, so that no open call blocks.
        reader = new RandomAccessFile(pipe.toFile(), "rw");
        var fill = new ProcessBuilder("dd", "if=/dev/zero", "of=" + pipe, "bs=4096", "oflag=nonblock");
        fill.environment().put("LC_ALL", "C");
        var process = fill.start();
        assertThat(process.getErrorStream()).asString(StandardCharsets.UTF_8).contains("temporarily unavailable");
    }

    @AfterEach
    void closePipe() throws IOException {
        reader.close();
    }

    private InstanceCluster cluster(String redirection) throws IOException {
        var settings = Map.of("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s");
        return InstanceCluster.stable(redis, settings, "sh", "-c", "exec \"$@\" " + redirection, pipe.toString());
    }

    /** The discarded input and the process that outlives the job add a line from Incumbent and from the supervisor. */
    @Test
    void failedJobReleasesLeadershipAndNextInvocationIsSkipped() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS + " <<END\ndata\nEND")) {
            cluster.execute(Map.of(), 3, "run", "--once", "--window=1h", "sh", "-c", "sleep 9999 & exit 3");
            assertThat(cluster.rows(END_REASONS)).containsExactly("exited");

            cluster.execute(Map.of(), 75, "run", "--once", "--window=1h", "true");
        }
    }

    @Test
    void successfulJobExits() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS)) {
            cluster.execute(Map.of(), 0, "run", "--once", "--window=30s", "true");

            assertThat(cluster.rows(END_REASONS)).containsExactly("exited");
        }
    }

    @Test
    void jobThatBlocksOnItsOutputTimesOut() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS)) {
            cluster.execute(Map.of(), 124, "run", "--once", "--window=30s", "--timeout=200ms", "echo", "blocked");

            assertThat(cluster.rows(END_REASONS)).containsExactly("exited");
        }
    }

    @Test
    void daemonWithHealthCheckStopsOnSigterm() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS)) {
            var checked = directory.resolve("checked");
            var daemon = cluster.run(Map.of(), "run", "--health-cmd", "touch '" + checked + "'", "sleep", "9999");
            Awaitility.await().atMost(InstanceCluster.START_TIMEOUT).until(checked.toFile()::exists);

            daemon.stop();

            assertThat(daemon.awaitExit()).isEqualTo(EXIT_SIGTERM);
            assertThat(cluster.rows(END_REASONS)).containsExactly("shutdown");
        }
    }

    /** Quarkus warns about the unknown setting before any of Incumbent's components exist. */
    @Test
    void instanceStartsDespiteEarlyWarningAndStopsOnSigterm() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS)) {
            var instance = cluster.start(Map.of("QUARKUS_HTTP_NO_SUCH_SETTING", "1"));
            cluster.awaitLeadership(instance);

            instance.stop();

            assertThat(instance.awaitExit()).isEqualTo(EXIT_SIGTERM);
            assertThat(cluster.rows(END_REASONS)).containsExactly("shutdown");
        }
    }

    @Test
    void observerStopsOnSigterm() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS)) {
            var observer = cluster.run(Map.of(), "observe");
            Awaitility.await()
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.client().status(observer.managementPort(), "/q/health/live") == 200);

            observer.stop();

            assertThat(observer.awaitExit()).isEqualTo(EXIT_SIGTERM);
        }
    }

    @Test
    void startupErrorsKeepTheirExitCodes() throws Exception {
        try (var cluster = cluster(BOTH_STREAMS)) {
            cluster.execute(Map.of(), 127, "run", "--once", "/missing");
            cluster.execute(Map.of(), 2, "run", "--no-such-option", "true");
            cluster.execute(Map.of("INCUMBENT_ELECTION_TTL", "never"), 1, "run", "true");
        }
    }

    @Test
    void startupErrorIsPrintedIfOnlyStandardOutputIsBlocked() throws Exception {
        try (var cluster = cluster(">\"$0\"");
                var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            var instance = cluster.start(Map.of(), taken.getLocalPort());

            assertThat(instance.awaitExit()).isEqualTo(1);
            assertThat(cluster.log(instance)).contains("quarkus.http.port");
        }
    }
}
