package io.incumbent.process.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.RandomPassword;
import io.incumbent.Seeds;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches the output of real processes for passwords. {@code PasswordRedactionTest} covers many more passwords. */
@Extended
@NeedsProcesses
class PasswordOutputTest {

    @Test
    void unencodedPasswordInUrlIsNeverPrinted() throws Exception {
        try (var cluster = InstanceCluster.of(Map.of())) {
            Seeds.forEach(3, random -> {
                var password = RandomPassword.next(random);
                var settings = Map.of(
                        "INCUMBENT_DATABASE_URL", "postgresql://app:Tiger@Zebra#" + password.text() + "@127.0.0.1:1/a",
                        "INCUMBENT_REDIS_HOSTS", "redis://:Tiger@Zebra#" + password.text() + "@127.0.0.1:1");
                for (var command : new String[] {"check", "migrate"}) {
                    var process = cluster.run(settings, command);
                    assertThat(process.exit().join()).isNotZero();

                    var output = cluster.log(process);
                    assertThat(output).contains("incumbent.redis.hosts").doesNotContain("Tiger", "Zebra");
                    assertThat(password.partsIn(output)).as(output).isEmpty();
                }
            });
        }
    }

    /** Redis repeats the arguments of a command that it does not know. */
    @Test
    void passwordThatServerRepeatsIsNeverPrinted(@TempDir Path directory) throws Exception {
        var postgres = PostgresServer.shared();
        var file = Files.writeString(directory.resolve("password"), "Tiger Zebra#Koala\n");
        var settings = Map.of(
                "INCUMBENT_REDIS_PASSWORD_FILE",
                file.toString(),
                "INCUMBENT_LOG_JSON",
                "true",
                "QUARKUS_REDIS_PROTOCOL_NEGOTIATION",
                "false",
                "QUARKUS_LOG_LEVEL",
                "DEBUG");
        try (var redis = RedisServer.start("--rename-command", "AUTH", "RENAMED");
                var cluster =
                        InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis))) {
            redis.withClient(client -> client.configSet("requirepass", "other"));
            var check = cluster.run(settings, "check");
            var instance = cluster.start(settings);

            assertThat(check.exit().join()).isOne();
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.log(instance).contains("unknown command"));
            assertThat(cluster.log(check)).contains("unknown command");
            assertThat(cluster.logs()).doesNotContain("Tiger", "Zebra", "Koala");
        }
    }
}
