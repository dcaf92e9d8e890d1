package io.incumbent.process.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Steps down an Express application at 150 requests per second, while a polling socket.io client, an NDJSON watch and
 * a slow download are open. All timeouts have their defaults. The clients use one instance, whose role alternates.
 */
@Tag("socket-io")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(900)
class ProxyStepDownTest {

    private static final int STEP_DOWNS = 10;
    private static final Path SCRIPTS = Path.of("src/test/socket-io").toAbsolutePath();
    private static final Map<String, String> MODULES = Map.of(
            "NODE_PATH",
            Path.of("target/socket-io/node_modules").toAbsolutePath().toString());

    @Test
    void longRequestsFailNoShortRequests(@TempDir Path directory) throws Exception {
        try (var group = new OperatedGroup(directory, "redis", MODULES);
                var processes = ProcessGroup.named("incumbent-clients").open()) {
            int port = Ports.free();
            var first = startReplica(group, port);
            group.cluster.awaitLeadership(first);
            var replicas = List.of(first, startReplica(group, Ports.free()));
            var log = directory.resolve("clients.log");
            var clients = processes.start(node("clients.js", port), MODULES, log);

            for (int i = 0; i < STEP_DOWNS; i++) {
                var leader = replicas.get(i % 2);
                group.awaitStandby(replicas.get((i + 1) % 2));
                awaitLongRequests(group, leader, log);
                group.stepDown(leader, 0).then().statusCode(200);
            }
            awaitLongRequests(group, replicas.get(STEP_DOWNS % 2), log);
            clients.destroy();

            int exitCode = clients.waitFor();
            System.out.println(LogTail.of(log, 1));
            assertThat(exitCode).as(LogTail.of(log, 1)).isZero();
        }
    }

    private static void awaitLongRequests(OperatedGroup group, InstanceProcess leader, Path log) {
        group.cluster.awaitLeadership(leader);
        LogTail.awaitMatch(log, 1, "^poll=%1$s watch=%1$s download=%1$s$".formatted(group.cluster.leaderTerm(leader)));
    }

    private static InstanceProcess startReplica(OperatedGroup group, int proxyPort) throws IOException {
        int applicationPort = Ports.free();
        var settings = Map.of(
                "INCUMBENT_PROXY_HOST",
                "127.0.0.1",
                "INCUMBENT_PROXY_PORT",
                String.valueOf(proxyPort),
                "INCUMBENT_PROXY_TARGET",
                "http://127.0.0.1:" + applicationPort);
        var arguments = new ArrayList<String>(InstanceCluster.ON_JVM ? List.of() : List.of("-Xmx64m"));
        arguments.addAll(List.of("run", "--http", "--"));
        arguments.addAll(node("server.js", applicationPort));
        return group.cluster.run(settings, arguments.toArray(String[]::new));
    }

    private static List<String> node(String script, int port) {
        return List.of(Program.NODE.path(), SCRIPTS.resolve(script).toString(), String.valueOf(port));
    }
}
