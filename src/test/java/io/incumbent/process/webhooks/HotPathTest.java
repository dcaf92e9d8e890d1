package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.platform.os.Kernel;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that no per-signal code path, from request to delivery, uses reflection or method handles, including in
 * libraries. A native image interprets method handle calls and is slow at reflective calls.
 */
@NeedsProcesses
@JvmOnly("It records calls with Java Flight Recorder")
@Extended
class HotPathTest {

    private static final int SIGNAL_COUNT = 200;

    private static final String TRACED_METHODS =
            "java.lang.reflect.Method::invoke;java.lang.reflect.Constructor::newInstance;"
                    + "java.lang.invoke.MethodHandle::invokeWithArguments;io.incumbent.platform.os.Libc::call";

    @TempDir
    private Path directory;

    @Test
    void signalPathMakesNoReflectiveCalls() throws Exception {
        var file = directory.resolve("calls.jfr");
        Instant startTime;
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                        Map.of(
                                "INCUMBENT_DISPATCH_URL",
                                target.url().toString(),
                                "INCUMBENT_SIGNALS_AUTHENTICATION",
                                "none",
                                "JAVA_TOOL_OPTIONS",
                                "-XX:StartFlightRecording:method-trace=" + TRACED_METHODS + ",filename=" + file)))) {
            var leader = cluster.scaleAndAwaitLeader(1);
            startTime = Instant.now();
            for (int i = 0; i < SIGNAL_COUNT; i++) {
                given(at(leader.httpPort()))
                        .body("{\"order\": " + i + "}")
                        .post("/signals")
                        .then()
                        .statusCode(200);
                given(at(leader.httpPort())).get("/leader").then().statusCode(200);
            }
            await("all signals are delivered")
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(target.requests().size()).isGreaterThanOrEqualTo(SIGNAL_COUNT));
            leader.stop();
            leader.exit().join();
        }

        // The JDK creates each digest by reflection. That has no measurable effect on ingestion in a native image.
        assertThat(frequentCallers(file, startTime)).isSubsetOf("java.security.Provider$Service.newInstanceOf");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void detectsInjectedReflectiveCalls() throws Exception {
        var file = directory.resolve("planted.jfr");
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var recordingOption = "-XX:StartFlightRecording:method-trace=" + TRACED_METHODS + ",filename=" + file;
        new ProcessBuilder(
                        java,
                        recordingOption,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ReflectiveCaller.class.getName())
                .start()
                .waitFor();

        assertThat(frequentCallers(file, Instant.EPOCH))
                .contains(ReflectiveCaller.class.getName() + ".main", "io.incumbent.platform.os.Libc.require");
    }

    static final class ReflectiveCaller {
        private ReflectiveCaller() {}

        public static void main(String... arguments) throws ReflectiveOperationException {
            for (int i = 0; i < SIGNAL_COUNT; i++) {
                var _ = Kernel.class.getMethod("now").invoke(null);
            }
        }
    }

    /**
     * Guards against foreign calls that the recording would miss. Only two classes may make them: {@code Libc}, which
     * is traced, and {@code BootTimeTicker}, which the native image replaces with a substitution.
     */
    @Test
    void foreignCallsAreLimitedToKnownClasses() throws IOException {
        try (var files = Files.walk(Path.of("src/main/java"))) {
            assertThat(files.map(Path::toFile)
                            .filter(file -> file.isFile() && contentOf(file).contains("downcallHandle")))
                    .extracting(File::getName)
                    .containsOnly("Libc.java", "BootTimeTicker.java");
        }
    }

    /** Returns the methods that made at least as many recorded calls as there were signals. */
    private static Set<String> frequentCallers(Path recording, Instant since) throws IOException {
        var calls = RecordingFile.readAllEvents(recording).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.MethodTrace"))
                .toList();
        assertThat(calls).as("startup always makes some reflective calls").isNotEmpty();
        var callCounts = calls.stream()
                .filter(event -> event.getStartTime().isAfter(since))
                .collect(groupingBy(HotPathTest::caller, counting()));
        callCounts.values().removeIf(count -> count < SIGNAL_COUNT);
        return callCounts.keySet();
    }

    private static String caller(RecordedEvent event) {
        var method = event.getStackTrace().getFrames().getFirst().getMethod();
        return method.getType().getName() + "." + method.getName();
    }
}
