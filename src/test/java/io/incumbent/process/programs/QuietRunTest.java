package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests what {@code incumbent run} prints with and without {@code --quiet}. */
@NeedsProcesses
@Extended
@EnabledOnOs(OS.LINUX)
class QuietRunTest {

    private static PostgresServer postgres;
    private static RedisServer redis;

    @BeforeAll
    static void startStores() {
        postgres = PostgresServer.startDurable(); // The shared server would cause a warning about fsync.
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopStores() {
        redis.close();
        postgres.close();
    }

    /** Returns a cluster whose database is empty, so that the first process also migrates it. */
    private static InstanceCluster cluster(Map<String, String> settings) throws IOException {
        var stores = InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis);
        return InstanceCluster.of(InstanceCluster.withOverrides(stores, settings));
    }

    @Test
    void successAndSkipPrintOnlyTheOutputOfTheJob() throws Exception {
        try (var cluster = cluster(Map.of())) {
            String[] job = {"run", "--once", "--quiet", "--window=1h", "sh", "-c", "echo out; echo err >&2"};

            assertThat(cluster.execute(Map.of(), 0, job)).isEqualTo("out\nerr\n");
            var otherHost = Map.of("QUARKUS_LOG_CONSOLE_LEVEL", "INFO", "INCUMBENT_ELECTION_HOSTNAME", "other");
            assertThat(cluster.execute(otherHost, 75, job)).isEmpty();
        }
    }

    @Test
    void warningsAndFailuresArePrinted() throws Exception {
        try (var cluster = cluster(Map.of("INCUMBENT_APPLICATION_STOP_TIMEOUT", "20s"))) {
            assertThat(cluster.execute(Map.of(), 1, "run", "--once", "--quiet", "--window=1h", "false"))
                    .containsSubsequence("--stop-timeout", "code 1")
                    .hasLineCount(2);
            assertThat(cluster.execute(Map.of(), 75, "run", "--once", "--quiet", "--window=1h", "true"))
                    .contains("skipping job", "--group");
        }
    }

    @Test
    void daemonAndStandbyPrintNothing() throws Exception {
        try (var cluster = cluster(Map.of("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s"))) {
            String[] daemon = {"run", "--quiet", "sh", "-c", "echo started; exec sleep 9999"};
            var leader = cluster.run(Map.of(), daemon);
            leader.awaitLog("started");
            var standby = cluster.run(Map.of(), daemon);
            cluster.awaitStandbys(1);

            leader.stop();
            leader.awaitExit();
            standby.awaitLog("started");

            assertThat(cluster.log(leader)).isEqualTo("started\n");
            assertThat(cluster.log(standby)).isEqualTo("started\n");
        }
    }

    @Test
    void defaultOutputReportsProgressAndSkipsInOrder() throws Exception {
        try (var cluster = cluster(Map.of())) {
            String[] job = {"run", "--once", "--window=1h", "false"};

            assertThat(cluster.execute(Map.of(), 1, job))
                    .containsSubsequence("instance starting", "elected leader", "code 1", "stopped")
                    .hasLineCount(4);
            assertThat(cluster.execute(Map.of(), 75, job))
                    .containsSubsequence("instance starting", "skipping job", "stopped");
        }
    }
}
