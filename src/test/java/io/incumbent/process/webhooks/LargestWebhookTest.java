package io.incumbent.process.webhooks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends GitHub's largest payload to an instance that runs with the memory defaults of the launcher. */
@Timeout(400)
@NeedsProcesses
@Extended
class LargestWebhookTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SECRET = "secret-of-this-test";
    private static final int LARGEST_BYTES = 25 * 1024 * 1024;
    private static final int SMALL_BYTES = 1024;

    @AutoClose
    private final PostgresServer postgres = PostgresServer.start();

    @AutoClose
    private final RedisServer redis = RedisServer.start();

    @AutoClose
    private final HttpReceiver target = HttpReceiver.start();

    @AutoClose
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void isDeliveredWithAndWithoutAnOutage(@TempDir Path directory) throws Exception {
        target.respondWith(_ -> HttpReceiver.Reply.status(200));
        var settings = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "INCUMBENT_SOURCES_GITHUB_SCHEME",
                "github",
                "INCUMBENT_SOURCES_GITHUB_SECRET",
                SECRET,
                "INCUMBENT_DISPATCH_URL",
                target.url().toString());
        try (var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, InstanceCluster.migratedDatabase(postgres), redis),
                settings))) {
            cluster.useProgram(install(directory));
            var instance = cluster.scaleAndAwaitLeader(1);

            // On a busy host, storing it outlasts the request. Like GitHub, the test does not send it again.
            assertThat(send(instance, "stored", LARGEST_BYTES)).isIn(200, 503);
            awaitDelivery("stored", LARGEST_BYTES);
            cluster.awaitRows("SELECT status FROM deliveries", "COMPLETED");

            // An empty buffer accepts a webhook of any size, so the largest one must not be the first.
            postgres.stop();
            assertThat(send(instance, "before", SMALL_BYTES)).isEqualTo(503);
            assertThat(send(instance, "buffered", LARGEST_BYTES)).isEqualTo(503);
            assertThat(send(instance, "after", SMALL_BYTES)).isEqualTo(503);
            postgres.startAgain();

            awaitDelivery("before", SMALL_BYTES);
            awaitDelivery("buffered", LARGEST_BYTES);
            awaitDelivery("after", SMALL_BYTES);
        }
    }

    /** Lays out the program under test as the archive does, and returns the launcher. */
    private static Path install(Path directory) throws IOException {
        var program = InstanceCluster.PROGRAM.toAbsolutePath();
        var lib = directory.resolve("lib");
        if (InstanceCluster.ON_JVM) {
            Files.createSymbolicLink(lib, program.resolveSibling(""));
        } else {
            Files.createSymbolicLink(Files.createDirectory(lib).resolve("incumbent"), program);
        }
        var launcher = Files.createDirectory(directory.resolve("bin")).resolve("incumbent");
        return Files.copy(Path.of("deploy/incumbent"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
    }

    private int send(InstanceProcess instance, String id, int bytes) throws Exception {
        var body = payload(id, bytes).getBytes(UTF_8);
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + instance.httpPort() + "/signals/github"))
                .header("Content-Type", "application/json")
                .header("X-GitHub-Delivery", id)
                .header("X-Hub-Signature-256", "sha256=" + HexFormat.of().formatHex(mac.doFinal(body)))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        return client.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    /** Returns a push event with as many commits as fit, padded to exactly the given size. */
    private static String payload(String id, int bytes) {
        var start = "{\"ref\":\"" + id + "\",\"commits\":[";
        var commit = "{\"message\":\"Update the manual\",\"modified\":[\"README.md\"]},";
        var end = "{}]}";
        int room = bytes - start.length() - end.length();
        return start + commit.repeat(room / commit.length()) + " ".repeat(room % commit.length()) + end;
    }

    private void awaitDelivery(String id, int bytes) {
        var expected = payload(id, bytes);
        await("the delivery of " + id)
                .atMost(TIMEOUT)
                .until(() -> target.requests().stream()
                        .anyMatch(request -> request.text().equals(expected)));
    }
}
