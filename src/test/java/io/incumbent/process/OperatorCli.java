package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.TestCli;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Runs CLI commands against one instance, with the token from the given file. */
record OperatorCli(InstanceCluster cluster, InstanceProcess instance, Path tokens) {

    /** Asserts the exit code and returns the output. Starting a JVM is expensive, so only a native CLI is a process. */
    String run(int exitCode, String... command) throws IOException {
        var options = Stream.of("--url=127.0.0.1:" + instance.httpPort(), "--token-file=" + tokens);
        var arguments = Stream.concat(Stream.of(command), options).toArray(String[]::new);
        if (!InstanceCluster.ON_JVM) {
            return cluster.execute(Map.of(), exitCode, arguments);
        }
        var result = TestCli.capture(arguments);
        var output = result.err() + result.out();
        assertThat(result.exitCode()).as(output).isEqualTo(exitCode);
        return output;
    }
}
