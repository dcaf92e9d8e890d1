package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** The instance's end of a session. Its validity period is 10 minutes, so no timer causes a request during a test. */
final class ScriptedSession implements AutoCloseable {

    static final String CLOSED = "(closed)";

    private final SocketChannel channel;
    private final BufferedReader requests;

    /** Accepts a client, and leaves its first IDLE request unanswered. */
    ScriptedSession(ServerSocketChannel server, String groupAndFeatures) throws IOException {
        this(server, Duration.ofMinutes(10), groupAndFeatures);
    }

    ScriptedSession(ServerSocketChannel server, Duration period, String groupAndFeatures) throws IOException {
        channel = server.accept();
        requests = new BufferedReader(Channels.newReader(channel, StandardCharsets.US_ASCII));
        assertThat(read()).isEqualTo("ATTACH 1");
        send("ATTACHED 1 " + period.toMillis() + " " + groupAndFeatures);
        assertThat(read()).isEqualTo("IDLE strict");
    }

    void send(String lines) throws IOException {
        channel.write(StandardCharsets.US_ASCII.encode(lines + "\n"));
    }

    String read() throws IOException {
        var line = requests.readLine();
        return line == null ? CLOSED : line;
    }

    /** Returns all requests until the client closes the connection, without answering them. */
    List<String> readRemaining() {
        return requests.lines().toList();
    }

    /** Extends the deadline for as long as the work is in progress, and returns the request that follows. */
    String readAfterWork(long term) throws IOException {
        var request = read();
        while (request.matches("(WORKING|STOPPING|FAILING) " + term)) {
            send((request.startsWith("WORKING") ? "RUN " : "STOP ") + term + " 600000");
            request = read();
        }
        return request;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
