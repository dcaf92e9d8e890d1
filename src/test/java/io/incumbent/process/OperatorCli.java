package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.TestCli;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Runs CLI commands against one instance, with the token from the given file. */
public record OperatorCli(InstanceCluster cluster, InstanceProcess instance, Path tokens) {

    public record Result(int exitCode, String output) {}

    /** Asserts the exit code and returns the output. */
    public String run(int exitCode, String... command) throws IOException {
        var result = capture(command);
        assertThat(result.exitCode()).as(result::output).isEqualTo(exitCode);
        return result.output();
    }

    /** Starting a JVM is expensive, so only the native CLI runs as a process. */
    public Result capture(String... command) throws IOException {
        var options = Stream.of("--url=127.0.0.1:" + instance.httpPort(), "--token-file=" + tokens);
        var arguments = Stream.concat(Stream.of(command), options).toArray(String[]::new);
        if (InstanceCluster.ON_JVM) {
            var result = TestCli.capture(arguments);
            return new Result(result.exitCode(), result.err() + result.out());
        }
        var process = cluster.run(Map.of(), arguments);
        return new Result(process.awaitExit(), cluster.log(process));
    }
}
