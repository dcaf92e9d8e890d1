package io.incumbent.stores;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs the locally installed Pgpool-II on a free loopback port. It sends every read that it can to the standby. */
public final class Pgpool implements AutoCloseable {

    /** Some settings appear under two names, because Pgpool-II 4.4 renamed them. It ignores unknown names. */
    private static final String CONFIGURATION = """
            backend_clustering_mode = 'streaming_replication'
            listen_addresses = '127.0.0.1'
            port = %2$d
            pcp_listen_addresses = '127.0.0.1'
            pcp_port = %3$d
            socket_dir = '%1$s'
            unix_socket_directories = '%1$s'
            pcp_socket_dir = '%1$s'
            wd_ipc_socket_dir = '%1$s'
            logdir = '%1$s'
            pid_file_name = '%1$s/pid'
            pool_passwd = ''
            num_init_children = 8
            backend_hostname0 = '127.0.0.1'
            backend_port0 = %4$d
            backend_weight0 = 0
            backend_hostname1 = '127.0.0.1'
            backend_port1 = %5$d
            backend_weight1 = 1
            sr_check_user = 'postgres'
            sr_check_period = 0
            failover_on_backend_error = off
            failover_on_backend_shutdown = off
            load_balance_mode = on
            """;

    private final Path directory;
    private final int port;
    private final Process process;

    private Pgpool(Path directory, int port, Process process) {
        this.directory = directory;
        this.port = port;
        this.process = process;
    }

    /**
     * Starts Pgpool-II in front of a primary and its standby.
     *
     * @param settings additional lines for pgpool.conf
     */
    public static Pgpool start(PostgresServer primary, PostgresStandby standby, String... settings) throws IOException {
        var program = Program.PGPOOL.path();
        var directory = Files.createTempDirectory("incumbent-pgpool-");
        int port = Ports.free();
        var configuration = Files.writeString(
                directory.resolve("pgpool.conf"),
                CONFIGURATION.formatted(directory, port, Ports.free(), primary.port(), standby.port())
                        + String.join("\n", settings) + "\n");
        var pcpUsers = Files.createFile(directory.resolve("pcp.conf"));
        var log = directory.resolve("log");
        var process = new ProcessBuilder(program, "-n", "-f", configuration.toString(), "-F", pcpUsers.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        var pgpool = new Pgpool(directory, port, process);
        Runtime.getRuntime().addShutdownHook(new Thread(pgpool::close));
        try {
            Awaitility.await()
                    .atMost(60, SECONDS)
                    .until(() -> !process.isAlive() || Files.readString(log).contains("successfully started"));
        } catch (ConditionTimeoutException _) {
            // Reported below, together with the log.
        }
        var output = Files.readString(log);
        if (!output.contains("successfully started")) {
            pgpool.close();
            throw new IllegalStateException("pgpool did not start: " + output);
        }
        return pgpool;
    }

    /** Returns a URL that reaches the database of {@code serverUrl} through Pgpool-II. */
    public String url(String serverUrl) {
        return serverUrl.replaceFirst(":\\d+/", ":" + port + "/");
    }

    /** Stops Pgpool-II and deletes its files. This method is idempotent. */
    @Override
    public synchronized void close() {
        if (!Files.exists(directory)) {
            return;
        }
        try {
            if (process.isAlive()) {
                // SIGTERM would wait for the clients to disconnect, and SIGKILL would leak shared memory.
                new ProcessBuilder("sh", "-c", "kill -INT " + process.pid())
                        .start()
                        .waitFor();
                if (!process.waitFor(30, SECONDS)) {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly().waitFor();
                }
            }
            try (var files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
