package io.incumbent.process;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.process.ClientLanguage.JAVA;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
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

/** Tests failbacks and deliveries while an application is slow to stop. */
@Extended
@NeedsProcesses
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class StoppingSessionTest {

    private static final String WORK = "SELECT work FROM instance_metadata WHERE name = 'a'";

    private final Path holdFile;
    private final Map<String, String> slowToStop;

    StoppingSessionTest(@TempDir Path directory) throws IOException {
        holdFile = Files.createFile(directory.resolve("hold"));
        slowToStop = Map.of("HOLD_FILE", holdFile.toString());
    }

    @Test
    void failbackWaitsForAStepThatOutlastsTheStopTimeout() throws IOException {
        var settings = Map.of(
                "INCUMBENT_ELECTION_TTL", "7s",
                "INCUMBENT_FENCE_LIMIT", "2s",
                "INCUMBENT_ELECTION_FAILBACK_DELAY", "0s",
                "INCUMBENT_APPLICATION_STOP_TIMEOUT", "1s");
        try (var group = new SessionGroup(InstanceCluster.withOverrides(InstanceCluster.FREQUENT_RENEWALS, settings))) {
            var preferred = group.startInstance("b", 10);
            var slow = group.attach(group.startInstance("a", 0), JAVA, slowToStop);
            long term = slow.awaitEvent("step", 0).term();
            var next = group.attach(preferred, JAVA, Map.of());
            group.cluster.awaitRows(WORK, "overdue");

            // Any other handover would have ended the term within one more TTL.
            var limit = group.cluster.rows("SELECT now() + '7 s'").getFirst();
            group.cluster.awaitRows(
                    "SELECT term FROM leadership WHERE renewed_at > '" + limit + "'", Long.toString(term));
            Files.delete(holdFile);

            assertThat(next.awaitEvent("step", 0).micros())
                    .isGreaterThan(slow.awaitEvent("in-time", term).micros());
            assertThat(group.cluster.rows("SELECT cause FROM work_failures")).isEmpty();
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
            var a = group.startInstance("a", 0);
            var b = group.startInstance("b", 0);
            var closing = group.attach(a, JAVA, slowToStop);
            closing.awaitEvent("step", 0);
            closing.awaitLog("running");

            closing.process().destroy();
            group.cluster.awaitRows(WORK, "stopping");
            given(at(a.instance().httpPort()))
                    .header("Idempotency-Key", "order-1")
                    .body("{}")
                    .post("/signals")
                    .then()
                    .statusCode(200);
            var crashing = group.attach(b, JAVA, Map.of());
            group.cluster.awaitStandbys(1);
            Files.delete(holdFile);

            long term = crashing.awaitEvent("step", 0).term();
            await("the delivery").atMost(InstanceCluster.START_TIMEOUT).until(() -> !target.requests()
                    .isEmpty());
            assertThat(target.requests().getFirst().header("incumbent-term")).contains(Long.toString(term));

            var last = group.attach(a, JAVA, Map.of());
            crashing.process().destroyForcibly();

            last.awaitEvent("step", term);
            group.cluster.awaitRows("SELECT name, cause FROM work_failures", "b disconnected");
            group.assertNoOverlap();
        }
    }
}
