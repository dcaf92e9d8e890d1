package io.incumbent.process.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests each kind of command with settings that name no group, like those in a shared {@code /etc/incumbent.env}. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class UnnamedGroupTest {

    private static final String NAME = "INCUMBENT_INSTANCE_NAME";
    private static final String PROGRAM = "echo began; exec sleep 600";
    private static final Map<String, String> NONE = Map.of();

    @Test
    void onlyInstancesAndChangesNeedName(@TempDir Path directory) throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.withoutGroup(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis))) {
            cluster.execute(NONE, 0, "migrate");
            assertThat(cluster.execute(NONE, 1)).hasLineCount(1).contains("incumbent.election.group is not set");
            assertThat(cluster.execute(Map.of("INCUMBENT_ELECTION_GROUP", ""), 1, "run", "true"))
                    .contains("incumbent.election.group is not set");
            cluster.execute(NONE, 127, "run", "--once", "--window=1m", "/missing");
            assertThat(cluster.execute(NONE, 3, "status")).contains("no group");

            cluster.run(Map.of(NAME, "first"), "run", "--group=bot", "sh", "-c", PROGRAM)
                    .awaitLog("began");
            assertThat(cluster.execute(NONE, 0, "status")).contains("Group: bot");
            assertThat(cluster.execute(NONE, 3, "pause")).contains("--group");
            assertThat(cluster.execute(NONE, 0, "check"))
                    .containsPattern("skipped +config.group")
                    .containsPattern("ok +redis.writes")
                    .doesNotContain("(none)");

            var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator");
            var shop = cluster.start(
                    Map.of("INCUMBENT_ELECTION_GROUP", "shop", "INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString()));
            cluster.awaitLeader();
            assertThat(cluster.execute(NONE, 1, "history")).contains("bot, shop", "--group");
            assertThat(cluster.execute(NONE, 0, "groups")).contains("bot", "shop");
            cluster.execute(Map.of(NAME, "first"), 0, "status", "--quiet");

            // The settings do not say whether the local instance is the one that the user means.
            var nextToShop = Map.of(
                    "QUARKUS_HTTP_PORT", Integer.toString(shop.httpPort()),
                    "INCUMBENT_SCHEMA_NAME", "public",
                    "INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString());
            assertThat(cluster.execute(nextToShop, 3, "pause")).contains("--group");
            cluster.execute(nextToShop, 0, "pause", "--group=shop");
            assertThat(cluster.rows("SELECT group_name, action FROM leadership_orders"))
                    .containsExactly("shop pause");

            var observer = cluster.run(NONE, "observe");
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.client().status(observer.httpPort(), "/groups/bot/status") == 200);
        }
    }
}
