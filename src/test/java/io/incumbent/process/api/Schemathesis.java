package io.incumbent.process.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs Schemathesis, which sends valid and invalid requests and checks the responses against an OpenAPI document. */
final class Schemathesis {

    static final String TOKEN = "token-of-32-characters-for-tests";

    /** Prevents a request that never completes from blocking the others. */
    private static final String REQUEST_TIMEOUT_SECONDS = "15";

    private Schemathesis() {}

    /** Tests a process against the document at the given URL or absolute path. */
    static void assertConforms(InstanceProcess instance, String document, List<String> options)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                Program.SCHEMATHESIS.path(),
                "--config-file=" + Path.of("src/test/openapi/schemathesis.toml").toAbsolutePath(),
                "run",
                document,
                "--url=http://127.0.0.1:" + instance.httpPort(),
                "--header=Authorization: Bearer " + TOKEN,
                "--request-timeout=" + REQUEST_TIMEOUT_SECONDS,
                "--seed=1",
                "--no-color"));
        command.addAll(options);

        var output = Files.createTempFile("schemathesis", ".log");
        try {
            var process = new ProcessBuilder(command)
                    .directory(Path.of("target").toFile()) // Schemathesis writes a cache to its working directory.
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(process.waitFor(4, TimeUnit.MINUTES))
                        .as("Schemathesis exits")
                        .isTrue();
                assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            } finally {
                process.destroyForcibly();
            }
        } finally {
            Files.deleteIfExists(output);
        }
    }
}
