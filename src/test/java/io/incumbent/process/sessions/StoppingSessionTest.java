package io.incumbent.process.sessions;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.process.sessions.ClientLanguage.JAVA;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.sessions.SessionGroup.Sidecar;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests failbacks, forced commands and deliveries while an application is slow to stop. */
@Extended
@NeedsProcesses
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class StoppingSessionTest {

    private static final int DEFAULT_PRIORITY = 0;
    private static final int HIGH_PRIORITY = 10;
    private static final long ANY_TERM = 0;

    /** The slow application does not finish stopping while this file exists. */
    private final Path holdFile;

    StoppingSessionTest(@TempDir Path directory) throws IOException {
        holdFile = Files.createFile(directory.resolve("hold"));
    }

    @Test
    void failbackWaitsForAStepThatOutlastsTheStopTimeout() throws IOException {
        try (var group = SessionGroup.withShortStopTimeout(Map.of("INCUMBENT_ELECTION_FAILBACK_DELAY", "0s"))) {
            // The preferred instance has no application yet, so the other one is elected.
            var preferred = group.startInstance("b", HIGH_PRIORITY);
            var slowApplication = attachSlowApplication(group, group.startInstance("a", DEFAULT_PRIORITY));
            long term = awaitWork(slowApplication).term();

            // This starts a failback, and the slow application misses its stop timeout.
            var preferredApplication = attachApplication(group, preferred);
            group.awaitOverdueForOneTtl(term);
            letSlowApplicationStop();

            // The application reports "in-time" only if its term is still valid when it has stopped.
            var successorStart = awaitWork(preferredApplication);
            var stop = slowApplication.awaitEvent("in-time", term);
            assertThat(successorStart.micros()).isGreaterThan(stop.micros());
            assertThat(group.cluster.rows("SELECT cause FROM work_failures")).isEmpty();
        }
    }

    @Test
    void forcedCommandOverridesAPendingShutdown() throws IOException {
        try (var group = SessionGroup.withShortStopTimeout(Map.of())) {
            var a = group.startInstance("a", DEFAULT_PRIORITY);
            var b = group.startInstance("b", DEFAULT_PRIORITY);
            long term = awaitWork(attachSlowApplication(group, a)).term();
            var successor = attachApplication(group, b);
            group.cluster.awaitStandbys(1);
            a.instance().stop();
            awaitWorkState(group, "a", "overdue");
            assertThat(group.cluster.execute(Map.of(), 0, "status")).contains("--force --term " + term);

            group.cluster.execute(Map.of(), 0, "step-down", "--force", "--term", Long.toString(term));

            successor.awaitEvent("step", term + 1);
            a.instance().awaitExit();
            assertThat(group.cluster.rows("SELECT term FROM leadership_history WHERE work_overran"))
                    .containsExactly(Long.toString(term));
        }
    }

    /** Every timeout is longer than the test's waits, so a takeover that waited for the delivery would fail it. */
    @Test
    void deliveriesPauseDuringAShutdownAndDoNotDelayATakeover() throws IOException {
        try (var target = HttpReceiver.start();
                var group = new SessionGroup(Map.of(
                        "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                        "INCUMBENT_DISPATCH_URL", target.url().toString(),
                        "INCUMBENT_DISPATCH_DRAIN_TIMEOUT", "3m",
                        "INCUMBENT_DELIVERY_TIMEOUT", "3m",
                        "INCUMBENT_APPLICATION_STOP_TIMEOUT", "10m"))) {
            target.respondWith(_ -> new HttpReceiver.Reply.NoResponse());
            var a = group.startInstance("a", DEFAULT_PRIORITY);
            var b = group.startInstance("b", DEFAULT_PRIORITY);
            var slowApplication = attachSlowApplication(group, a);
            awaitWork(slowApplication);
            slowApplication.awaitLog("running"); // Its shutdown hook is now installed.

            // A webhook arrives while the leader's application is shutting down.
            slowApplication.process().destroy();
            awaitWorkState(group, "a", "stopping");
            sendWebhook(a);
            var applicationOnB = attachApplication(group, b);
            group.cluster.awaitStandbys(1);
            letSlowApplicationStop();

            // The first delivery attempt comes from the next leader.
            long termOfB = awaitWork(applicationOnB).term();
            var delivery = awaitFirstRequest(target);
            assertThat(delivery.header("incumbent-term")).contains(Long.toString(termOfB));

            // That leader's application crashes while the delivery is still waiting for a response.
            var newApplicationOnA = attachApplication(group, a);
            applicationOnB.process().destroyForcibly();

            newApplicationOnA.awaitEvent("step", termOfB);
            group.cluster.awaitRows("SELECT name, cause FROM work_failures", "b disconnected");
            group.assertNoOverlap();
        }
    }

    private static ApplicationProcess attachApplication(SessionGroup group, Sidecar instance) throws IOException {
        return group.attach(instance, JAVA, Map.of());
    }

    private ApplicationProcess attachSlowApplication(SessionGroup group, Sidecar instance) throws IOException {
        return group.attach(instance, JAVA, Map.of("HOLD_FILE", holdFile.toString()));
    }

    private void letSlowApplicationStop() throws IOException {
        Files.delete(holdFile);
    }

    /** Returns the first step that the application takes as the leader. */
    private static ApplicationProcess.Event awaitWork(ApplicationProcess application) {
        return application.awaitEvent("step", ANY_TERM);
    }

    private static void awaitWorkState(SessionGroup group, String instanceName, String state) {
        group.cluster.awaitRows("SELECT work FROM instance_metadata WHERE name = '" + instanceName + "'", state);
    }

    private static void sendWebhook(Sidecar sidecar) {
        given(at(sidecar.instance().httpPort()))
                .header("Idempotency-Key", "order-1")
                .body("{}")
                .post("/signals")
                .then()
                .statusCode(200);
    }

    private static HttpReceiver.Request awaitFirstRequest(HttpReceiver target) {
        return await("the delivery")
                .atMost(InstanceCluster.START_TIMEOUT)
                .until(target::requests, requests -> !requests.isEmpty())
                .getFirst();
    }
}
