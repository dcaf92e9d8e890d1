package io.incumbent.stores;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs the locally installed PgBouncer on a free loopback port, in front of a test server. */
public final class PgBouncer implements AutoCloseable {

    private final Path directory;
    private final int port;
    private Process process;

    private PgBouncer(Path directory, int port) throws IOException {
        this.directory = directory;
        this.port = port;
        this.process = launch();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        awaitReady();
    }

    /** Starts PgBouncer in transaction pooling mode, which does not preserve session state. */
    public static PgBouncer start(PostgresServer server) {
        return start(server, Map.of());
    }

    /**
     * Starts PgBouncer with custom settings.
     *
     * @param settings PgBouncer settings that override the defaults, such as pool_mode or default_pool_size
     */
    public static PgBouncer start(PostgresServer server, Map<String, String> settings) {
        return start(server.port(), settings);
    }

    /** Starts PgBouncer in front of the server on the given port, such as a standby. */
    public static PgBouncer start(int serverPort, Map<String, String> settings) {
        return start("127.0.0.1", serverPort, settings);
    }

    /** Starts PgBouncer in front of the server on the given host, which can be the directory of a Unix socket. */
    public static PgBouncer start(String serverHost, int serverPort, Map<String, String> settings) {
        int port = Ports.free();
        try {
            var directory = Files.createTempDirectory("incumbent-pgbouncer-");
            configure(directory, port, serverHost, serverPort, settings);
            return new PgBouncer(directory, port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts PgBouncer in a zone, in front of that zone's server, and returns its port. It stops with the group. */
    static int startIn(Zone zone, ProcessGroup processes, int serverPort) throws IOException {
        int port = Ports.free();
        var directory = Files.createTempDirectory(processes.directory(), "pgbouncer-");
        configure(directory, port, "127.0.0.1", serverPort, Map.of("listen_addr", zone.address()));
        var log = directory.resolve("log");
        processes.start(zone.namespace().wrap(command(directory).toArray(String[]::new)), Map.of(), log);
        LogTail.awaitMatch(log, Integer.MAX_VALUE, "process up");
        return port;
    }

    private static void configure(
            Path directory, int port, String serverHost, int serverPort, Map<String, String> settings)
            throws IOException {
        var users = directory.resolve("users");
        // Every user must be listed. The passwords are empty because the server uses trust authentication.
        Files.writeString(
                users,
                Stream.of(PostgresServer.USER, "incumbent", "incumbent_owner", "shop")
                        .map("\"%s\" \"\"\n"::formatted)
                        .collect(Collectors.joining()));
        var merged = new HashMap<>(Map.of(
                "listen_addr", "127.0.0.1",
                "listen_port", Integer.toString(port),
                "unix_socket_dir", "",
                "auth_type", "trust",
                "auth_file", users.toString(),
                "pool_mode", "transaction",
                "server_login_retry", "1"));
        merged.putAll(settings);
        Files.write(directory.resolve("ini"), configLines(serverHost, serverPort, merged));
    }

    private static List<String> command(Path directory) {
        var command = new ArrayList<String>();
        if ("root".equals(System.getProperty("user.name"))) {
            command.addAll(List.of("unshare", "-U")); // PgBouncer refuses to run as root.
        }
        command.addAll(
                List.of(Program.PGBOUNCER.path(), directory.resolve("ini").toString()));
        return command;
    }

    private static List<String> configLines(String serverHost, int serverPort, Map<String, String> settings) {
        var lines = new ArrayList<>(
                List.of("[databases]", "* = host=" + serverHost + " port=" + serverPort, "[pgbouncer]"));
        settings.forEach((key, value) -> lines.add(key + " = " + value));
        return lines;
    }

    public int port() {
        return port;
    }

    /** Returns a URL that reaches the database of {@code serverUrl} through PgBouncer. */
    public String url(String serverUrl) {
        return serverUrl.replaceFirst(":\\d+/", ":" + port + "/");
    }

    /** Kills PgBouncer, which drops all its connections, and starts it again on the same port. */
    public void restart() {
        stop();
        startAgain();
    }

    public void stop() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts PgBouncer again after {@link #stop}. */
    public void startAgain() {
        try {
            process = launch();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitReady();
    }

    /** Stops PgBouncer and deletes its files. This method is idempotent. */
    @Override
    public synchronized void close() {
        stop();
        try (var files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException | UncheckedIOException ignored) {
            // The files are already gone, because both the test and the shutdown hook call this method.
        }
    }

    private Process launch() throws IOException {
        return new ProcessBuilder(command(directory))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                .start();
    }

    private Path logFile() {
        return directory.resolve("log");
    }

    private void awaitReady() {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .ignoreExceptions()
                    .failFast("pgbouncer has exited", () -> !process.isAlive())
                    .atMost(60, SECONDS)
                    .until(() -> {
                        new Socket(InetAddress.getLoopbackAddress(), port).close();
                        return true;
                    });
        } catch (RuntimeException e) {
            var output = read(logFile());
            close();
            throw new IllegalStateException("pgbouncer did not start: " + output, e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
