package io.incumbent.packaging;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.config.Resources;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.LeadershipClient;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The smoke test that every archive, binary and image must pass before it is published. It exercises every bundled
 * resource, so a missing one causes a failure. Run it with {@code make test SUITE=smoke ARTIFACTS=...}.
 */
@Tag("smoke")
@NeedsProcesses
class ArtifactSmokeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final int httpPort = Ports.free();
    private final int managementPort = Ports.free();
    private ProcessGroup processes;
    private RedisServer redis;
    private HttpReceiver target;

    static List<String> artifacts() {
        return List.of(System.getProperty("incumbent.artifacts").strip().split("\\s+"));
    }

    @BeforeEach
    void startServers() throws IOException {
        processes = ProcessGroup.named("incumbent-smoke").open();
        redis = RedisServer.start();
        target = HttpReceiver.start();
    }

    @AfterEach
    void stopServers() throws IOException {
        target.close();
        redis.close();
        processes.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("artifacts")
    void migratesBecomesLeaderAndDeliversWebhook(String name) throws Exception {
        var artifact = Artifact.of(name, processes);
        boolean isNative = describesNativeBinary(Files.readString(artifact.notices(processes)));
        var stores = Map.of(
                "INCUMBENT_DATABASE_URL", PostgresServer.shared().newDatabase(),
                "INCUMBENT_DATABASE_USERNAME", PostgresServer.USER,
                "INCUMBENT_REDIS_HOSTS", redis.url());
        try {
            assertThat(run(artifact.command(Map.of(), "--version")))
                    .contains(Resources.readString("/incumbent-version").strip());
            run(artifact.command(stores, "migrate"));

            var settings = instanceSettings(stores);
            var log = processes.directory().resolve("instance.log");
            var instance = processes.start(artifact.command(settings), Map.of(), log);
            try (var client = new LeadershipClient(Duration.ofSeconds(2))) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(client.ready(managementPort))
                                .as(() -> LogTail.of(log, 20))
                                .contains(true));
            }
            assertThat(run(artifact.execCommand(settings, artifact.program(), "status")))
                    .contains("leader");
            if (isNative) {
                assertPortableCopyRuns(artifact, settings);
            }
            assertWebhookIsDelivered();
            assertBundledDocumentsAreServed();

            instance.destroy();
            assertThat(instance.onExit()).succeedsWithin(TIMEOUT);
            assertThat(Files.readString(log)).contains("reason=shutdown").doesNotContain("Exception");
        } finally {
            processes
                    .start(
                            artifact.cleanupCommand(),
                            Map.of(),
                            processes.directory().resolve("cleanup.log"))
                    .waitFor(TIMEOUT);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("artifacts")
    void includesLicenseNotices(String name) throws IOException {
        var artifact = Artifact.of(name, processes);
        var file = artifact.notices(processes);
        var notices = Files.readString(file);

        assertThat(notices)
                .contains("io.netty:netty-codec-http:", "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION")
                .contains("io.quarkus:quarkus-flyway-postgresql:") // Quarkus adds this jar, and Maven does not.
                .contains("PostgreSQL Global Development Group") // From a LICENSE file.
                .contains("Jackson JSON processor") // From a NOTICE file.
                .contains("--- preact ", "--- d3-array ")
                .doesNotContain("io.quarkus:quarkus-core-deployment:");
        if (describesNativeBinary(notices)) {
            assertThat(notices).contains("legal/java.base/LICENSE", "JAVA_VERSION=");
        }
        if (file.endsWith(Artifact.NOTICES)) {
            assertThat(file.resolveSibling("LICENSE")).hasSameTextualContentAs(Path.of("LICENSE"));
        }
        if (artifact instanceof Artifact.Image image && image.isMicro(processes)) {
            assertThat(file.getParent()).isDirectoryRecursivelyContaining("glob:**/{libc6,glibc}*/{LGPL*,COPYING.LIB}");
        }
    }

    /**
     * Returns the settings for the instance. Automatic schema creation is disabled, so the instance can become the
     * leader only if {@code migrate} succeeded.
     */
    private Map<String, String> instanceSettings(Map<String, String> stores) {
        var settings = new HashMap<>(stores);
        settings.put("INCUMBENT_ELECTION_GROUP", "smoke");
        settings.put("INCUMBENT_SCHEMA_MODE", "external");
        settings.put("INCUMBENT_SOURCES_GITHUB_SCHEME", "github");
        // A launcher or entry point that loses variables with dots in their names makes the startup fail.
        settings.put("incumbent.sources.github.secret", GitHubExample.SECRET);
        settings.put("INCUMBENT_SOURCES_GITHUB_BODY", "any");
        settings.put("INCUMBENT_DISPATCH_URL", target.url().toString());
        settings.put("QUARKUS_HTTP_HOST", "127.0.0.1");
        settings.put("QUARKUS_HTTP_PORT", Integer.toString(httpPort));
        settings.put("QUARKUS_MANAGEMENT_HOST", "127.0.0.1");
        settings.put("QUARKUS_MANAGEMENT_PORT", Integer.toString(managementPort));
        return settings;
    }

    private static boolean describesNativeBinary(String notices) {
        return notices.contains("SHA-256 of the binary");
    }

    /** The copy consists of the libraries that the artifact runs with, so it differs from one image to another. */
    private void assertPortableCopyRuns(Artifact artifact, Map<String, String> settings) throws IOException {
        var directory = artifact.scratchDirectory(processes) + "/copy";
        run(artifact.execCommand(settings, artifact.program(), "copy-to", directory));

        assertThat(run(artifact.execCommand(
                        settings, directory + "/incumbent", "status", "--url=127.0.0.1:" + httpPort)))
                .contains("leader");
    }

    private void assertWebhookIsDelivered() {
        given().header("X-Hub-Signature-256", GitHubExample.SIGNATURE)
                .header("X-GitHub-Delivery", "smoke-test")
                .contentType("text/plain")
                .body(GitHubExample.PAYLOAD)
                .post(url(httpPort, "/signals/github"))
                .then()
                .statusCode(200);

        await("the delivery").atMost(TIMEOUT).until(() -> !target.requests().isEmpty());
        var delivery = target.requests().getFirst();
        assertThat(delivery.body().bytes()).asString(UTF_8).isEqualTo(GitHubExample.PAYLOAD);
        assertThat(delivery.header("incumbent-term")).isPresent();
    }

    private void assertBundledDocumentsAreServed() {
        assertThat(given().get(url(httpPort, "/runbooks")).asString()).contains("id=\"incumbentnoleader\"");
        assertThat(given().accept("text/html").get(url(httpPort, "/")).asString())
                .contains("<title>Incumbent</title>");
        assertThat(given().get(url(httpPort, "/q/openapi")).asString()).contains("/leadership");
        assertThat(given().get(url(managementPort, "/q/metrics")).asString()).contains("# HELP incumbent_leader ");
    }

    private static String url(int port, String path) {
        return "http://127.0.0.1:" + port + path;
    }

    /** Runs a command that must succeed, and returns its output. */
    private String run(List<String> command) throws IOException {
        var log = Files.createTempFile(processes.directory(), "command", ".log");
        processes.run(command, log, (int) TIMEOUT.toSeconds());
        return Files.readString(log);
    }
}
