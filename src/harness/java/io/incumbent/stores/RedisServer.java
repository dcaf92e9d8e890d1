package io.incumbent.stores;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.embedded.core.ExecutableProvider;

/** A real Redis server on the loopback address. Persistence is disabled, so a restart loses every key. */
public final class RedisServer implements AutoCloseable {

    private static final int START_TIMEOUT_SECONDS = 60;

    private final Path directory;
    private final Path executable;
    private final int port;
    private final List<String> settings;
    private final Optional<ProcessGroup> group;
    private ProcessHandle process;

    private RedisServer(Path directory, int port, List<String> settings, Optional<ProcessGroup> group)
            throws IOException {
        this.directory = directory;
        this.executable = extractExecutable(directory);
        this.port = port;
        this.settings = settings;
        this.group = group;
        this.process = launch();
    }

    /**
     * Extracts the Redis executable and returns a copy made with {@code cp}. Running the extracted file directly can
     * fail with "Text file busy", because a concurrent fork may inherit this JVM's open file descriptor for it.
     */
    static Path extractExecutable(Path directory) throws IOException {
        var override = System.getenv("REDIS_SERVER");
        if (override != null) {
            return Path.of(override);
        }
        var extracted = ExecutableProvider.newJarResourceProvider(directory.toFile())
                .get()
                .toPath();
        var executable = directory.resolve("redis-server");
        var copy = new ProcessBuilder("cp", extracted.toString(), executable.toString())
                .inheritIO()
                .start();
        try {
            if (copy.waitFor() != 0) {
                throw new IOException("cp " + extracted + " " + executable + " failed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        Files.delete(extracted);
        return executable;
    }

    /** Starts a server on a free port. */
    public static RedisServer start(String... settings) {
        return start(Ports.free(), settings);
    }

    public static RedisServer start(int port, String... settings) {
        try {
            var server = create(Files.createTempDirectory("incumbent-redis-"), port, List.of(settings));
            Runtime.getRuntime().addShutdownHook(new Thread(server::close));
            server.awaitReady();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RedisServer create(Path directory, int port, List<String> settings) throws IOException {
        try {
            return new RedisServer(directory, port, settings, Optional.empty());
        } catch (IOException e) {
            deleteRecursively(directory);
            throw e;
        }
    }

    /**
     * Starts a server that is stopped and deleted when the process group closes. Each group supports only one Redis
     * server.
     */
    public static RedisServer start(ProcessGroup processes, int port) throws IOException {
        var directory = Files.createDirectory(processes.directory().resolve("redis"));
        return new RedisServer(directory, port, List.of(), Optional.of(processes));
    }

    /** Starts a replica of this server, and waits until it is online. */
    public RedisServer startReplica() {
        var replica = start("--replicaof", "127.0.0.1", Integer.toString(port));
        Awaitility.await("the Redis replica is online")
                .atMost(START_TIMEOUT_SECONDS, SECONDS)
                .until(() -> withClient(client -> client.info("replication"))
                        .contains("port=" + replica.port + ",state=online"));
        return replica;
    }

    public String url() {
        return "redis://127.0.0.1:" + port;
    }

    /** Returns the server's executable, which can also be run as a Sentinel. It remains valid until {@link #close}. */
    public Path executable() {
        return executable;
    }

    public int port() {
        return port;
    }

    /** Runs {@code work} on a new connection. */
    public <T> T withClient(Function<Jedis, T> work) {
        try (var jedis = new Jedis("127.0.0.1", port, 5_000)) {
            return work.apply(jedis);
        }
    }

    /** Kills the server and starts it again with no data. */
    public void restart() {
        stop();
        startAgain();
    }

    public void stop() {
        kill(process);
    }

    /** Starts the server again on the same port after {@link #stop}. */
    public void startAgain() {
        try {
            process = launch();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitReady();
    }

    /** Sends SIGSTOP. Connections stay open, but the server does not respond. */
    public void pause() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    @Override
    public void close() {
        kill(process);
        deleteRecursively(directory);
    }

    private static void deleteRecursively(Path directory) {
        try (var files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException | UncheckedIOException ignored) {
            // The files are already gone, because both the test and the shutdown hook close the server.
        }
    }

    private ProcessHandle launch() throws IOException {
        var command = new ArrayList<>(List.of(
                executable.toString(),
                "--port",
                Integer.toString(port),
                "--bind",
                "127.0.0.1",
                "--save",
                "",
                "--appendonly",
                "no",
                "--dir",
                directory.toString()));
        command.addAll(settings);
        return group.isPresent() ? startDaemon(group.get(), command) : startChild(command);
    }

    private ProcessHandle startChild(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start()
                .toHandle();
    }

    /** Starts the server as a daemon in its own session, so that Ctrl-C in the terminal does not reach it. */
    private ProcessHandle startDaemon(ProcessGroup processes, List<String> command) throws IOException {
        var log = processes.directory().resolve("redis.log");
        var pidFile = directory.resolve("redis.pid");
        command.addAll(List.of("--daemonize", "yes", "--logfile", log.toString(), "--pidfile", pidFile.toString()));
        processes.run(command, log, START_TIMEOUT_SECONDS);
        try {
            awaitReady(); // The PID file exists by the time the server responds.
        } catch (ConditionTimeoutException e) {
            throw new IOException("Redis on port %d: %s".formatted(port, LogTail.of(log, 3)), e);
        }
        return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                .orElseThrow(() -> new IOException("Redis on port %d has exited".formatted(port)));
    }

    private void awaitReady() {
        Awaitility.await()
                .ignoreExceptions()
                .pollInSameThread()
                .atMost(START_TIMEOUT_SECONDS, SECONDS)
                .until(() -> withClient(RedisServer::isResponding));
    }

    private static boolean isResponding(Jedis client) {
        try {
            return client.ping().equals("PONG");
        } catch (JedisDataException e) {
            return String.valueOf(e.getMessage()).startsWith("NOAUTH");
        }
    }

    private void signal(String name) {
        try {
            new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void kill(ProcessHandle process) {
        // The shutdown hook closes the server a second time. By then the PID may have been reused, and onExit() would
        // wait for an unrelated process. isAlive() detects that case, because it also compares the start time.
        if (process.isAlive()) {
            process.destroyForcibly();
            process.onExit().join();
        }
    }
}
