package io.incumbent.image;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Builds the JVM image from the current build, and runs it as one unprivileged instance against real stores. */
@Tag("images")
@NeedsServers
class JvmImageTest {

    private static final String IMAGE = Podman.JVM_IMAGE;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String MEMORY_LIMIT_OPTION = "--memory=384m";

    /**
     * Enough signals to put pressure on the memory limit. With 24 senders and 60 kB bodies, this load exceeds a 192 MiB
     * limit at the same heap size.
     */
    private static final int SIGNAL_COUNT = 2000;

    private static final int SENDER_COUNT = 24;

    private static PostgresServer postgres;
    private static RedisServer redis;

    private final Podman podman = new Podman();
    /** Used instead of RestAssured, because this test generates load and measures times. */
    private final HttpClient http = HttpClient.newHttpClient();

    private final int port = Ports.free();
    private final int managementPort = Ports.free();

    @BeforeAll
    static void buildAndStartStores() {
        Podman.buildJvmImage();
        postgres = PostgresServer.start();
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopStores() {
        redis.close();
        postgres.close();
    }

    @AfterEach
    void removeContainers() {
        podman.close();
        http.close();
    }

    @Test
    void runsUnprivilegedUnderLoadAndShutsDownGracefully() throws Exception {
        var container = start(postgres.newDatabase());
        awaitLeader();

        assertThat(Podman.run("exec", container, "cat", "/proc/1/status").expectSuccess())
                .containsPattern("Uid:\\s1001\\s1001")
                .containsPattern("CapEff:\\s0{16}")
                .containsPattern("NoNewPrivs:\\s1")
                .containsPattern("Seccomp:\\s2");
        assertThat(Podman.run("exec", container, "touch", "/tmp/x").exitCode()).isNotZero();
        assertThat(sendSignals()).isEqualTo(SIGNAL_COUNT);
        assertThat(Podman.inspect(container, "{{.State.Running}} {{.State.OOMKilled}}"))
                .isEqualTo("true false");
        // A JVM exits with 143 after SIGTERM.
        assertThat(Podman.stop(container)).isEqualTo(143);
        assertThat(Podman.log(container)).contains("leadership lost term=").contains("reason=shutdown");
    }

    @Test
    void becomesHealthyOnceDatabaseIsReady() {
        var healthyContainer = start(postgres.newDatabase());
        awaitLeader();
        assertThat(Podman.run("healthcheck", "run", healthyContainer).exitCode())
                .isZero();
        Podman.stop(healthyContainer);

        var containerWithoutDatabase = start("jdbc:postgresql://127.0.0.1:" + Ports.free() + "/none");
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> Podman.log(containerWithoutDatabase).contains("Listening on"));
        assertThat(Podman.run("healthcheck", "run", containerWithoutDatabase).exitCode())
                .isEqualTo(1);
    }

    @Test
    void hasExpectedMetadata() {
        ImageMetadata.assertValid(IMAGE);
    }

    /**
     * Starts the image with and without the AOT cache, and prints the time to liveness and the time to leadership. The
     * times are not asserted. With {@code AOTMode=on}, the JVM refuses to start if the cache is unusable.
     */
    @Test
    void startsWithAndWithoutAotCache() {
        for (int round = 1; round <= 3; round++) {
            for (var aotMode : List.of("on", "off")) {
                long startedAt = System.nanoTime();
                var container = start(postgres.newDatabase(), "--env=JAVA_TOOL_OPTIONS=-XX:AOTMode=" + aotMode);
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(20))
                        .atMost(TIMEOUT)
                        .until(() -> respondsOk(managementPort, "/q/health/live"));
                long nanosUntilLive = System.nanoTime() - startedAt;
                awaitLeader();
                System.out.printf(
                        "image jvm, AOT cache %s: live after %d ms, leader after %d ms, %s%n",
                        aotMode,
                        NANOSECONDS.toMillis(nanosUntilLive),
                        NANOSECONDS.toMillis(System.nanoTime() - startedAt),
                        residentMemory(container));
                Podman.stop(container);
            }
        }
    }

    private static String residentMemory(String container) {
        return Podman.run("exec", container, "grep", "VmRSS", "/proc/1/status")
                .expectSuccess()
                .replaceAll("\\s+", " ");
    }

    private String start(String databaseUrl, String... options) {
        var variables = Map.of(
                "INCUMBENT_DATABASE_URL", databaseUrl,
                "INCUMBENT_DATABASE_USERNAME", postgres.user(),
                "INCUMBENT_REDIS_HOSTS", redis.url(),
                "INCUMBENT_ELECTION_GROUP", "g" + UUID.randomUUID(),
                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                "QUARKUS_HTTP_PORT", Integer.toString(port),
                "QUARKUS_MANAGEMENT_PORT", Integer.toString(managementPort));
        return podman.startRestricted(Stream.of(
                        variables.entrySet().stream()
                                .map(variable -> "--env=" + variable.getKey() + "=" + variable.getValue()),
                        Stream.of(options),
                        Stream.of(MEMORY_LIMIT_OPTION, IMAGE))
                .flatMap(option -> option)
                .toArray(String[]::new));
    }

    private void awaitLeader() {
        Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT).until(() -> respondsOk(port, "/leader"));
    }

    private boolean respondsOk(int targetPort, String path) throws InterruptedException {
        try {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + targetPort + path))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends all signals and returns the number that were accepted. */
    private int sendSignals() throws Exception {
        var body = "{\"text\":\"" + "x".repeat(60_000) + "\"}";
        var startedCount = new AtomicInteger();
        int accepted = 0;
        try (var senders = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Integer> sender = () -> send(body, startedCount);
            for (var sent : senders.invokeAll(Collections.nCopies(SENDER_COUNT, sender))) {
                accepted += sent.get();
            }
        }
        return accepted;
    }

    private int send(String body, AtomicInteger startedCount) throws IOException, InterruptedException {
        int accepted = 0;
        while (startedCount.incrementAndGet() <= SIGNAL_COUNT) {
            accepted += sendOne(body) ? 1 : 0;
        }
        return accepted;
    }

    private boolean sendOne(String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/signals"))
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(BodyPublishers.ofString(body))
                .build();
        return http.send(request, BodyHandlers.discarding()).statusCode() / 100 == 2;
    }
}
