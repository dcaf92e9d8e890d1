package io.incumbent.process.sessions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which ways of leaving the Python client's loops announce a stop. The others count as failures. */
@Timeout(600)
@NeedsServers
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class PythonClientExitTest {

    private static final Map<String, String> FORMS = Map.of("run", """
            def work(term): STATEMENT
            session.run(work)
            """, "terms", """
            with session:
                for term in session.terms(): STATEMENT
            """);

    @ParameterizedTest
    @CsvSource({
        "run, sys.exit(), STOPPING 7, 0",
        "run, raise KeyboardInterrupt, STOPPING 7, 130",
        "run, sys.exit(3), '', 3",
        "terms, break, STOPPING 7, 0",
        "terms, raise ValueError, '', 1"
    })
    void announcesOnlyAGracefulExit(String form, String statement, String requests, int exitCode) throws Exception {
        var script = "import incumbent, sys; session = incumbent.Session()\n"
                + requireNonNull(FORMS.get(form)).replace("STATEMENT", statement);
        try (var processes = ProcessGroup.named("incumbent-python").open();
                var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            var socket = processes.directory().resolve("s");
            server.bind(UnixDomainSocketAddress.of(socket));
            var process = processes.start(
                    List.of(Program.PYTHON.path(), "-B", "-c", script),
                    Map.of("PYTHONPATH", "clients/python", "INCUMBENT_APPLICATION_SOCKET", socket.toString()),
                    processes.directory().resolve("log"));
            try (var session = new ScriptedSession(server, "orders failures")) {
                session.send("RUN 7 600000");

                assertThat(String.join(",", session.readRemaining())).isEqualTo(requests);
                assertThat(process.waitFor()).isEqualTo(exitCode);
            }
        }
    }
}
