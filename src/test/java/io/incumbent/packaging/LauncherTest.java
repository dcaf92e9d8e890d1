package io.incumbent.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the archive's launcher with a stub in place of the native binary or the JVM. */
@EnabledOnOs(OS.LINUX)
class LauncherTest {

    private static final String SECRET = "it's $HOME `id` \\c\nA=#b ${c} \n";

    /** Names that are not shell identifiers, and names that a script might use for its own variables. */
    private static final Map<String, String> VARIABLES = Map.of(
            "incumbent.schedules.my-report.cron", "0 6 * * *",
            "incumbent.sources.\"shop.eu\".secret", SECRET,
            "-empty", "",
            "file", "1",
            "home", "2",
            "lib", "3",
            "link", "4",
            "version", "5");

    /** Reads its environment from the kernel, so the result does not depend on the shell that runs it. */
    private static final String STUB = """
            #!/bin/sh
            cat /proc/$$/environ >environment
            printf '%s\\n' "$$" "$(cat)" "$@"
            exit 7
            """;

    @TempDir
    private Path directory;

    /** The command that stands in for the host's {@code /bin/sh}, which the launcher probes. */
    private String systemShell = "/bin/sh";

    @ParameterizedTest
    @ValueSource(strings = {"lib/incumbent", "jdk/bin/java"})
    void passesOnEveryVariable(String stub) throws Exception {
        assertPassesOnEveryVariable(stub, List.of("sh"));
    }

    @Test
    void passesOnEveryVariableWithBash() throws Exception {
        assertPassesOnEveryVariable("lib/incumbent", List.of("bash", "--posix"));
    }

    @Test
    void passesOnEveryVariableOnHostWithOnlyBusyBox() throws Exception {
        var busybox = Path.of(Program.BUSYBOX.path());
        systemShell = busybox + " sh";
        var tools = Files.createDirectories(directory.resolve("tools"));
        for (var tool : List.of("cat", "dirname", "env", "grep", "readlink", "sed", "tr")) {
            Files.createSymbolicLink(tools.resolve(tool), busybox);
        }

        assertPassesOnEveryVariable("jdk/bin/java", List.of("env", "PATH=" + tools, busybox.toString(), "sh"));
    }

    /** Every local user can read the arguments of a process. */
    @Test
    void neverPassesValuesAsArguments() throws Exception {
        createExecutable("tools/env", "#!/bin/bash\necho \"$@\" >>env-arguments\nexec /usr/bin/env \"$@\"\n");
        var arguments = Files.createFile(directory.resolve("env-arguments"));
        var path = directory.resolve("tools") + ":" + System.getenv("PATH");

        assertPassesOnEveryVariable("lib/incumbent", List.of("env", "PATH=" + path, "sh"));

        assertThat(arguments).content().doesNotContain("it's");
    }

    private void assertPassesOnEveryVariable(String stub, List<String> shell) throws Exception {
        createExecutable(stub, STUB);
        createExecutable("jdk/release", "JAVA_VERSION=\"25.0.1\"\n");
        var script = Files.readString(Path.of("deploy/incumbent")).replace("/bin/sh -c", systemShell + " -c");
        var launcher = createExecutable("bin/incumbent", script);
        var link = Files.createSymbolicLink(directory.resolve("incumbent"), launcher);
        var command = new ArrayList<>(shell);
        command.addAll(List.of(link.toString(), "run", "a=b c"));
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(
                        Files.writeString(directory.resolve("input"), "input").toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(VARIABLES);
        builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());

        var process = builder.start();
        var output = process.inputReader().readAllLines();

        assertThat(process.waitFor()).as("%s", output).isEqualTo(7);
        assertThat(output)
                .as("the process ID, the standard input and the arguments")
                .startsWith(Long.toString(process.pid()), "input", "-Xmx512m")
                .endsWith("run", "a=b c");
        assertThat(Files.readString(directory.resolve("environment")).split("\0", -1))
                .filteredOn(entry -> entry.contains(SECRET) || VARIABLES.containsKey(entry.split("=", 2)[0]))
                .containsExactlyInAnyOrderElementsOf(VARIABLES.entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList());
    }

    private Path createExecutable(String name, String content) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
