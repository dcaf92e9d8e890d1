package io.incumbent.process.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader whose log consumer has stopped reading, so that the pipe between them is full. */
@NeedsProcesses
@Extended
class StoppedLogReaderTest {

    private static final int REQUESTS = 500;

    /** The pipe is opened for both reading and writing, so that opening it does not block. It is never read. */
    private static final String WRITE_TO_PIPE = "mkfifo \"$0\" && exec \"$@\" 1<>\"$0\" 2>&1";

    @Test
    void keepsItsTermAndCountsDroppedLogLines(@TempDir Path directory) throws Exception {
        var pipe = directory.resolve("pipe").toString();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(
                        redis, InstanceCluster.FREQUENT_RENEWALS, "sh", "-c", WRITE_TO_PIPE, pipe)) {
            var leader = cluster.start(Map.of("QUARKUS_HTTP_ACCESS_LOG_ENABLED", "true"));
            cluster.awaitLeadership(leader);
            long term = cluster.leaderTerm(leader);

            Awaitility.await("lines are dropped")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> logAndCountDroppedLines(cluster, leader) > 0);
            cluster.awaitRenewals(leader, 2);

            assertThat(cluster.leaderTerm(leader)).isEqualTo(term);
        }
    }

    /** Sends requests that each produce an access log line, and returns the total number of dropped lines. */
    private static double logAndCountDroppedLines(InstanceCluster cluster, InstanceProcess instance) {
        for (int i = 0; i < REQUESTS; i++) {
            cluster.client().status(instance.httpPort(), "/leadership");
        }
        return cluster.metric(instance, "incumbent_log_dropped_total", "");
    }
}
