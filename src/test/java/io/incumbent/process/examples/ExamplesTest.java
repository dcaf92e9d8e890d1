package io.incumbent.process.examples;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the examples from the manual against instances that are configured as described there. */
@Tag("programs")
@NeedsProcesses
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class ExamplesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Path EXAMPLES = Path.of("examples").toAbsolutePath();

    enum Language {
        PYTHON,
        JAVA,
        GO
    }

    private final PostgresServer postgres = PostgresServer.shared();
    private final RedisServer redis = RedisServer.start();
    private final int targetPort = Ports.free();
    private final InstanceCluster pushCluster =
            cluster(Map.of("INCUMBENT_DISPATCH_URL", "http://localhost:" + targetPort));
    private final InstanceCluster pullCluster = cluster(Map.of());
    private ProcessGroup processes;

    ExamplesTest() throws IOException {
        pushCluster.start();
        pullCluster.start();
    }

    private InstanceCluster cluster(Map<String, String> dispatch) throws IOException {
        var stores = InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis);
        var noAuthentication =
                Map.of("INCUMBENT_SIGNALS_AUTHENTICATION", "none", "INCUMBENT_DISPATCH_AUTHENTICATION", "none");
        return InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS,
                InstanceCluster.withOverrides(stores, InstanceCluster.withOverrides(noAuthentication, dispatch))));
    }

    @BeforeEach
    void openProcessGroup() throws IOException {
        processes = ProcessGroup.named("incumbent-examples").open();
    }

    @AfterEach
    void stopProcesses() throws IOException {
        processes.close();
    }

    @AfterAll
    void stopInstances() throws IOException {
        pushCluster.close();
        pullCluster.close();
        redis.close();
    }

    @ParameterizedTest
    @EnumSource
    void leaderExampleActsOnlyWhileItsInstanceIsLeader(Language language) throws IOException {
        var instance = pullCluster.awaitLeader();
        var output = run(language, "Leader", instance.httpPort());
        LogTail.awaitMatch(output, 1, "(?m)^running as leader \\(term \\d+\\)$");

        instance.pause();
        try {
            LogTail.awaitMatch(output, 1, "(?m)^standing by$");
        } finally {
            instance.resume();
        }
    }

    @Test
    void botExampleRunsOnLeaderAndStopsGracefully() throws IOException {
        var bot = pullCluster.run(
                InstanceCluster.withOverrides(
                        InstanceCluster.STABLE_TIMINGS, Map.of("INCUMBENT_ELECTION_GROUP", "bots")),
                "run",
                "--",
                "python3",
                EXAMPLES + "/bot.py");
        bot.awaitLog("running as leader \\(term \\d+\\)");

        bot.stop();

        await("the bot exits").atMost(TIMEOUT).until(() -> !bot.isAlive());
        assertThat(pullCluster.log(bot))
                .containsPattern("(?s)running as leader \\(term (\\d+)\\).*stopped gracefully \\(term \\1\\)");
    }

    @Test
    void sessionExampleWorksOnLeaderAndStopsGracefully() throws IOException {
        var socket = Map.of(
                "INCUMBENT_APPLICATION_SOCKET",
                processes.directory().resolve("s").toString());
        var output = processes.directory().resolve("output");
        var database = postgres.newDatabase();
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            cluster.start(socket);
            var environment = Map.of(
                    "PYTHONPATH",
                    Path.of("clients/python").toAbsolutePath().toString(),
                    "PYTHONDONTWRITEBYTECODE",
                    "1");
            var application = processes.start(
                    command(Language.PYTHON, "Session"), InstanceCluster.withOverrides(socket, environment), output);
            LogTail.awaitMatch(output, 1, "(?m)^working \\(term \\d+\\)$");

            application.destroy();

            LogTail.awaitMatch(output, 1, "(?m)^stopped \\(term \\d+\\)$");
        }
    }

    @ParameterizedTest
    @EnumSource
    void webhooksExampleProcessesDeliveriesAndReplays(Language language) throws IOException {
        var output = run(language, "Webhooks", targetPort);
        // A delivery that failed during the example's startup would be retried only after a long backoff.
        await("the example is listening")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> new Socket("localhost", targetPort).close());

        var signal = send(pushCluster, language);

        LogTail.awaitMatch(output, 100, "(?m)^received .*" + language + ".* \\(term \\d+\\)$");
        awaitCompleted(pushCluster, signal);

        given(at(pushCluster.awaitLeader().httpPort()))
                .contentType("application/json")
                .body("{}")
                .post("/signals/" + signal + "/retry")
                .then()
                .statusCode(200);

        awaitCompleted(pushCluster, signal);
        assertThat(Files.readAllLines(output))
                .filteredOn(line -> line.matches("received .*" + language + ".*"))
                .hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void workerExampleProcessesClaimedSignals(Language language) throws IOException {
        var signal = send(pullCluster, language);

        var output = run(language, "Worker", pullCluster.awaitLeader().httpPort());

        LogTail.awaitMatch(output, 100, "(?m)^processing .*" + language + ".* \\(term \\d+\\)$");
        awaitCompleted(pullCluster, signal);
    }

    /** Sends a signal and returns its ID. */
    private static String send(InstanceCluster cluster, Language language) {
        var body = "{\"language\": \"%s\"}".formatted(language);
        return Webhooks.post(given(at(cluster.awaitLeader().httpPort())).body(body), "/signals")
                .then()
                .statusCode(200)
                .extract()
                .path("id");
    }

    private static void awaitCompleted(InstanceCluster cluster, String signal) {
        int port = cluster.awaitLeader().httpPort();
        await("the signal is completed")
                .atMost(TIMEOUT)
                .until(() -> given(at(port)).get("/signals/" + signal).path("status"), is("COMPLETED"));
    }

    /** Starts an example and returns the path of its output file. */
    private Path run(Language language, String example, int port) throws IOException {
        var command = new ArrayList<>(command(language, example));
        command.add(Integer.toString(port));
        var output = processes.directory().resolve("output");
        // The examples must ignore HTTP proxy settings, because a proxy cannot reach localhost.
        processes.start(command, Map.of("http_proxy", "http://127.0.0.1:1"), output);
        return output;
    }

    private List<String> command(Language language, String example) throws IOException {
        var script = EXAMPLES.resolve(example.toLowerCase(Locale.ROOT)).toString();
        return switch (language) {
            case PYTHON -> List.of(Program.PYTHON.path(), script + ".py");
            case JAVA -> {
                var java = Path.of(System.getProperty("java.home"), "bin", "java");
                yield List.of(
                        java.toString(),
                        "-XX:TieredStopAtLevel=1",
                        EXAMPLES.resolve(example + ".java").toString());
            }
            case GO -> {
                // Build first, because `go run` would leave its child process running when it is killed.
                var binary = processes.directory().resolve("example").toString();
                var build = List.of(Program.GO.path(), "build", "-o", binary, script + ".go");
                processes.run(build, processes.directory().resolve("build"), 240);
                yield List.of(binary);
            }
        };
    }
}
