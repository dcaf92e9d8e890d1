package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs shell scripts. {@code $SCRATCH} is a temporary directory outside {@code $CHECKOUT}. */
final class ScratchShell implements AutoCloseable {

    static final Path CHECKOUT = Path.of("").toAbsolutePath();

    private final ProcessGroup processes = ProcessGroup.named("incumbent-shell").open();
    private final Map<String, String> environment;

    ScratchShell(Map<String, String> variables) throws IOException {
        environment = InstanceCluster.withOverrides(
                variables, Map.of("SCRATCH", scratch().toString(), "CHECKOUT", CHECKOUT.toString()));
    }

    Path scratch() {
        return processes.directory();
    }

    Path newDirectory() throws IOException {
        return Files.createTempDirectory(scratch(), "project");
    }

    ApplicationProcess start(Path directory, String script, Map<String, String> variables) throws IOException {
        var log = Files.createTempFile(scratch(), "script", ".log");
        var command = List.of("/bin/sh", "-euc", "cd \"$0\"\n" + script, directory.toString());
        return new ApplicationProcess(
                processes.start(command, InstanceCluster.withOverrides(environment, variables), log), log);
    }

    /** Returns the output of the script, which must succeed. */
    String run(Path directory, String script) throws IOException, InterruptedException {
        var shell = start(directory, script, Map.of());
        int exitCode = shell.process().waitFor();
        var output = Files.readString(shell.log());
        assertThat(exitCode).as("%s%n%s", script, output).isZero();
        return output;
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
