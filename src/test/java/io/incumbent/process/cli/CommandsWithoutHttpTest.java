package io.incumbent.process.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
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

/** Tests the status and operator commands next to {@code incumbent run} without {@code --http}. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class CommandsWithoutHttpTest {

    private static final String NAME = "INCUMBENT_INSTANCE_NAME";
    private static final String PROGRAM = "echo began; exec sleep 600";

    @Test
    void commandsUsePostgres() throws Exception {

        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of())) {
            var first = cluster.run(Map.of(NAME, "first"), "run", "sh", "-c", PROGRAM);
            first.awaitLog("began");
            var second = cluster.run(Map.of(NAME, "second"), "run", "sh", "-c", PROGRAM);
            cluster.awaitStandbys(1);

            assertThat(cluster.execute(Map.of(), 0, "status"))
                    .containsPattern("(?m)^first\\S+ +leader ")
                    .containsPattern("(?m)^second\\S+ +standby ");
            assertThat(cluster.execute(Map.of(), 0, "instances", "-o", "json")).contains("\"role\":\"leader\"");

            assertThat(cluster.execute(Map.of(NAME, "second"), 0, "status", "--quiet"))
                    .isEmpty();
            assertThat(cluster.execute(Map.of(), 0, "pause")).contains(cluster.group());
            cluster.execute(Map.of(), 0, "transfer", "second");
            second.awaitLog("began");
            first.stop();
            first.awaitExit();
            assertThat(cluster.execute(Map.of(NAME, "first"), 1, "status", "--quiet"))
                    .isEmpty();
            cluster.execute(Map.of(), 0, "cordon", "second");
            assertThat(cluster.execute(Map.of(), 1, "step-down"))
                    .contains("standby")
                    .doesNotContain("GET");
            assertThat(cluster.rows("SELECT action FROM leadership_orders"
                            + " WHERE ordered_by LIKE '% databaseRole=' || session_user ORDER BY id"))
                    .containsExactly("pause", "transfer", "cordon");

            var otherHost = Map.of("HOSTNAME", "other-host");
            assertThat(cluster.execute(otherHost, 0, "history", "--limit", "1"))
                    .as("the history needs no running instance on this host")
                    .containsPattern("(?m)^\\d+ +second-");
            assertThat(cluster.execute(Map.of(), 3, "status", "--group", "typo"))
                    .contains("typo");
        }
    }

    @Test
    void commandsActOnlyOnTheDatabaseThatTheirSettingsName(@TempDir Path directory) throws Exception {
        var postgres = PostgresServer.shared();
        var local = postgres.newDatabase();
        var other = postgres.newDatabase();
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator");
        try (var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS,
                Map.of(
                        InstanceCluster.LEASE_STORE,
                        "postgresql",
                        "INCUMBENT_DATABASE_USERNAME",
                        postgres.user(),
                        "INCUMBENT_ACCESS_OPERATORS_FILE",
                        tokens.toString())))) {
            var program = cluster.run(settings(other, 0), "run", "sh", "-c", PROGRAM);
            int port = cluster.start(Map.of("INCUMBENT_DATABASE_URL", local)).httpPort();
            cluster.awaitLeader();
            program.awaitLog("began");
            var sameTables =
                    InstanceCluster.withOverrides(settings(local, port), Map.of("INCUMBENT_SCHEMA_NAME", "public"));
            var wrongPassword = InstanceCluster.withOverrides(
                    settings(local, port), Map.of("INCUMBENT_DATABASE_PASSWORD_FILE", "/missing"));

            var invalid = Files.writeString(directory.resolve("invalid.env"), "INCUMBENT_DATABASE_PASSWORD=a$unset");
            assertThat(cluster.execute(settings(other, port), 1, "cordon", "x", "--config", invalid.toString()))
                    .contains("invalid.env, line 1");
            cluster.execute(settings(other, port), 0, "pause");
            cluster.execute(settings(other, port), 1, "queue", "pause");
            assertThat(cluster.execute(sameTables, 0, "queue", "pause", "--source", "typo"))
                    .contains("typo");
            // The same settings need no connection.
            cluster.execute(wrongPassword, 0, "queue", "resume", "--source", "typo");

            var actions = "SELECT action FROM leadership_orders ORDER BY id";
            assertThat(LeadershipStoreFixture.rows(other, actions)).containsExactly("pause");
            assertThat(LeadershipStoreFixture.rows(local, actions)).containsExactly("queue-pause", "queue-resume");
        }
    }

    private static Map<String, String> settings(String database, int httpPort) {
        return Map.of(
                "INCUMBENT_DATABASE_URL",
                database + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS,
                "QUARKUS_HTTP_PORT",
                String.valueOf(httpPort));
    }
}
