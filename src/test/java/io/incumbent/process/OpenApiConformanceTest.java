package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Slice;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Uses Schemathesis to send valid and invalid requests to a leader and a standby, and checks the responses against the
 * OpenAPI document. Run it with {@code make test-programs}.
 */
@Tag("programs")
@NeedsProcesses
@Timeout(600)
class OpenApiConformanceTest {

    private static final String TOKEN = "token-of-32-characters-for-tests";

    /** Prevents a request that never completes from blocking the others. */
    private static final String REQUEST_TIMEOUT_SECONDS = "15";

    private static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_SIGNALS_AUTHENTICATION",
            "bearer",
            "INCUMBENT_SIGNALS_BEARER_TOKENS",
            TOKEN,
            "INCUMBENT_DISPATCH_AUTHENTICATION",
            "bearer",
            "INCUMBENT_DISPATCH_BEARER_TOKENS",
            TOKEN);

    @Test
    void leaderAndStandbyConformToOpenApiDocument() throws Exception {
        Program.SCHEMATHESIS.path(); // Check that Schemathesis is installed before starting anything.
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis), SETTINGS))) {
            cluster.start();
            cluster.start();
            var leader = cluster.awaitLeader();
            var standby = cluster.others(leader).getFirst();

            for (var instance : Slice.of(List.of(leader, standby), 2)) {
                assertConforms(instance);
            }
            assertThat(cluster.log(leader) + cluster.log(standby)).doesNotContain("request failed");
        }
    }

    private static void assertConforms(InstanceProcess instance) throws IOException, InterruptedException {
        var address = "http://127.0.0.1:" + instance.httpPort();
        var output = Files.createTempFile("schemathesis", ".log");
        try {
            var process = new ProcessBuilder(
                            Program.SCHEMATHESIS.path(),
                            "--config-file",
                            Path.of("src/test/openapi/schemathesis.toml")
                                    .toAbsolutePath()
                                    .toString(),
                            "run",
                            address + "/q/openapi?format=json",
                            "--url",
                            address,
                            "--header",
                            "Authorization: Bearer " + TOKEN,
                            "--request-timeout",
                            REQUEST_TIMEOUT_SECONDS,
                            "--exclude-tag=Observer", // An instance does not serve these paths.
                            "--max-examples",
                            "50",
                            "--seed",
                            "1",
                            "--no-color")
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
