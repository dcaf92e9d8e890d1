package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A deployment replaces the program behind a symbolic link while the standbys keep running. */
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ProgramDeploymentTest {

    private static final String ENTER_DIRECTORY = "cd \"$0\"; test -n \"$KEEP_PWD\" || unset PWD; exec \"$@\"";
    private static final String CANDIDACY = "SELECT candidacy FROM instances WHERE name = 'unit'";

    @TempDir
    private Path directory;

    @Test
    void standbyStartsTheCurrentReleaseAndIsUnavailableWithoutOne() throws Exception {
        var link = directory.resolve("current");
        deploy(link, "1");
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of(), "sh", "-c", ENTER_DIRECTORY, link.toString())) {
            cluster.useProgram(InstanceCluster.PROGRAM.toAbsolutePath());
            var first = cluster.run(Map.of(), "run", "--", "./run");
            first.awaitLog("release 1 in");
            // A shell names the link in PWD. A process manager does not, but the program's path contains it.
            var fromShell = cluster.run(
                    Map.of("KEEP_PWD", "1", "PATH", ".:/usr/bin:/bin", "INCUMBENT_INSTANCE_PRIORITY", "1"),
                    "run",
                    "--health-cmd",
                    "touch checked",
                    "--",
                    "run");
            var fromUnit = cluster.run(Map.of("INCUMBENT_INSTANCE_NAME", "unit"), "run", "--", link + "/run");
            cluster.awaitStandbys(2);

            deploy(link, "2");
            for (var file : new String[] {"1/run", "1/version", "1"}) {
                Files.delete(directory.resolve(file));
            }
            cluster.awaitStandbys(2);
            first.stop();
            fromShell.awaitLog("release 2 in .*/current");
            await().atMost(InstanceCluster.START_TIMEOUT).until(() -> Files.exists(directory.resolve("2/checked")));

            Files.delete(link.resolve("run"));
            cluster.awaitRows(CANDIDACY, "program_missing");
            fromUnit.awaitLog("current/run was not found");
            assertThat(cluster.execute(Map.of(), 0, "instances")).contains("program missing");

            Files.delete(link);
            fromUnit.awaitLog("the working directory .*/current was not found");

            deploy(link, "3");
            cluster.awaitRows(CANDIDACY, "standing");
            fromShell.stop();
            fromUnit.awaitLog("release 3 in .*/current");
        }
    }

    private void deploy(Path link, String version) throws IOException {
        var release = Files.createDirectory(directory.resolve(version));
        Files.writeString(release.resolve("version"), version);
        var script = "#!/bin/sh\necho release $(cat version) in $PWD\nexec sleep 600\n";
        Files.setPosixFilePermissions(
                Files.writeString(release.resolve("run"), script), PosixFilePermissions.fromString("rwx------"));
        var next = Files.createSymbolicLink(directory.resolve("next"), release);
        Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    }
}
