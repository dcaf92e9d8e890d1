package io.incumbent.process.cli;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts instances with configuration files as Windows editors save them, while both stores are down. */
@NeedsProcesses
@Extended
class ConfigFileTest {

    @Test
    void appliesFirstKeyOfFileWithByteOrderMark(@TempDir Path directory) throws Exception {
        var file = Files.createDirectory(directory.resolve("config")).resolve("application.properties");
        Files.writeString(file, "\uFEFFincumbent.election.group=orders \r\n");
        var environment = InstanceCluster.unreachableStores();
        var launcher = List.of("env", "--unset=INCUMBENT_ELECTION_GROUP", "--chdir=" + directory);
        try (var cluster = InstanceCluster.of(environment, launcher)) {
            var instance = cluster.run(Map.of());
            var job = cluster.run(Map.of(), "run", "--", "true");
            assertThat(job.awaitExit()).isOne();
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.log(instance)).contains(" group=orders"));
            assertThat(cluster.log(job)).contains("incumbent.election.group is not set");

            var dotEnv = Files.writeString(directory.resolve(".env"), "INCUMBENT_ELECTION_GROUP=orders", UTF_16);
            assertThat(cluster.execute(Map.of(), 1)).hasLineCount(1).contains(dotEnv.toString(), "UTF-8");
        }
    }

    @Test
    void takesGroupFromDotEnvFileAndNameFromUnresolvableHost(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve(".env"), """
                FOLDER=C:\\users\r
                export INCUMBENT_ELECTION_GROUP="${NAME:-orders}" # production\r
                INCUMBENT_SIGNALS_MAX_BODY='1 MB'\r
                """);
        var environment = Map.of(
                "INCUMBENT_DATABASE_URL",
                "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/incumbent",
                "INCUMBENT_REDIS_HOSTS",
                "redis://127.0.0.1:" + Ports.free(),
                "JAVA_TOOL_OPTIONS",
                "-Djdk.net.hosts.file=/dev/null",
                "INCUMBENT_GROUP",
                "other");
        var launcher = List.of(
                "env", "--unset=INCUMBENT_ELECTION_GROUP", "--unset=NAME", "--unset=HOSTNAME", "--chdir=" + directory);
        try (var cluster = InstanceCluster.of(environment, launcher)) {
            var instance = cluster.run(Map.of());

            var hostname =
                    new ProcessBuilder("uname", "-n").start().inputReader().readLine();
            assertThat(cluster.id(instance)).startsWith(hostname + "-");
            assertThat(given(at(instance.httpPort())).get("/leadership").<String>path("group"))
                    .isEqualTo("orders");
            instance.awaitLog("INCUMBENT_GROUP");
        }
    }
}
