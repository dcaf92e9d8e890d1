package io.incumbent.process.stores;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that an instance does not exit when its stores are unusable at startup. It logs each problem once, with a
 * suggested fix, and becomes the leader automatically after all problems are fixed.
 */
@NeedsProcesses
@Extended
class StoreUnavailableAtStartTest {

    private static final String SECRET = "hunter2$$a${b}";
    private static final String OTHER_SECRET = "hunter3${HOME}${";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    @Test
    void logsStartupProblemsAndRecovers() throws Exception {
        // The postgres superuser, which the test uses, needs no password. All other users do.
        var hba = Files.writeString(directory.resolve("hba"), """
                host all postgres 127.0.0.1/32 trust
                host all all 127.0.0.1/32 scram-sha-256
                """);
        var password = Files.writeString(directory.resolve("password"), SECRET + "\n");
        int redisPort = Ports.free();
        try (var postgres = PostgresServer.start(Map.of("hba_file", hba.toString()))) {
            var environment = InstanceCluster.withOverrides(
                    InstanceCluster.FREQUENT_RENEWALS,
                    Map.of(
                            "INCUMBENT_DATABASE_URL",
                            postgres.url("later"),
                            "INCUMBENT_DATABASE_USERNAME",
                            "app",
                            "INCUMBENT_DATABASE_PASSWORD_FILE",
                            password.toString(),
                            "INCUMBENT_SCHEMA_MAX_BACKOFF",
                            "500ms",
                            "INCUMBENT_REDIS_HOSTS",
                            "redis://127.0.0.1:" + redisPort,
                            "QUARKUS_REDIS_PASSWORD",
                            OTHER_SECRET));
            postgres.stop();
            try (var cluster = InstanceCluster.of(environment)) {
                var instance = cluster.start();
                awaitWarning(cluster, instance, "incumbent.database.url", "later", "refused");
                awaitWarning(cluster, instance, "incumbent.redis.hosts", ":" + redisPort, "refused");
                assertAliveAndNotReady(instance);
                postgres.startAgain();
                PostgresServer.execute(postgres.url(), "CREATE ROLE app LOGIN PASSWORD '" + OTHER_SECRET + "'");

                awaitWarning(cluster, instance, "incumbent.database.password-file", password.toString(), "app");
                Files.writeString(password, OTHER_SECRET + "\n");

                awaitWarning(cluster, instance, "incumbent.database.url", "later", "does not exist");
                PostgresServer.execute(postgres.url(), "CREATE DATABASE later");

                awaitWarning(cluster, instance, "incumbent.database.username", "app", "permission denied");
                PostgresServer.execute(postgres.url("later"), "GRANT CREATE ON SCHEMA public TO app");

                instance.awaitLog(" ttlMs="); // The instance has joined the election.
                awaitWarning(cluster, instance, "incumbent.redis.hosts", ":" + redisPort, "refused");
                try (var redis = RedisServer.start(redisPort, "--requirepass", SECRET)) {
                    awaitWarning(cluster, instance, "incumbent.redis.hosts", redis.url(), "quarkus.redis.password");
                    assertAliveAndNotReady(instance);
                    redis.withClient(client -> {
                        client.auth(SECRET);
                        return client.configSet("requirepass", OTHER_SECRET);
                    });

                    cluster.awaitLeadership(instance);
                }
                // Check only for Incumbent's own stack traces. The Redis client may log one when Redis closes a
                // connection.
                assertThat(cluster.log(instance)).doesNotContain(SECRET, OTHER_SECRET, "\tat io.incumbent");
            }
        }
    }

    private static void assertAliveAndNotReady(InstanceProcess instance) {
        Awaitility.await("alive")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> given(at(instance.managementPort()))
                                .get("/q/health/live")
                                .statusCode()
                        == 200);
        given(at(instance.managementPort())).get("/q/health/ready").then().statusCode(503);
    }

    /** Waits for exactly one warning line that contains all of the given fragments. */
    private static void awaitWarning(InstanceCluster cluster, InstanceProcess instance, String... fragments) {
        Awaitility.await("the instance logs the problem")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(warnings(cluster.log(instance), fragments))
                        .as(() -> cluster.log(instance))
                        .hasSize(1));
    }

    private static List<String> warnings(String log, String... fragments) {
        return log.lines()
                .filter(line -> line.contains(" WARN "))
                .filter(line -> Stream.of(fragments).allMatch(line::contains))
                .toList();
    }
}
