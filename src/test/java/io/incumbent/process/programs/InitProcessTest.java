package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Incumbent as the entrypoint of a container, which a PID namespace simulates. */
@NeedsRoot
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class InitProcessTest {

    private static final String[] CONTAINER = {"unshare", "--pid", "--fork", "--mount-proc", "--kill-child"};
    private static final int ORPHANS = 5;

    @TempDir
    private Path directory;

    @Test
    void plainInstanceReapsOrphans() throws Exception {
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of(), CONTAINER)) {
            var instance = cluster.start();
            cluster.awaitLeadership(instance);

            assertReapsOrphans(instance);
        }
    }

    @Test
    void runReapsOrphansAndKeepsTheExitCodeOfItsProgram() throws Exception {
        var exit = directory.resolve("exit");
        var program = "echo began; while ! test -e \"$0\"; do sleep 0.1; done; exit 7";
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of(), CONTAINER)) {
            var instance = cluster.run(Map.of(), "run", "--", "sh", "-c", program, exit.toString());
            instance.awaitLog("began");

            assertReapsOrphans(instance);

            Files.createFile(exit);
            assertThat(instance.awaitExit()).isEqualTo(7);
        }
    }

    /** Enters the container like {@code docker exec}, and leaves processes behind that then exit. */
    private static void assertReapsOrphans(InstanceProcess container) throws IOException, InterruptedException {
        var init = ProcessHandle.of(container.pid())
                .orElseThrow()
                .children()
                .findFirst()
                .orElseThrow();
        var before = init.children().toList();
        var exec = new ProcessBuilder(
                "nsenter", "--pid", "--target=" + init.pid(), "sh", "-c", "sleep 600 & ".repeat(ORPHANS));
        assertThat(exec.start().waitFor()).isZero();
        var orphans = init.children().filter(child -> !before.contains(child)).toList();
        assertThat(orphans).hasSize(ORPHANS);

        orphans.forEach(ProcessHandle::destroyForcibly);

        // A zombie counts as alive.
        await().atMost(InstanceCluster.START_TIMEOUT)
                .until(() -> orphans.stream().noneMatch(ProcessHandle::isAlive));
    }
}
