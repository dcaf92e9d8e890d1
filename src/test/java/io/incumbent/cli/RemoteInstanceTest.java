package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands against an instance that reveals no details without a token. */
class RemoteInstanceTest {

    @AutoClose
    private final StubApi api = new StubApi().respond("/leadership", """
            {"group":"shop","role":"follower","term":null,"trustedForMillis":0,"leader":{"term":7},"work":null}""");

    @ParameterizedTest
    @ValueSource(strings = {"status", "status --json", "instances", "history"})
    void failsWithoutTokenInsteadOfPrintingPartOfTheStatus(String line) {
        var result = api.respond("/coordinator/metrics", 401, "{}").run(line);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("requires a token", "--token-file");
    }

    @Test
    void requestsDetailsWithTokenAfterIdentifyingTheInstance(@TempDir Path directory) throws IOException {
        var token = Files.writeString(directory.resolve("token"), "token-of-a-viewer");
        api.respond("/coordinator/metrics", "{}").respond("/instances", "[]").respond("/leadership", """
                {"group":"shop","instance":"web-1-1000000c","paused":true}""");

        var result = api.run("instances --token-file " + token);

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("automatic failover is paused");
        assertThat(api.authorizedPaths()).containsExactly("/coordinator/metrics", "/leadership", "/instances");
    }
}
