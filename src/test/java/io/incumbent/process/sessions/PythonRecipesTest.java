package io.incumbent.process.sessions;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;

import io.incumbent.documentation.Document;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the code blocks of the Python client's README in their frameworks, against one real instance. */
@Timeout(300)
@NeedsProcesses
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class PythonRecipesTest {

    private static final Path CLIENT = Path.of("clients/python").toAbsolutePath();
    private static final String TOKEN = "worker-token-for-recipes";
    private static final int ALL_LINES = Integer.MAX_VALUE;

    private static SessionGroup group;
    private static SessionGroup.Sidecar sidecar;

    private final String python = Program.PYTHON_FRAMEWORKS.path();
    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-recipes").open();
    private final List<Process> applications = new ArrayList<>();
    private final String httpSocket = processes.directory().resolve("http").toString();
    private final Path log = processes.directory().resolve("log");

    PythonRecipesTest() throws IOException {}

    @BeforeAll
    static void startInstance() throws IOException {
        group = new SessionGroup(Map.of(
                "INCUMBENT_APPLICATION_STOP_TIMEOUT", "10m",
                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                "INCUMBENT_DISPATCH_AUTHENTICATION", "bearer",
                "INCUMBENT_DISPATCH_BEARER_TOKENS", TOKEN));
        sidecar = group.startInstance("a", 0);
    }

    @AfterAll
    static void stopInstance() throws IOException {
        group.close();
    }

    @AfterEach
    void stopApplications() throws IOException {
        var workers = applications.stream()
                .filter(Process::isAlive)
                .flatMap(Process::descendants)
                .toList();
        processes.close();
        workers.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void fastApiInPreloadedWorkersCleansUpBeforeTheTermIsReleased() throws Exception {
        install(recipe("FastAPI and asyncio"));
        var server = start(
                "-m",
                "gunicorn",
                "--preload",
                "--workers=2",
                "--worker-class=uvicorn.workers.UvicornWorker",
                "--no-control-socket",
                "--bind=unix:" + httpSocket,
                "recipe:app");
        awaitOutput("(?s)startup complete.*startup complete");

        assertThat(outputAtRelease(server)).contains("stopped (term");
    }

    @Test
    void schedulerFinishesItsJobBeforeTheTermIsReleased() throws Exception {
        var application = start("-c", recipe("APScheduler"));

        assertThat(outputAtRelease(application)).containsPattern("finished \\(term \\d+\\)$");
    }

    @Test
    void oneOfSeveralWorkersProcessesEveryWebhook() throws Exception {
        install(recipe("Webhooks with several workers"));
        var server = start(
                "-m", "uvicorn", "--workers=2", "--timeout-worker-healthcheck=120", "--uds", httpSocket, "recipe:app");
        awaitOutput("(?s)startup complete.*startup complete");
        var instance = group.cluster.awaitLeader();

        var signals = IntStream.range(0, 10)
                .mapToObj(
                        n -> Webhooks.send(instance, "key-" + n, "{}").extract().<String>path("id"))
                .toList();

        var request = given(at(instance.httpPort())).header("Authorization", "Bearer " + TOKEN);
        for (var id : signals) {
            await("the signal is completed")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> request.get("/signals/" + id).path("status"), is("COMPLETED"));
        }
        stop(server);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Two loops under one term", "With asyncio"})
    void twoLoopsShareOneTerm(String heading) throws Exception {
        var application = start("-c", recipe(heading));

        awaitOutput("(?s)^(?=.*ordering (\\(term \\d+\\))).*reconciling \\1");

        stop(application);
    }

    @Test
    void firstExampleCanTerminateAProcessPool() throws Exception {
        var application = start("-c", """
                import multiprocessing, time
                def step():
                    fork = multiprocessing.get_context("fork")
                    started = fork.Semaphore(0)
                    with fork.Pool(2, lambda: (started.release(), time.sleep(600))):
                        started.acquire()
                    print("pool terminated", flush=True)
                """ + recipe("Usage").replace("term.sleep(1)", "step()"));

        awaitOutput("(?s)(working \\(term \\d+\\)\npool terminated\n){5}");

        stop(application);
    }

    /** Stops the application during a step, and returns what it had printed when its instance released the term. */
    private String outputAtRelease(Process application) throws InterruptedException {
        awaitOutput("working \\(term");
        group.cluster.awaitLeadership(sidecar.instance());
        application.destroy();
        await("the term is released")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> !group.cluster.awaitView(sidecar.instance()).isLeader());
        var output = LogTail.of(log, ALL_LINES);
        assertCleanExit(application);
        return output;
    }

    private void stop(Process application) throws InterruptedException {
        application.destroy();
        assertCleanExit(application);
    }

    private void assertCleanExit(Process application) throws InterruptedException {
        assertThat(application.waitFor()).as(() -> LogTail.of(log, 50)).isZero();
        assertThat(LogTail.of(log, ALL_LINES)).doesNotContain("Traceback");
    }

    private void awaitOutput(String regex) {
        LogTail.awaitMatch(log, ALL_LINES, regex);
    }

    private static String recipe(String heading) {
        var readme = Document.read(CLIENT.resolve("README.md"));
        var section = readme.text().substring(readme.text().indexOf("## " + heading));
        return new Document(readme.path(), section).blocks().getFirst().text();
    }

    private void install(String source) throws IOException {
        Files.writeString(processes.directory().resolve("recipe.py"), source);
    }

    private Process start(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(python, "-B"));
        command.addAll(List.of(arguments));
        var environment = Map.of(
                "PYTHONPATH",
                CLIENT + ":" + processes.directory(),
                "INCUMBENT_APPLICATION_SOCKET",
                sidecar.socket().toString(),
                "SIGNALS_URL",
                "http://localhost:" + sidecar.instance().httpPort() + "/signals",
                "WORKER_TOKEN",
                TOKEN);
        var application = processes.start(command, environment, log);
        applications.add(application);
        return application;
    }
}
