package io.incumbent.bench;

import io.incumbent.load.HttpConnection;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The processes of one election group, each of which reports its leadership at {@code /leader}. Not thread-safe. */
final class BenchGroup implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofNanos(500_000);

    private final ProcessGroup processes;
    private final Path program;
    private final List<String> arguments;
    private final Map<String, String> environment;
    private final String name = "bench-" + UUID.randomUUID();
    private final List<InstanceProcess> running = new CopyOnWriteArrayList<>();
    private final Map<Integer, HttpConnection> connections = new HashMap<>();

    /** Creates a group for any program that listens on {@code QUARKUS_HTTP_PORT}. */
    BenchGroup(ProcessGroup processes, Path program, List<String> arguments, Map<String, String> environment) {
        this.processes = processes;
        this.program = program;
        this.arguments = arguments;
        this.environment = new HashMap<>(environment);
        this.environment.put("INCUMBENT_ELECTION_GROUP", name);
    }

    static Map<String, String> storeEnvironment(PostgresServer postgres, String database, RedisServer redis) {
        return Map.of(
                "INCUMBENT_DATABASE_URL", database,
                "INCUMBENT_DATABASE_USERNAME", postgres.user(),
                "INCUMBENT_REDIS_HOSTS", redis.url());
    }

    String name() {
        return name;
    }

    List<InstanceProcess> running() {
        return running;
    }

    void start(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            start(Map.of());
        }
    }

    /** Starts one process with additional environment variables. */
    void start(Map<String, String> variables) throws IOException {
        var merged = new HashMap<>(environment);
        merged.putAll(variables);
        var log = processes.directory().resolve("instance-" + UUID.randomUUID() + ".log");
        var launch = new InstanceProcess.Launch(program, Ports.free(), Ports.free(), merged, log, arguments, List.of());
        running.add(InstanceProcess.start(processes, launch));
    }

    /** Starts instances until {@code count} are running, waits for a leader, and returns it. */
    InstanceProcess scaleTo(int count) throws IOException {
        start(count - running.size());
        await(
                "all instances to respond",
                () -> running.stream()
                        .allMatch(instance ->
                                query(instance.httpPort(), "/leader").isPresent()));
        return awaitLeader();
    }

    InstanceProcess awaitLeader() {
        await("a leader", () -> leader().isPresent());
        return leader().orElseGet(this::awaitLeader);
    }

    private Optional<InstanceProcess> leader() {
        return running.stream().filter(this::isLeader).findFirst();
    }

    boolean isLeader(InstanceProcess instance) {
        return query(instance.httpPort(), "/leader")
                .filter(body -> new JsonObject(body).getValue("term") != null)
                .isPresent();
    }

    /** Stops tracking an instance. The caller becomes responsible for stopping its process. */
    void remove(InstanceProcess instance) {
        running.remove(instance);
    }

    /** Sends a GET request and returns the response body, or empty if the port is not reachable. */
    Optional<String> query(int port, String path) {
        try {
            var http = connections.get(port);
            if (http == null) {
                http = new HttpConnection(port);
                connections.put(port, http);
            }
            return Optional.of(http.get(path));
        } catch (IOException unreachable) {
            connections.remove(port);
            return Optional.empty();
        }
    }

    static void await(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("timed out after " + TIMEOUT + " waiting for " + description);
            }
            sleepForPollInterval();
        }
    }

    static void sleepForPollInterval() {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }

    @Override
    public void close() {
        running.forEach(InstanceProcess::kill);
        running.forEach(instance -> instance.exit().join());
    }
}
