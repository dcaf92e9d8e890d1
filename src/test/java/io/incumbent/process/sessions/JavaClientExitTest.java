package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(600)
@NeedsServers
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class JavaClientExitTest {

    /** The callback waits for the hook that closes the session, and the instance keeps extending the deadline. */
    @Test
    void exitDuringTheStopDoesNotDeadlock() throws IOException {
        try (var processes = ProcessGroup.named("incumbent-clients").open();
                var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            var socket = processes.directory().resolve("s");
            server.bind(UnixDomainSocketAddress.of(socket));
            var settings = Map.of("STOP_MILLIS", "0", "EXIT_ON_STOP", "yes");
            var application = ApplicationProcess.start(processes, ClientLanguage.JAVA, socket, settings);
            try (var connection = new ScriptedSession(server, Duration.ofSeconds(3), "orders stop-timeout=0")) {
                application.awaitLog("running");
                connection.send("RUN 7 600000");
                application.awaitEvent("step", 7);
                application.process().destroy();

                await("the exit")
                        .atMost(InstanceCluster.START_TIMEOUT)
                        .until(() -> !application.process().isAlive());
                assertThat(application.find("stopping", 7)).isPresent();
            } finally {
                application.process().destroyForcibly();
            }
        }
    }

    /** The exit runs the hook that closes the session, and the work that called it never ends. */
    @Test
    void exitDuringTheWorkIsReportedAsAFailure() throws IOException {
        try (var processes = ProcessGroup.named("incumbent-clients").open();
                var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            var socket = processes.directory().resolve("s");
            server.bind(UnixDomainSocketAddress.of(socket));
            var settings = Map.of("STOP_MILLIS", "0", "FAIL_AFTER_STEPS", "1", "EXIT_ON_FAILURE", "yes");
            var application = ApplicationProcess.start(processes, ClientLanguage.JAVA, socket, settings);
            try (var connection = new ScriptedSession(server, "orders failures")) {
                application.awaitLog("running");
                String request;
                do {
                    connection.send("RUN 7 600000");
                    request = connection.read();
                } while (request.equals("WORKING 7"));

                assertThat(request).isEqualTo("FAILING 7");
            } finally {
                application.process().destroyForcibly();
            }
        }
    }
}
