package io.incumbent.packaging;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeadershipClient;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the native binary on an emulated CPU without AVX, like the default CPU of many virtual machines. */
@Extended
@NeedsProcesses
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@EnabledIfSystemProperty(named = "incumbent.binary", matches = ".+")
class OldCpuTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void becomesLeaderAndDeliversSignedWebhook() throws Exception {
        var emulator = List.of(Program.QEMU_X86_64.path(), "-cpu", "Nehalem");
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var client = new LeadershipClient(Duration.ofSeconds(10));
                var processes = ProcessGroup.named("incumbent-old-cpu").open()) {
            var instance = InstanceProcess.start(
                    processes,
                    new InstanceProcess.Launch(
                            Path.of(System.getProperty("incumbent.binary")),
                            Ports.free(),
                            Ports.free(),
                            settings(redis, target),
                            processes.directory().resolve("instance.log"),
                            List.of(),
                            emulator));

            await().atMost(TIMEOUT)
                    .until(() -> !instance.isAlive()
                            || client.ready(instance.managementPort()).orElse(false));
            assertThat(instance.isAlive()).as(instance.logTail(20)).isTrue();

            // Like a provider that retries, because emulation can be slow enough for a request to time out.
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> given().header("X-Hub-Signature-256", GitHubExample.SIGNATURE)
                            .header("X-GitHub-Delivery", "old-cpu")
                            .contentType("text/plain")
                            .body(GitHubExample.PAYLOAD)
                            .post("http://127.0.0.1:" + instance.httpPort() + "/signals/github")
                            .then()
                            .statusCode(200));

            await("the delivery").atMost(TIMEOUT).until(() -> !target.requests().isEmpty());
            var delivery = target.requests().getFirst();
            assertThat(delivery.body().bytes()).asString(UTF_8).isEqualTo(GitHubExample.PAYLOAD);
            assertThat(delivery.header("webhook-signature")).isPresent();
        }
    }

    private static Map<String, String> settings(RedisServer redis, HttpReceiver target) throws Exception {
        return Map.of(
                "INCUMBENT_ELECTION_GROUP",
                "old-cpu",
                "INCUMBENT_DATABASE_URL",
                PostgresServer.shared().newDatabase(),
                "INCUMBENT_DATABASE_USERNAME",
                PostgresServer.USER,
                "INCUMBENT_REDIS_HOSTS",
                redis.url(),
                "INCUMBENT_SOURCES_GITHUB_SCHEME",
                "github",
                "INCUMBENT_SOURCES_GITHUB_SECRET",
                GitHubExample.SECRET,
                "INCUMBENT_SOURCES_GITHUB_BODY",
                "any",
                "INCUMBENT_DISPATCH_URL",
                target.url().toString(),
                "INCUMBENT_DELIVERY_SECRETS",
                "whsec_" + "A".repeat(32));
    }
}
