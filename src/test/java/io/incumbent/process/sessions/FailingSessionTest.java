package io.incumbent.process.sessions;

import static org.awaitility.Awaitility.await;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsServers;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests with each client that failing work moves to the replica where it runs. */
@Timeout(600)
@NeedsServers
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class FailingSessionTest {

    /** The first backoff is ten renew intervals. */
    private static final Map<String, String> QUICK_FAILBACK = Map.of(
            "INCUMBENT_ELECTION_TTL", "30s",
            "INCUMBENT_ELECTION_RENEW_INTERVAL", "400ms",
            "INCUMBENT_ELECTION_CALL_TIMEOUT", "400ms",
            "INCUMBENT_ELECTION_FAILBACK_DELAY", "0s");

    private static final Map<String, String> FAILING = Map.of("FAIL_AFTER_STEPS", "5");

    @ParameterizedTest
    @CsvSource({"JAVA, redis", "PYTHON, postgresql", "GO, redis"})
    void workReturnsToTheHealthyReplicaAfterEachFailback(ClientLanguage language, String leaseStore)
            throws IOException {
        try (var group = new SessionGroup(
                InstanceCluster.withOverrides(QUICK_FAILBACK, Map.of(InstanceCluster.LEASE_STORE, leaseStore)))) {
            var cluster = group.cluster;
            var a = group.startInstance("a", 10);
            var b = group.startInstance("b", 10);
            var healthy = group.attach(group.startInstance("c", 0), language, Map.of());
            healthy.awaitEvent("step", 0);
            cluster.awaitRows("SELECT count(*) FROM instance_metadata", "3");

            var first = group.attach(a, language, FAILING);
            var second = group.attach(b, language, FAILING);
            long bothFailed = Math.max(
                    first.awaitEvent("stopped", 0).term(),
                    second.awaitEvent("stopped", 0).term());
            long recovered = healthy.awaitEvent("step", bothFailed).term();

            long attempt = await("a failback attempt")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .until(
                            () -> first.find("step", recovered).or(() -> second.find("step", recovered)),
                            Optional::isPresent)
                    .orElseThrow()
                    .term();
            healthy.awaitEvent("step", attempt);

            cluster.awaitRows(
                    "SELECT lost_reason FROM leadership_history WHERE term IN (%d, %d) ORDER BY term"
                            .formatted(recovered, attempt),
                    "failback",
                    "failed");
            cluster.awaitRows(
                    "SELECT DISTINCT name, cause FROM work_failures ORDER BY name", "a reported", "b reported");
            group.assertNoOverlap();
        }
    }
}
