package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests a session end to end. {@link ClientConformanceTest} covers failovers and the other languages. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
class SessionTest {

    @Test
    void nextWorkerStartsInNewTermAfterWorkHasStopped() throws IOException {
        try (var redis = RedisServer.start();
                var processes = ProcessGroup.named("incumbent-session").open();
                var cluster = InstanceCluster.stable(redis, Map.of("INCUMBENT_APPLICATION_STOP_TIMEOUT", "10m"))) {
            var socket = processes.directory().resolve("s");
            var settings = Map.of("STOP_MILLIS", "200");
            cluster.start(Map.of("INCUMBENT_APPLICATION_SOCKET", socket.toString()));
            var first = ApplicationProcess.start(processes, ClientLanguage.JAVA, socket, settings);
            long term = first.awaitEvent("step", 0).term();
            var second = ApplicationProcess.start(processes, ClientLanguage.JAVA, socket, settings);
            second.awaitLog("running");

            first.process().destroy();

            var takeover = second.awaitEvent("step", 0);
            assertThat(takeover.term()).isGreaterThan(term);
            assertThat(takeover.micros())
                    .isGreaterThan(first.awaitEvent("stopped", term).micros());
        }
    }
}
