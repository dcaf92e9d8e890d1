package io.incumbent.packaging;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.LeadershipClient;
import io.incumbent.process.LeadershipView;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import redis.clients.jedis.Jedis;

/** Runs {@code make dev} in a copy of the project, and edits it as a developer would. */
@Tag("programs")
@Isolated("It compiles the project, which takes many times as long beside the process tests")
class DevelopmentModeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String SETTINGS = "src/main/resources/application.properties";

    /** The copy has no tests, because compiling them would double the time. */
    private static final String COPY_AND_RUN = """
            tar -cf - --exclude=node_modules Makefile pom.xml .mvn scripts deploy clients/java/client/src/main \\
                src/main src/harness src/demo | tar -xf - -C "$0"
            exec make -C "$0" dev
            """;

    private final int port = Ports.free();
    private final LeadershipClient client = new LeadershipClient(Duration.ofSeconds(10));
    private final Path project;
    private final Path log;

    DevelopmentModeTest(@TempDir Path project) {
        this.project = project;
        this.log = project.resolve("dev.log");
    }

    @Test
    void startsStoresSurvivesReloadsAndStopsEverything() throws IOException {
        var environment = Map.of(
                "QUARKUS_HTTP_PORT", Integer.toString(port),
                "QUARKUS_MANAGEMENT_PORT", Integer.toString(Ports.free()),
                "MAVEN_OPTS", "-Ddebug=false");
        try (client;
                var processes = ProcessGroup.named("incumbent-dev-test").open();
                var ownRedis = RedisServer.start()) {
            var make = processes.start(List.of("sh", "-c", COPY_AND_RUN, project.toString()), environment, log);
            try {
                var first = awaitLeaderOtherThan("", make);

                edit("src/main/java/io/incumbent/app/ServiceLifecycle.java", "instance starting", "edited message");
                var second = awaitLeaderOtherThan(first.instance(), make);
                assertThat(log).content().contains("edited message");
                assertThat(second.term().orElseThrow())
                        .isGreaterThan(first.term().orElseThrow());

                // This start fails after the proxy has opened its port, which the next start needs again.
                var invalidSetting = "incumbent.application.socket=" + project.resolve("missing/socket");
                edit(
                        SETTINGS,
                        "##### Packaging",
                        String.join(
                                "\n",
                                invalidSetting,
                                "incumbent.proxy.port=" + Ports.free(),
                                "incumbent.proxy.target=http://127.0.0.1:" + Ports.free()));
                await("the start fails")
                        .ignoreExceptions()
                        .atMost(TIMEOUT)
                        .until(() -> given().baseUri("http://127.0.0.1")
                                        .port(port)
                                        .get("/leader")
                                        .statusCode()
                                == 500);
                edit(SETTINGS, invalidSetting, "incumbent.redis.hosts=" + ownRedis.url());
                awaitLeaderOtherThan(second.instance(), make);
                long keys = ownRedis.withClient(Jedis::dbSize);
                assertThat(keys).as("keys in the configured Redis").isPositive();

                var storePorts = embeddedStorePorts();
                assertThat(storePorts).hasSize(2).allMatch(Ports::isInUse);
                terminateApplication(make);
                await("everything has stopped")
                        .atMost(TIMEOUT)
                        .until(() -> !make.isAlive() && storePorts.stream().noneMatch(Ports::isInUse));
            } finally {
                make.descendants().filter(DevelopmentModeTest::isJava).forEach(ProcessHandle::destroyForcibly);
                System.out.println(Files.readString(log));
            }
        }
    }

    /** Each request also makes Quarkus look for changed files. */
    private LeadershipView awaitLeaderOtherThan(String formerInstance, Process make) {
        return await("a new leader")
                .atMost(TIMEOUT)
                .failFast(() ->
                        assertThat(make.isAlive()).as(() -> LogTail.of(log, 20)).isTrue())
                .until(
                        () -> client.leadership(port)
                                .filter(view ->
                                        view.isLeader() && !view.instance().equals(formerInstance)),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void edit(String file, String text, String replacement) throws IOException {
        var source = Files.readString(project.resolve(file));
        assertThat(source).contains(text);
        var edited = Files.writeString(project.resolve("edited"), source.replace(text, replacement));
        Files.move(edited, project.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    private List<Integer> embeddedStorePorts() throws IOException {
        return Pattern.compile("embedded server: (\\S+)")
                .matcher(Files.readString(log))
                .results()
                .map(match -> URI.create(match.group(1)).getPort())
                .toList();
    }

    /** Sends SIGTERM only to the JVM that Maven has started, so that it must stop the stores itself. */
    private static void terminateApplication(Process make) {
        make.children().flatMap(ProcessHandle::children).forEach(ProcessHandle::destroy);
    }

    private static boolean isJava(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("/java");
    }
}
