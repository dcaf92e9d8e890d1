package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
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

    /** Shared, so that the Go application is built only once. */
    private static ProcessGroup processes;

    private final List<ApplicationProcess> applications = new ArrayList<>();
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Path socket;
    private final ClientLanguage language;

    ClientProtocolTest(ClientLanguage language) throws IOException {
        this.language = language;
        this.socket = socketPath();
        server.bind(UnixDomainSocketAddress.of(socket));
    }

    private static Path socketPath() {
        return processes.directory().resolve("s");
    }

    @BeforeAll
    static void openProcesses() throws IOException {
        processes = ProcessGroup.named("incumbent-clients").open();
    }

    @AfterAll
    static void closeProcesses() throws IOException {
        processes.close();
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        for (var application : applications) {
            application.process().destroyForcibly().waitFor();
        }
        server.close();
        Files.delete(socket);
    }

    private ApplicationProcess start(int stopMillis, int failAfterSteps) throws IOException {
        var application = ApplicationProcess.start(
                processes,
                language,
                socket,
                Map.of(
                        "STOP_MILLIS",
                        Integer.toString(stopMillis),
                        "FAIL_AFTER_STEPS",
                        Integer.toString(failAfterSteps)));
        applications.add(application);
        return application;
    }

    private ScriptedSession accept() throws IOException {
        return new ScriptedSession(server, "orders later-field failures");
    }

    /** Starts the work under term 7, and leaves a WORKING request unanswered. */
    private void grant(ScriptedSession connection) throws IOException {
        // The Java client sends that request by itself, so WAKE would cause a second one.
        connection.send(language == ClientLanguage.JAVA ? "RUN 7 600000" : "RUN 7 600000\nWAKE");
        assertThat(connection.read()).isEqualTo("WORKING 7");
    }

    @Test
    void announcesItsShutdownAndKeepsRenewingWhileTheWorkRuns() throws IOException {
        var application = start(Integer.MAX_VALUE, 0);
        try (var connection = new ScriptedSession(server, "orders closing")) {
            application.awaitLog("running");
            grant(connection);
            application.awaitEvent("step", 7);

            application.process().destroy();

            int announcements = 0;
            for (var request = "WORKING 7"; announcements < 3; request = connection.read()) {
                assertThat(request)
                        .matches(announcements == 0 ? "(WORKING|STOPPING|CLOSING) 7( closing)?" : "CLOSING 7");
                announcements += request.equals("CLOSING 7") ? 1 : 0;
                connection.send((request.startsWith("WORKING") ? "RUN" : "STOP") + " 7 600000\nWAKE");
            }
        }
    }

    @Test
    void keepsTheConnectionOpenAfterAnErrorUntilTheWorkHasEnded() throws IOException {
        var application = start(300, 0);
        try (var connection = accept()) {
            connection.send("RUN 7 600000 later-field");
            application.awaitEvent("step", 7);

            connection.send("NONSENSE");

            assertThat(String.join(",", connection.readRemaining())).matches("(WORKING 7,)*STOPPING 7");
            assertThat(application.find("stopped", 7)).isPresent();
        }
        accept().close();
    }

    @Test
    void doesNotStartWithAQuarterOfThePeriodLeft() throws IOException {
        var application = start(300, 0);
        try (var connection = accept()) {
            connection.send("RUN 7 150000\nWAKE");
            while (!"IDLE strict".equals(connection.read())) {
                connection.send("STOP 7 150000\nWAKE");
            }

            connection.send("RUN 8 600000");

            assertThat(application.awaitEvent("step", 0).term()).isEqualTo(8);
        }
    }

    @Test
    void shorterDeadlineStopsTheWorkAndALongerOneDoesNotTakeTheStopBack() throws IOException {
        var application = start(300, 0);
        try (var connection = accept()) {
            connection.send("RUN 7 600000");
            application.awaitEvent("step", 7);
            connection.send("WAKE");
            assertThat(connection.read()).isEqualTo("WORKING 7");

            connection.send("RUN 7 1000\nWAKE");

            for (var request = connection.read(); !"IDLE strict".equals(request); request = connection.read()) {
                assertThat(request).isEqualTo("STOPPING 7");
                connection.send("RUN 7 600000");
            }
            assertThat(application.find("stopped", 7)).isPresent();
        }
    }

    @Test
    void reportsAFailureAfterTheWorkHasEndedAndRemainsACandidate() throws IOException {
        var application = start(100, 1);
        try (var connection = accept()) {
            connection.send("RUN 7 600000");

            assertThat(connection.readAfterWork(7)).isEqualTo("FAILED 7");
            assertThat(application.find("stopped", 7)).isPresent();
            application.awaitLog("out of order");

            connection.send("WAIT\nWAKE");
            assertThat(connection.read()).isEqualTo("IDLE strict");
        }
    }

    @Test
    void doesNotReportAnErrorAfterTheWorkWasToldToStop() throws IOException {
        var application = start(0, Integer.MAX_VALUE);
        try (var connection = accept()) {
            grant(connection);
            application.awaitEvent("step", 7);

            connection.send("STOP 7 600000");

            assertThat(connection.readAfterWork(7)).isEqualTo("IDLE strict");
        }
    }

    /** The next regular request would be due after a minute. */
    @Test
    void announcesAShutdownImmediately() throws IOException {
        var application = start(600_000, 0);
        try (var connection = accept()) {
            grant(connection);
            connection.send("RUN 7 600000");
            application.awaitEvent("step", 7);
            application.awaitLog("running");

            application.process().destroy();

            assertThat(assertTimeout(Duration.ofSeconds(30), connection::read)).isEqualTo("STOPPING 7");
        }
    }

    @Test
    void announcesAShutdownWhileARequestIsOutstanding() throws IOException {
        var application = start(0, 0);
        try (var connection = accept()) {
            grant(connection);
            application.awaitLog("running");

            application.process().destroy();

            assertThat(connection.readRemaining()).containsExactly("STOPPING 7");
        }
    }
}
