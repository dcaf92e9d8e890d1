package io.incumbent.process.programs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NeedsProcesses
@Extended
@EnabledOnOs(OS.LINUX)
class ProgramCredentialsTest {

    /** Applies {@code JAVA_OPTS} like the launcher script. */
    private static final String LAUNCHER = "exec \"$0\" $JAVA_OPTS \"$@\"";

    /** Saves the environments of the program, the supervisor and Incumbent. */
    private static final String PROGRAM = """
            cat /proc/$$/environ >program
            incumbent=$(sed -n 's/^PPid:[^0-9]*//p' /proc/$PPID/status)
            cat /proc/$PPID/environ /proc/$incumbent/environ /proc/$incumbent/cmdline >partial
            mv partial ancestors
            exec sleep 600
            """;

    @Test
    void programAndHealthCommandFindNoStorePassword(@TempDir Path directory) throws Exception {
        try (var redis = RedisServer.start();
                var cluster =
                        InstanceCluster.stable(redis, Map.of(), "env", "--chdir=" + directory, "sh", "-c", LAUNCHER)) {
            redis.withClient(client -> client.aclSetUser("bot", "on", ">sesame-redis", "~*", "&*", "+@all"));
            Files.writeString(directory.resolve("bot.env"), "export INCUMBENT_DATABASE_PASSWORD=$DB_PASSWORD\n");
            var environment = Map.of(
                    "QUARKUS_DATASOURCE_COORDINATION_JDBC_URL",
                    cluster.setting("INCUMBENT_DATABASE_URL") + "&password=sesame-url",
                    "INCUMBENT_REDIS_HOSTS",
                    "${REDIS_URL}",
                    "REDIS_URL",
                    "redis://bot:sesame-redis@127.0.0.1:" + redis.port(),
                    "DB_PASSWORD",
                    "sesame-file",
                    "_DEV_INCUMBENT_DATABASE_PASSWORD",
                    "sesame-profile",
                    "JAVA_OPTS",
                    "-Dkept=1 -Dquarkus.redis.password=sesame-option",
                    "PGPASSWORD",
                    "of-the-program");

            var instance = cluster.run(
                    environment,
                    "run",
                    "--config=bot.env",
                    "--health-cmd=env >health.tmp && mv health.tmp health",
                    "sh",
                    "-c",
                    PROGRAM);

            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(List.of("ancestors", "health"))
                            .as(() -> cluster.log(instance))
                            .allMatch(name -> Files.exists(directory.resolve(name))));
            for (var name : List.of("program", "health", "ancestors")) {
                assertThat(Files.readString(directory.resolve(name), ISO_8859_1))
                        .as(name)
                        .contains("PGPASSWORD=of-the-program", "-Dkept=1")
                        .doesNotContain("sesame");
            }
        }
    }
}
