package io.incumbent.process;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.cli.TestCli;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CLI commands that transfer leadership and pause failover, and verifies that they appear in the history. */
@Timeout(300)
@NeedsProcesses
@Extended
class OperatorTest {

    private record CommandResult(int status, String text) {}

    @Test
    void operatorCommandsControlElection(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator\n");
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.withOverrides(
                                InstanceCluster.STALL_TOLERANT_TIMINGS,
                                InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis)),
                        Map.of("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString())))) {
            cluster.scaleAndAwaitLeader(3);
            var first = cluster.awaitLeader();
            var firstId = id(first);
            // A candidate that times out while it verifies its term uses that term up. This is likely only while the
            // instances are starting, so the first leader's term can be greater than 1.
            long term = cluster.leaderTerm(first);
            var instance = cluster.others(first).getFirst();

            assertThat(runCommand(instance, tokens, "step-down", "--for", "600", "--reason", "new kernel"))
                    .isEqualTo(new CommandResult(0, id(cluster.awaitLeader()) + isLeaderIn(term + 1)));
            assertThat(id(cluster.awaitLeader())).isNotEqualTo(firstId);
            assertThat(runCommand(instance, tokens, "transfer", firstId).text())
                    .contains("Cannot transfer leadership to " + firstId + ": it is ineligible");
            assertThat(runCommand(instance, tokens, "uncordon", firstId).status())
                    .isZero();
            Awaitility.await("the former leader is eligible again")
                    .until(() ->
                            runCommand(instance, tokens, "instances").text().contains(firstId + "  standby"));
            assertThat(runCommand(instance, tokens, "transfer", firstId))
                    .isEqualTo(new CommandResult(0, firstId + isLeaderIn(term + 2)));
            assertThat(runCommand(instance, tokens, "transfer", firstId).text())
                    .as("the instance is already the leader")
                    .isEqualTo(firstId + isLeaderIn(term + 2));
            assertThat(runCommand(instance, tokens, "cordon", id(instance)).status())
                    .isZero();
            assertThat(runCommand(instance, tokens, "transfer", id(instance)))
                    .isEqualTo(new CommandResult(
                            1, "incumbent: Cannot transfer leadership to " + id(instance) + ": it is cordoned."));

            assertThat(runCommand(instance, tokens, "pause", "--reason", "network")
                            .status())
                    .isZero();
            assertThat(runCommand(instance, tokens, "instances").text())
                    .startsWith("incumbent: automatic failover is paused");
            cluster.kill(first);
            Awaitility.await("a standby reports that failover is paused")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.logs().contains("waitingFor=paused"));
            assertThat(runCommand(instance, tokens, "status").status()).isEqualTo(2);
            assertThat(runCommand(instance, tokens, "status").text())
                    .contains("No leader", "Automatic failover is paused (reason: network).");
            assertThat(runCommand(instance, tokens, "resume").text()).endsWith(isLeaderIn(term + 3));

            assertThat(runCommand(instance, tokens, "history").text())
                    .contains(
                            "operator command 1, step-down: new kernel", "operator command 3, transfer to " + firstId);
            assertThat(runCommand(
                            instance, Files.writeString(directory.resolve("no"), "token-of-a-stranger"), "resume"))
                    .isEqualTo(new CommandResult(
                            1,
                            "incumbent: http://localhost:" + instance.httpPort() + " rejected the token (HTTP 401)."
                                    + " Use --token-file to specify a file that contains a valid token."));
        }
    }

    private static String isLeaderIn(long term) {
        return " is the leader (term " + term + ").";
    }

    private static String id(InstanceProcess instance) {
        return given(at(instance.httpPort())).get("/leadership").path("instance");
    }

    private static CommandResult runCommand(InstanceProcess instance, Path tokens, String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(
                1, List.of("--url", "http://localhost:" + instance.httpPort(), "--token-file", tokens.toString()));
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        int status = TestCli.run(arguments, Map.of(), stream, stream).orElseThrow();
        return new CommandResult(
                status, output.toString(UTF_8).replaceFirst("Group: \\S+\n", "").strip());
    }
}
