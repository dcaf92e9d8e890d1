package io.incumbent.bench;

import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/** A single instance, which has its own election group unless its environment names one. */
record BenchInstance(Process process, int port, int managementPort, String group) implements AutoCloseable {

    private static final String JAR = System.getProperty("incumbent.jar", "target/quarkus-app/quarkus-run.jar");

    /** Additional JVM options, separated by spaces, for example to record a profile. */
    private static final String EXTRA_JVM_OPTIONS = System.getProperty("instance.options", "");

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    /** Returns the command that runs a jar with typical settings: both JIT compilers and a small heap. */
    static List<String> jvmCommand(String jar, String... options) {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ArrayList<>(List.of(java, "-Xmx256m", "-XX:+UseSerialGC"));
        command.addAll(EXTRA_JVM_OPTIONS.isBlank() ? List.of() : List.of(EXTRA_JVM_OPTIONS.split(" ")));
        command.addAll(List.of(options));
        command.addAll(List.of("-jar", jar));
        return command;
    }

    /** Returns the command with the Helm chart's default options, for {@code BINARY} or else for the jar. */
    static List<String> chartCommand() {
        var binary = System.getProperty("incumbent.binary");
        // The JVM uses the last heap size that it is given.
        return binary == null ? jvmCommand(JAR, "-Xmx128m", "-XX:TieredStopAtLevel=1") : chartCommand(binary);
    }

    static List<String> chartCommand(String binary) {
        return List.of(binary, "-Xmx64m");
    }

    /** Starts an instance from the jar and waits until it is the leader. */
    static BenchInstance start(ProcessGroup processes, Map<String, String> environment)
            throws IOException, InterruptedException {
        return start(processes, environment, jvmCommand(JAR));
    }

    /** Starts an instance with the given command and waits until it is the leader. */
    static BenchInstance start(ProcessGroup processes, Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        return start(processes, environment, command, "/leader");
    }

    private static BenchInstance start(
            ProcessGroup processes, Map<String, String> environment, List<String> command, String readyPath)
            throws IOException, InterruptedException {
        var group = environment.getOrDefault("INCUMBENT_ELECTION_GROUP", "bench-" + UUID.randomUUID());
        int port = Ports.free();
        int management = Ports.free();
        var variables = new HashMap<>(environment);
        variables.put("INCUMBENT_ELECTION_GROUP", group);
        variables.put("QUARKUS_HTTP_HOST", "127.0.0.1");
        variables.put("QUARKUS_HTTP_PORT", Integer.toString(port));
        variables.put("QUARKUS_MANAGEMENT_HOST", "127.0.0.1");
        variables.put("QUARKUS_MANAGEMENT_PORT", Integer.toString(management));
        var log = processes.directory().resolve(group + "-" + port + ".log");
        var instance = new BenchInstance(processes.start(command, variables, log), port, management, group);
        instance.awaitReady(readyPath, log);
        return instance;
    }

    /** Starts an instance in a group that already has a leader, and waits until it has connected to the database. */
    static BenchInstance startStandby(ProcessGroup processes, Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        return start(processes, environment, command, "/health/db");
    }

    private void awaitReady(String path, Path log) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(1))
                .build();
        long deadline = System.nanoTime() + STARTUP_TIMEOUT.toNanos();
        try (var http = HttpClient.newHttpClient()) {
            while (System.nanoTime() - deadline < 0) {
                try {
                    if (http.send(request, BodyHandlers.discarding()).statusCode() == 200) {
                        return;
                    }
                } catch (IOException notListening) {
                    // The port is not open yet, so try again.
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
        throw new IllegalStateException(
                path + " did not respond with 200 within " + STARTUP_TIMEOUT + ":\n" + Files.readString(log));
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
