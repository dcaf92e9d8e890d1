package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OperatorCli;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CLI commands that transfer leadership and pause failover, and verifies that they appear in the history. */
@Timeout(300)
@NeedsProcesses
@Extended
class OperatorTest {

    @Test
    void operatorCommandsControlElection(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator\n");
        try (var redis = RedisServer.start();
                var cluster =
                        InstanceCluster.stable(redis, Map.of("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString()))) {
            var first = cluster.start(Map.of("INCUMBENT_ELECTION_TTL", "12s"));
            var firstId = cluster.id(cluster.awaitLeader());
            cluster.scaleAndAwaitLeader(3);
            var instance = cluster.others(first).getFirst();
            var cli = new OperatorCli(cluster, instance, tokens);

            assertThat(cli.run(0, "step-down", "--for", "600", "--reason", "new kernel"))
                    .contains(cluster.id(cluster.awaitLeader()));
            assertThat(cluster.isLeader(first)).isFalse();
            assertThat(cli.run(1, "transfer", firstId)).contains(firstId);
            cli.run(0, "uncordon", firstId);
            cluster.awaitStandbys(2);
            cli.run(0, "transfer", firstId);
            cluster.awaitLeadership(first);
            long term = cluster.leaderTerm(first);
            cli.run(0, "transfer", firstId);
            assertThat(cluster.leaderTerm(first))
                    .as("a transfer to the leader changes nothing")
                    .isEqualTo(term);

            cli.run(0, "cordon", cluster.id(instance));
            assertThat(cli.run(1, "transfer", cluster.id(instance))).contains("cordoned");

            cli.run(0, "pause", "--reason", "network");
            assertThat(cli.run(0, "instances")).contains("paused");
            cluster.kill(first);
            var successor = cluster.others(instance).getFirst();
            cluster.awaitRows("SELECT expires_at + interval '1 s' < now() FROM leadership WHERE term = " + term, "t");
            assertThat(cli.run(2, "status")).contains("network");
            assertThat(cli.run(0, "resume")).contains(cluster.id(successor));

            assertThat(cli.run(0, "history")).contains("new kernel").containsPattern("transfer.*" + firstId);
            var invalid = Files.writeString(directory.resolve("invalid"), "an-invalid-token");
            assertThat(new OperatorCli(cluster, instance, invalid).run(1, "resume"))
                    .contains("401", "--token-file");
        }
    }
}
