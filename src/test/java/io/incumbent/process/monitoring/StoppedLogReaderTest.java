package io.incumbent.process.monitoring;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.metrics;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeadershipClient;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests a leader whose log consumer has stopped reading, so that the pipe between them is full. */
@NeedsProcesses
@Extended
class StoppedLogReaderTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int REQUESTS = 500;

    private static final Path PROGRAM = Path.of(System.getProperty(
            "incumbent.binary", System.getProperty("incumbent.jar", "target/quarkus-app/quarkus-run.jar")));

    @Test
    void remainsLeaderAndCountsDroppedLogLines() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var processes = ProcessGroup.named("incumbent-log").open();
                var client = new LeadershipClient(Duration.ofSeconds(2))) {
            var pipe = processes.directory().resolve("pipe");
            new ProcessBuilder("mkfifo", pipe.toString()).inheritIO().start().waitFor();
            // Open the pipe for both reading and writing so that neither open call blocks. It is never read.
            try (var reader = new RandomAccessFile(pipe.toFile(), "rw")) {
                var environment =
                        new HashMap<>(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
                environment.putAll(Map.of(
                        "INCUMBENT_ELECTION_GROUP", "logs",
                        "QUARKUS_HTTP_ACCESS_LOG_ENABLED", "true",
                        "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s"));
                var instance = InstanceProcess.start(
                        processes, new InstanceProcess.Launch(PROGRAM, Ports.free(), Ports.free(), environment, pipe));

                Awaitility.await("lines are dropped")
                        .atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> logAndCountDroppedLines(client, instance) > 0);
                Awaitility.await("the instance is the leader")
                        .atMost(TIMEOUT)
                        .until(() -> client.status(instance.httpPort(), "/leader") == 200);

                assertThat(reader.getChannel().isOpen()).isTrue();
                instance.kill();
            }
        }
    }

    /** Sends requests that each produce an access log line, and returns the total number of dropped lines. */
    private static double logAndCountDroppedLines(LeadershipClient client, InstanceProcess instance) {
        for (int i = 0; i < REQUESTS; i++) {
            client.status(instance.httpPort(), "/leadership");
        }
        return metrics(at(instance.managementPort()))
                .lines()
                .filter(line -> line.startsWith("incumbent_log_dropped_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
