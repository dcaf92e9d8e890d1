package io.incumbent.check;

import static io.incumbent.check.Result.Status.OK;
import static io.incumbent.check.Result.Status.WARNING;
import static io.incumbent.check.ResultAssertions.assertResult;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.wiring.InstanceConfig;
import io.incumbent.platform.config.TestConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class RuntimeDirectoryCheckTest {

    private static final String NAME = "runtime-directory";

    @Test
    void acceptsLocalDirectoryWithoutChangingIt(@TempDir Path directory) {
        assertResult(check(directory), NAME, OK, "writable");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void warnsAboutDirectoryThatInstanceCannotUse(@TempDir Path directory) throws IOException {
        assertResult(check(directory.resolve("missing")), NAME, WARNING, "does not exist");
        assertResult(check(Path.of("/proc")), NAME, WARNING, "type proc");
        Files.createDirectory(directory.resolve("instance"));
        assertResult(check(directory), NAME, WARNING, "cannot write");
    }

    private static List<Result> check(Path directory) {
        var config = TestConfig.of(
                InstanceConfig.class, Map.of("incumbent.instance.runtime-directory", directory.toString()));
        return CheckRunner.run(List.of(LocalChecks.runtimeDirectory(config)));
    }
}
