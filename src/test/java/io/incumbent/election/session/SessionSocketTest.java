package io.incumbent.election.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.store.Threads;
import io.incumbent.election.work.TaskResults.Task;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the socket and the shell with real connections. The clock stands still, so no deadline passes. */
@Timeout(60)
@EnabledOnOs({OS.LINUX, OS.MAC})
class SessionSocketTest {

    private static final Bid BID = new Bid("self", 1);
    private static final Term TERM = new Term(7);

    private final Ticker ticker = () -> 0;
    private final CurrentRole role = new CurrentRole(ticker);
    private final BlockingQueue<Term> endedTerms = new LinkedBlockingQueue<>();
    private final Eligibility eligibility = new Eligibility(ticker, _ -> {}, true);
    private final Sessions sessions = new Sessions(
            new Sessions.Settings("orders", Duration.ofHours(1), Duration.ofSeconds(10), () -> Optional.of("My café")),
            ticker,
            Threads.VIRTUAL,
            role,
            eligibility,
            new RuntimeDirectory(Optional::empty, ticker),
            (term, _) -> endedTerms.add(term));
    private final Path path;
    private final SessionSocket socket;

    SessionSocketTest(@TempDir Path directory) {
        path = directory.resolve("s");
        socket = SessionSocket.open(path, sessions);
    }

    @AfterEach
    void closeSocket() throws InterruptedException {
        socket.close();
    }

    private final class Client implements AutoCloseable {
        private final SocketChannel channel;
        private final BufferedReader lines;

        Client() throws IOException {
            channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
            lines = new BufferedReader(Channels.newReader(channel, StandardCharsets.US_ASCII));
        }

        void write(String text) throws IOException {
            channel.write(StandardCharsets.US_ASCII.encode(text));
        }

        String request(String text) throws IOException {
            write(text);
            return lines.readLine();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private Client activeClient() throws IOException {
        var client = new Client();
        client.request("ATTACH 1\n");
        assertThat(client.request("IDLE\n")).isEqualTo("WAIT");
        var until = Deadline.after(Duration.ofHours(1), 0);
        var record = new LeaderRecord(BID, TERM, "host", Instant.EPOCH);
        role.publish(
                SampleRoles.leader(BID, record, until, until, until, until, until, Renewals.GRANTED, Optional.empty()));
        assertThat(client.request("IDLE\n")).isEqualTo("RUN 7 3600000 schema=My+caf%C3%A9");
        return client;
    }

    @Test
    void acceptsALineInPiecesAndWithACarriageReturn() throws IOException {
        try (var client = new Client()) {
            client.write("ATT");

            assertThat(client.request("ACH 1\r\n"))
                    .isEqualTo("ATTACHED 1 3600000 orders failures stop-timeout=10000 strict closing tasks");
            assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-rw----"));
        }
    }

    @Test
    void onlyTheWorkingSessionReportsResultsAndTheyOutlastIt() throws Exception {
        var tasks = eligibility.work().tasks();
        try (var idle = new Client()) {
            try (var active = activeClient()) {
                assertThat(active.request("TASK a.Job$1.run failing\n")).isEqualTo("OK");
                idle.request("ATTACH 1\n");
                assertThat(idle.request("TASK other failing\n")).isEqualTo("OK");
            }
            assertThat(endedTerms.take()).isEqualTo(TERM);

            assertThat(tasks.snapshot().tasks())
                    .containsExactly(
                            new Task("a.Job$1.run", false, TERM, true), new Task("other", true, Term.NONE, false));
            assertThat(idle.request("TASK other broken\n")).startsWith("ERROR");
        }
        try (var unattached = new Client()) {
            assertThat(unattached.request("TASK other\n")).startsWith("ERROR");
        }
    }

    @Test
    void closeWithAnUnreadResponseEndsTheTerm() throws Exception {
        try (var client = activeClient()) {
            client.write("WORKING 7\n");
        }

        assertThat(endedTerms.take()).isEqualTo(TERM);
    }

    @Test
    void releaseWaitsUntilTheSessionConfirms() throws Exception {
        var released = new LinkedBlockingQueue<Command>();
        var release = new Command.ReleaseLease(BID, Optional.empty(), Duration.ofSeconds(1));
        try (var client = activeClient()) {
            role.publish(new Role.Standby(BID, new Deadline(0), new Deadline(0), Optional.empty(), 0));

            sessions.delayingReleases(released::add).accept(release);

            assertThat(client.request("WORKING 7\n")).isEqualTo("STOP 7 0");
            assertThat(released).isEmpty();
            assertThat(client.request("IDLE\n")).isEqualTo("WAIT");
            assertThat(released.take()).isEqualTo(release);
        }
    }

    @Test
    void rejectsALineThatIsTooLong() throws IOException {
        try (var client = new Client()) {
            assertThat(client.request("A".repeat(SessionSocket.MAX_LINE_BYTES))).startsWith("ERROR ");
            assertThat(client.lines.readLine()).isNull();
        }
    }

    @Test
    void clientThatNeverReadsIsDroppedWithoutBlockingOthers() throws IOException {
        try (var flooding = new Client();
                var other = new Client()) {
            flooding.write("ATTACH 1\n");

            assertThatThrownBy(() -> {
                        while (true) {
                            flooding.write("IDLE\n".repeat(1_000));
                        }
                    })
                    .isInstanceOf(IOException.class);
            assertThat(other.request("ATTACH 1\n")).startsWith("ATTACHED");
        }
    }

    @Test
    void limitsTheNumberOfSessions() throws IOException {
        var clients = new ArrayList<Client>();
        try {
            var silent = new Client();
            clients.add(silent);
            for (int i = 0; i < SessionSocket.MAX_SESSIONS; i++) {
                clients.add(new Client());
                assertThat(clients.getLast().request("ATTACH 1\n")).startsWith("ATTACHED");
            }
            assertThat(silent.lines.readLine())
                    .as("the silent connection has made room")
                    .isNull();
            clients.add(new Client());

            assertThat(clients.getLast().lines.readLine()).isEqualTo("ERROR this instance already has 256 sessions");
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
    }

    @Test
    void replacesOnlyASocketThatNobodyListensOn() throws Exception {
        var stale = path.resolveSibling("stale");
        // The socket never listens, because a child process that another test is starting could keep it open.
        SocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(stale))
                .close();
        var file = Files.writeString(path.resolveSibling("file"), "data");

        SessionSocket.open(stale, sessions).close();

        assertThat(stale).doesNotExist();
        assertThatThrownBy(() -> SessionSocket.open(path, sessions))
                .hasMessageContaining("another process is listening");
        assertThatThrownBy(() -> SessionSocket.open(file, sessions)).hasMessageContaining("is not a socket");
        assertThatThrownBy(() -> SessionSocket.open(path.resolveSibling("no/s"), sessions))
                .hasMessageContaining("the directory does not exist");
        assertThat(file).hasContent("data");
    }

    @Test
    void restoresADeletedFileWithoutDisturbingSessions() throws IOException {
        try (var active = activeClient()) {
            Files.delete(path);

            try (var next =
                    await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(Client::new, _ -> true)) {
                assertThat(next.request("ATTACH 1\n")).startsWith("ATTACHED");
            }
            assertThat(active.request("WORKING 7\n")).isEqualTo("RUN 7 3600000 schema=My+caf%C3%A9");
        }
    }
}
