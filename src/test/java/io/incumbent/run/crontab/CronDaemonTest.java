package io.incumbent.run.crontab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses an invented root directory. {@code CrontabDifferentialTest} covers the real daemon. */
class CronDaemonTest {

    private Path root;

    @BeforeEach
    void resolveRoot(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etc/crontab",
                "etc/cron.d/jobs",
                "etc/crontabs/root",
                "var/spool/cron/alice",
                "var/spool/cron/crontabs/alice",
                "var/spool/cron/other/alice"
            })
    void detectsFileOfRunningDaemon(String location) throws IOException {
        var file = create(location);
        addProcess("1 (systemd) S 0", root);
        addProcess("2 (cron) Z 1", root);
        addProcess("3 (cronolog) S 1", root);
        assertThat(conflict(file)).isEmpty();

        addProcess("4 (crond) S 1", root);

        assertThat(conflict(file).orElseThrow()).contains(file.toString(), "twice");
    }

    @Test
    void followsLinksInBothDirections() throws IOException {
        addProcess("2 (cron) S 1", root);
        var inside = create("etc/cron.d/inside");
        var target = create("srv/target");
        var link = Files.createSymbolicLink(inside.resolveSibling("link"), target);

        assertThat(conflict(target).orElseThrow()).contains(link.toString());
        assertThat(conflict(Files.createSymbolicLink(root.resolve("soft"), inside)))
                .isPresent();
        assertThat(conflict(Files.createLink(root.resolve("hard"), inside))).isPresent();
        assertThat(conflict(Files.copy(inside, root.resolve("copy")))).isEmpty();
        assertThat(conflict(root.resolve("etc/cron.d/missing"))).isEmpty();
    }

    @Test
    void ignoresDaemonsInContainers() throws IOException {
        create("container/etc/crontab");
        addProcess("2 (cron) S 1", root.resolve("container"));

        assertThat(conflict(create("etc/crontab"))).isEmpty();
        assertThat(conflict(create("etc/cron.d/jobs"))).isEmpty();
    }

    @Test
    void assumesConflictIfFilesOfDaemonAreInaccessible() throws IOException {
        addProcess("2 (cron) S 1", Path.of("root")); // Unlike permissions, a loop of links also stops root.

        assertThat(conflict(create("etc/crontab"))).isPresent();
    }

    private Optional<String> conflict(Path file) {
        return new CronDaemon(root).conflictWith(file);
    }

    private Path create(String name) throws IOException {
        var file = root.resolve(name);
        Files.createDirectories(file.resolve("..").normalize());
        return Files.createFile(file);
    }

    private void addProcess(String stat, Path processRoot) throws IOException {
        var file = Files.writeString(create("proc/" + stat.charAt(0) + "/stat"), stat);
        Files.createSymbolicLink(file.resolveSibling("root"), processRoot);
    }
}
