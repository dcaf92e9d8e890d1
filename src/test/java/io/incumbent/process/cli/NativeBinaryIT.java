package io.incumbent.process.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests properties that are specific to the native binary. {@code make test SUITE=native} also runs all other process
 * tests against it.
 */
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
class NativeBinaryIT {

    /** The binary must depend only on the libraries that docs/operations/installation.md lists as prerequisites. */
    @Test
    void linksOnlyAgainstGlibcAndZlib() throws Exception {
        var ldd = new ProcessBuilder("ldd", InstanceCluster.PROGRAM.toString()).start();
        var libraries = ldd.inputReader().readAllLines();
        assumeThat(ldd.waitFor())
                .as("the program under test is a native binary")
                .isZero();

        assertThat(libraries)
                .isNotEmpty()
                .allMatch(line -> line.matches("\\s*(\\S*ld-linux|linux-vdso|lib(c|m|dl|rt|pthread|z)\\.so).*"));
    }

    /**
     * A poller that is a virtual thread can miss its wakeup, which leaves the instance unable to use PostgreSQL. That
     * is too rare to test directly, so this test checks which kind of poller is running.
     */
    @Test
    void pollsSocketsOnPlatformThreads() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster =
                        InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis))) {
            var leader = cluster.scaleAndAwaitLeader(1);

            await().untilAsserted(() -> assertThat(threadNames(leader.pid()))
                    .contains("Read-Poller")
                    .doesNotContain("MasterPoller"));
        }
    }

    private static List<String> threadNames(long pid) throws IOException {
        var names = new ArrayList<String>();
        try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (var thread : threads) {
                try {
                    names.add(Files.readString(thread.resolve("comm")).strip());
                } catch (IOException _) {
                    // The thread has exited.
                }
            }
        }
        return names;
    }
}
