package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.ProcessGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the client of every language with responses that a real instance cannot be made to send on demand. */
@Timeout(600)
@NeedsServers
@Tag("programs")
@EnabledOnOs(OS.LINUX)
@ParameterizedClass
@EnumSource(ClientLanguage.class)
class ClientProtocolTest {

    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-clients").open();
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final ApplicationProcess application;

    ClientProtocolTest(ClientLanguage language) throws IOException {
        Path socket = processes.directory().resolve("s");
        server.bind(UnixDomainSocketAddress.of(socket));
        application = ApplicationProcess.start(processes, language, socket, Map.of("STOP_MILLIS", "300"));
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        processes.close();
    }

    /** A session with a validity period of 10 minutes, whose client is waiting for the response to IDLE. */
    private final class Connection implements AutoCloseable {
        private final SocketChannel channel = server.accept();
        private final BufferedReader requests =
                new BufferedReader(Channels.newReader(channel, StandardCharsets.US_ASCII));

        Connection() throws IOException {
            assertThat(requests.readLine()).isEqualTo("ATTACH 1");
            send("ATTACHED 1 600000 orders later-field");
            assertThat(requests.readLine()).isEqualTo("IDLE");
        }

        void send(String lines) throws IOException {
            channel.write(StandardCharsets.US_ASCII.encode(lines + "\n"));
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    @Test
    void keepsTheConnectionOpenAfterAnErrorUntilTheWorkHasEnded() throws IOException {
        try (var connection = new Connection()) {
            connection.send("RUN 7 600000 later-field");
            application.awaitEvent("step", 7);

            connection.send("NONSENSE");

            assertThat(connection.requests.lines()).allMatch("WORKING 7"::equals);
            assertThat(application.find("stopped", 7)).isPresent();
        }
        new Connection().close();
    }

    @Test
    void doesNotStartWithAQuarterOfThePeriodLeft() throws IOException {
        try (var connection = new Connection()) {
            connection.send("RUN 7 150000\nWAKE");
            while (!"IDLE".equals(connection.requests.readLine())) {
                connection.send("STOP 7 150000\nWAKE");
            }

            connection.send("RUN 8 600000");

            assertThat(application.awaitEvent("step", 0).term()).isEqualTo(8);
        }
    }

    @Test
    void shorterDeadlineStopsTheWorkAndALongerOneDoesNotTakeTheStopBack() throws IOException {
        try (var connection = new Connection()) {
            connection.send("RUN 7 600000");
            application.awaitEvent("step", 7);
            connection.send("WAKE");
            assertThat(connection.requests.readLine()).isEqualTo("WORKING 7");

            connection.send("RUN 7 1000\nWAKE");

            for (var request = connection.requests.readLine();
                    !"IDLE".equals(request);
                    request = connection.requests.readLine()) {
                assertThat(request).isEqualTo("STOPPING 7");
                connection.send("RUN 7 600000");
            }
            assertThat(application.find("stopped", 7)).isPresent();
        }
    }
}
