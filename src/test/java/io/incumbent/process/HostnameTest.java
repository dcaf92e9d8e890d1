package io.incumbent.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@NeedsProcesses
class HostnameTest {

    @Test
    void namesInstanceAfterHostThatCannotBeResolved() throws Exception {
        var uname = new ProcessBuilder("uname", "-n").start();
        var hostname = new String(uname.getInputStream().readAllBytes(), UTF_8).strip();
        var environment = Map.of(
                "JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=/dev/null",
                "INCUMBENT_DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/incumbent",
                "INCUMBENT_REDIS_HOSTS", "redis://127.0.0.1:" + Ports.free());
        try (var cluster = InstanceCluster.of(environment, List.of("env", "--unset=HOSTNAME"))) {
            var instance = cluster.start();

            var view = await().atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.view(instance), Optional::isPresent);

            assertThat(view.orElseThrow().instance()).startsWith(hostname + "-");
        }
    }
}
