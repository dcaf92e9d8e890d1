package io.incumbent.demo;

import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts and stops the processes of the demo, using the ports in {@link DemoOptions}. */
final class DemoProcesses {

    private static final String DATABASE = "incumbent";
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(8);

    /** The bearer token that authorizes operator commands. */
    static final String OPERATOR_TOKEN = "operator-of-the-demo";

    private final DemoOptions options;
    private final Path jar;
    private final ProcessGroup processes;
    private final DemoLogs logs;
    private final Map<String, String> environment = new HashMap<>();
    private final Map<Integer, InstanceProcess> instances = new TreeMap<>();
    private Optional<PostgresServer> postgresServer = Optional.empty();

    DemoProcesses(DemoOptions options, Path jar, ProcessGroup processes, DemoLogs logs) {
        this.options = options;
        this.jar = jar;
        this.processes = processes;
        this.logs = logs;
        environment.putAll(options.electionEnvironment());
        environment.putAll(Map.of(
                "INCUMBENT_ELECTION_GROUP", "demo",
                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                "INCUMBENT_DISPATCH_URL", "http://127.0.0.1:" + options.ports().target() + "/orders"));
    }

    void startRedis() throws IOException {
        environment.put(
                "INCUMBENT_REDIS_HOSTS",
                RedisServer.start(processes, options.ports().redis()).url());
    }

    void startPostgres() throws IOException {
        var postgres = PostgresServer.start(processes, options.ports().postgres(), DATABASE);
        postgresServer = Optional.of(postgres);
        environment.putAll(Map.of(
                "INCUMBENT_DATABASE_URL", postgres.url(DATABASE),
                "INCUMBENT_DATABASE_USERNAME", postgres.user(),
                "INCUMBENT_DATABASE_PASSWORD", postgres.password()));
    }

    PostgresServer postgres() {
        return postgresServer.orElseThrow();
    }

    /** Returns the file that the user creates to request a {@link DatabaseOutage}. */
    Path outageTrigger() {
        return directory().resolve("stop-postgresql");
    }

    /** Creates the temporary directory for this run and deletes the logs of the previous run. */
    void open() throws IOException {
        processes.open();
        environment.put(
                "INCUMBENT_ACCESS_OPERATORS_FILE",
                Files.writeString(processes.directory().resolve("operators"), OPERATOR_TOKEN)
                        .toString());
        // A restart can race with the shutdown, so it must not create directories that would outlive the cleanup.
        for (int number = 1; number <= options.instances(); number++) {
            Files.createDirectory(runtimeDirectory(number));
        }
        logs.clear();
    }

    private Path runtimeDirectory(int number) {
        return directory().resolve("instance-" + number);
    }

    /** Starts an instance with a new instance ID, replacing any earlier instance with the same number. */
    synchronized InstanceProcess start(int number) throws IOException {
        var instanceEnvironment = new HashMap<>(environment);
        // Instance IDs start with the hostname, so responses, logs and the history all show the instance number.
        instanceEnvironment.put("INCUMBENT_ELECTION_HOSTNAME", "instance-" + number);
        // A restarted instance then reports its predecessor's crash, so the leader need not wait for its consent.
        instanceEnvironment.put(
                "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", runtimeDirectory(number).toString());
        var launch = new InstanceProcess.Launch(
                jar,
                options.ports().http(number),
                options.ports().management(number),
                instanceEnvironment,
                logs.instanceLog(number));
        var instance = InstanceProcess.start(processes, launch);
        instances.put(number, instance);
        return instance;
    }

    synchronized InstanceProcess instance(int number) {
        var instance = instances.get(number);
        if (instance == null) {
            throw new IllegalArgumentException("no instance " + number);
        }
        return instance;
    }

    synchronized List<Integer> instanceNumbers() {
        return List.copyOf(instances.keySet());
    }

    DemoLogs logs() {
        return logs;
    }

    int size() {
        return options.instances();
    }

    Path directory() {
        return processes.directory();
    }

    /** Stops the instances gracefully while the stores are still available, and then stops everything else. */
    void stop() throws IOException {
        try {
            stopInstances();
            logs.copyStoreLogs(processes.directory());
        } finally {
            processes.close();
        }
    }

    private synchronized void stopInstances() throws IOException {
        var exits = new ArrayList<CompletableFuture<Integer>>();
        for (var instance : instances.values()) {
            if (instance.isAlive()) {
                instance.stop();
                instance.resume(); // A suspended process does not handle SIGTERM until it is resumed.
                exits.add(instance.exit());
            }
        }
        try {
            CompletableFuture.allOf(exits.toArray(CompletableFuture[]::new))
                    .get(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // Closing the process group kills any instance that is still running.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
