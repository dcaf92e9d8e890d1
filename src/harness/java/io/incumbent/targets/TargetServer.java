package io.incumbent.targets;

import io.incumbent.stores.LogTail;
import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * A delivery target that runs in a separate process, on the built-in HTTP server of its language. It records each
 * response in a journal. The {@code kind} field of the signal's body selects the response:
 *
 * <ul>
 *   <li>absent: 200 immediately
 *   <li>{@code work}: 200 after 20 ms
 *   <li>{@code late}: 102 and 103 (except on the JDK's server, which cannot send them), then 200 after 150 ms
 *   <li>{@code too-late}: 200 after 4 s
 *   <li>{@code half}: on the first attempt, sends 10 of 1,000 bytes and then hangs; on later attempts, 200
 *   <li>{@code s} followed by a number: that status. 429 and 503 include {@code Retry-After: 600}, and 3xx includes a
 *       Location that responds with 200
 * </ul>
 */
public final class TargetServer implements AutoCloseable {

    private static final Path SCRIPTS = Path.of("src/test/targets").toAbsolutePath();
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** The language whose built-in HTTP server is used. */
    public enum Language {
        NODE,
        PYTHON,
        JDK
    }

    /**
     * Determines when the server closes a connection.
     *
     * @param requests the maximum number of requests per connection, or 0 for no limit
     * @param idleMillis the idle timeout, or 0 for one minute. The JDK's server counts in seconds, so any other value
     *     makes it keep no idle connections at all.
     */
    public record Limits(int requests, int idleMillis) {
        public static final Limits NONE = new Limits(0, 0);
    }

    /**
     * One journal entry, which is written before the last part of the response is sent.
     *
     * @param signal the idempotency key
     * @param status the HTTP status, or 0 for a partial response
     * @param clientPort the client's port
     */
    public record JournalEntry(String signal, int attempt, int status, int clientPort) {}

    private final Language language;
    private final Limits limits;
    private final ProcessGroup processes;
    private final int port = Ports.free();
    private Process process;

    private TargetServer(Language language, Limits limits) throws IOException {
        this.language = language;
        this.limits = limits;
        var command = command();
        processes = ProcessGroup.named("incumbent-target").open();
        try {
            process = launch(command);
        } catch (IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    /** Starts the server and waits until it is listening. Skips the test if the runtime is not installed. */
    public static TargetServer start(Language language, Limits limits) throws IOException {
        return new TargetServer(language, limits);
    }

    public int port() {
        return port;
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + port + "/signals");
    }

    /** Sends SIGKILL and waits until the process has exited, which closes all of its connections. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Restarts the server on the same port after {@link #kill}. */
    public void restart() throws IOException {
        process = launch(command());
    }

    public List<JournalEntry> journal() {
        try (var lines = Files.lines(journalFile())) {
            return lines.map(line -> line.split(" "))
                    .filter(fields -> fields.length == 4) // The last line may still be incomplete.
                    .map(fields -> new JournalEntry(
                            fields[0],
                            Integer.parseInt(fields[1]),
                            Integer.parseInt(fields[2]),
                            Integer.parseInt(fields[3])))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the distinct signals that got a 200 response, in the order of their first such response. */
    public List<String> completedSignals() {
        return journal().stream()
                .filter(entry -> entry.status() == 200)
                .map(JournalEntry::signal)
                .distinct()
                .toList();
    }

    /** Returns the client ports of the connections that carried requests. */
    public Set<Integer> clientPorts() {
        return journal().stream().map(JournalEntry::clientPort).collect(Collectors.toSet());
    }

    private Path journalFile() {
        return processes.directory().resolve("journal");
    }

    private List<String> command() {
        return switch (language) {
            case NODE ->
                List.of(Program.NODE.path(), SCRIPTS.resolve("target.js").toString());
            case PYTHON ->
                List.of(Program.PYTHON.path(), SCRIPTS.resolve("target.py").toString());
            case JDK ->
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath(),
                        JdkTarget.class.getName());
        };
    }

    private static String classPath() {
        return Path.of(URI.create(JdkTarget.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString()))
                .toString();
    }

    private Process launch(List<String> program) throws IOException {
        var log = processes.directory().resolve("log");
        var command = new ArrayList<>(program);
        command.addAll(List.of("" + port, journalFile().toString(), "" + limits.requests(), "" + limits.idleMillis()));
        var started = processes.start(command, Map.of(), log);
        awaitListening(started, port, log);
        return started;
    }

    public static void awaitListening(Process process, int port, Path log) {
        Awaitility.await("a server on port " + port)
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .failFast(() -> {
                    if (!process.isAlive()) {
                        throw new IllegalStateException("server exited: " + LogTail.of(log, 5));
                    }
                })
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    new Socket(InetAddress.getLoopbackAddress(), port).close();
                    return true;
                });
    }

    @Override
    public void close() {
        try {
            processes.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
