package io.incumbent.process.monitoring;

import static io.incumbent.process.InstanceCluster.START_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.monitoring.PrometheusServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OutageSettings;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a real Prometheus against a leader that rides through a PostgreSQL outage, and so cannot record failures. */
@Tag("programs")
@NeedsProcesses
@Timeout(600)
class RideThroughAlertsTest {

    private static final String SCRIPT = "until [ -e \"$CRASH_FILE\" ]; do sleep 0.1; done; exit 1";

    @Test
    void alertsOnProgramThatKeepsFailingDuringOutage(@TempDir Path directory) throws Exception {
        var crashFile = directory.resolve("crash");
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var cluster = InstanceCluster.of(OutageSettings.RECOMMENDED.addTo(
                        InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis)))) {
            var leader = cluster.run(
                    Map.of("CRASH_FILE", crashFile.toString()), "run", "--http", "--restart", "--", "sh", "-c", SCRIPT);
            cluster.awaitLeadership(leader);
            long term = cluster.leaderTerm(leader);
            try (var prometheus = PrometheusServer.start(List.of(leader.managementPort()))) {
                Awaitility.await("ride-through is available")
                        .atMost(START_TIMEOUT)
                        .until(() -> !prometheus
                                .query("incumbent_ride_through_state{state=\"available\"} == 1")
                                .isEmpty());

                postgres.stop();
                Files.createFile(crashFile);

                Awaitility.await("the alert fires")
                        .atMost(START_TIMEOUT)
                        .untilAsserted(() -> assertThat(prometheus.firingAlerts())
                                .as(() -> cluster.log(leader))
                                .containsKey("IncumbentWorkFailing"));
                assertThat(cluster.leaderTerm(leader)).isEqualTo(term);
            }
        }
    }
}
