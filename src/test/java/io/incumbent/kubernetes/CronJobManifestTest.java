package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Applies the shipped CronJob in two namespaces. The real controller creates the Jobs, five minutes late. */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "INCUMBENT_NATIVE_IMAGE", matches = ".+")
@Execution(ExecutionMode.CONCURRENT)
class CronJobManifestTest {

    private static final Path MANIFEST = Path.of("deploy/kubernetes/cronjob.yaml");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String ALL_PODS = "batch.kubernetes.io/job-name";
    private static final String STARTED = "the command has started";

    /** Runs until the test writes the exit code, and a moment longer so that {@code kubectl exec} can return. */
    private static final String SCRIPT = "echo " + STARTED
            + "; until test -s /tmp/code; do sleep 0.2; done; read code </tmp/code; sleep 1; exit $code";

    @AutoClose
    private static TestStores stores;

    @AutoClose
    private final Namespace east = Namespace.create(Cluster.fromEnvironment(), "east");

    @AutoClose
    private final Namespace west = Namespace.create(Cluster.fromEnvironment(), "west");

    private final Instant scheduledAt =
            Instant.now().truncatedTo(ChronoUnit.MINUTES).minus(Duration.ofMinutes(5));

    @RegisterExtension
    final TestExecutionExceptionHandler diagnostics = (_, failure) -> {
        throw new AssertionError(
                String.join("\n", failure.getMessage(), east.diagnostics(ALL_PODS), west.diagnostics(ALL_PODS)),
                failure);
    };

    private record JobPod(Namespace namespace, String name, String log) {}

    @BeforeAll
    static void startStores() {
        stores = TestStores.start(Cluster.fromEnvironment(), TestImages.fromEnvironment(), "");
    }

    @Test
    void podsThatStartTogetherShareOneRunAndBothJobsComplete() throws IOException {
        install();
        fire(east);
        fire(west);

        awaitPod("standing by");
        finishRun(0);

        assertThat(List.of(awaitJob(east), awaitJob(west))).containsOnly("Complete");
        assertThat(pods())
                .hasSize(2)
                .filteredOn(pod -> pod.log().contains(STARTED))
                .hasSize(1);
    }

    /** The manual Job lies between the two pods, so the late one must find a run that is not the latest. */
    @Test
    void latePodCompletesWithoutARunAndManualJobRuns() throws IOException {
        install();
        fire(east);
        finishRun(0);
        assertThat(awaitJob(east)).isEqualTo("Complete");
        east.kubectl("delete", "jobs", "--all", "--cascade=foreground");

        east.kubectl("create", "job", "report-manual", "--from=cronjob/report");
        finishRun(0);
        fire(west);

        assertThat(List.of(awaitJob(east), awaitJob(west))).containsOnly("Complete");
        assertThat(pods())
                .hasSize(2)
                .filteredOn(pod -> pod.log().contains(STARTED))
                .hasSize(1);
    }

    @Test
    void failedRunIsNotRepeatedAndFailsBothJobs() throws IOException {
        install();
        fire(east);
        fire(west);

        awaitPod("standing by");
        finishRun(3);

        assertThat(List.of(awaitJob(east), awaitJob(west))).containsOnly("Failed");
        assertThat(Stream.of(east, west).flatMap(CronJobManifestTest::exitCodes))
                .containsExactlyInAnyOrder("3", "75", "75", "75", "75", "75");
        assertThat(pods()).filteredOn(pod -> pod.log().contains(STARTED)).hasSize(1);
    }

    /** Adjusts the lines that the manifest marks for the user. The Redis image serves as an image with a shell. */
    private void install() throws IOException {
        var images = TestImages.fromEnvironment();
        var time = scheduledAt.atOffset(ZoneOffset.UTC);
        var manifest = Files.readString(MANIFEST);
        manifest = replace(manifest, "0 2 * * *", "%d %d * * *".formatted(time.getMinute(), time.getHour()));
        manifest = replace(
                manifest,
                "registry.example.com/incumbent:v1",
                image(images.nativeImage().orElseThrow()));
        manifest = replace(manifest, "registry.example.com/report:v1", image(images.redis()));
        manifest = replace(manifest, "[python3, report.py]", Json.encode(List.of("sh", "-c", SCRIPT)));
        manifest = replace(manifest, "value: report}", "value: " + east.name() + "}");
        // PostgreSQL can stall while pods start on a small machine.
        var timings = """
                - {name: INCUMBENT_ELECTION_TTL, value: 30s}
                - {name: INCUMBENT_ELECTION_CALL_TIMEOUT, value: 3s}
                """;
        manifest = replace(manifest, "env:\n", "env:\n" + timings.indent(16));

        stores.createSecretsIn(east);
        var secret = new JsonObject(east.kubectl("get", "secret", TestStores.SECRET, "-o", "json"));
        west.apply(
                secret.put("metadata", JsonObject.of("name", TestStores.SECRET)).encode());
        east.apply(manifest);
        west.apply(manifest);
    }

    /** Without the policy, the tag {@code latest} would make the nodes pull the image. */
    private static String image(String name) {
        return name + "\n" + " ".repeat(14) + "imagePullPolicy: IfNotPresent";
    }

    private static String replace(String text, String target, String replacement) {
        assertThat(text).containsOnlyOnce(target);
        return text.replace(target, replacement);
    }

    /** Makes the controller find that it has missed the scheduled time, so that it creates that Job now. */
    private void fire(Namespace namespace) {
        var status = JsonObject.of(
                "lastScheduleTime", scheduledAt.minus(Duration.ofHours(1)).toString());
        namespace.kubectl(
                "patch",
                "cronjob",
                "report",
                "--subresource=status",
                "--type=merge",
                "--patch=" + JsonObject.of("status", status).encode());
    }

    private void finishRun(int exitCode) {
        var pod = awaitPod(STARTED);
        pod.namespace().kubectl("exec", pod.name(), "-c", "job", "--", "sh", "-c", "echo " + exitCode + " >/tmp/code");
    }

    private JobPod awaitPod(String logText) {
        return await("a pod that logs '" + logText + "'")
                .atMost(TIMEOUT)
                .until(
                        this::pods,
                        pods -> pods.stream().anyMatch(pod -> pod.log().contains(logText)))
                .stream()
                .filter(pod -> pod.log().contains(logText))
                .findFirst()
                .orElseThrow();
    }

    private List<JobPod> pods() {
        return Stream.of(east, west)
                .flatMap(namespace -> namespace.pods(ALL_PODS).stream()
                        .map(pod -> new JobPod(
                                namespace,
                                pod.name(),
                                namespace
                                        .tryRun("kubectl", "logs", pod.name(), "-c", "job")
                                        .combinedOutput())))
                .toList();
    }

    private static Stream<String> exitCodes(Namespace namespace) {
        var query = "jsonpath={.items[*].status.containerStatuses[0].state.terminated.exitCode}";
        return Stream.of(namespace.kubectl("get", "pods", "-o", query).strip().split(" "));
    }

    /** Returns the final condition of the namespace's Job. */
    private static String awaitJob(Namespace namespace) {
        var query = "jsonpath={.items[*].status.conditions[?(@.status=='True')].type}";
        var conditions = await("the Job in " + namespace.name() + " has finished")
                .atMost(TIMEOUT)
                .until(
                        () -> List.of(namespace
                                .kubectl("get", "jobs", "-o", query)
                                .strip()
                                .split(" ")),
                        types -> types.contains("Complete") || types.contains("Failed"));
        return conditions.contains("Complete") ? "Complete" : "Failed";
    }
}
