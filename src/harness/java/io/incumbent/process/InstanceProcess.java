package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.LogTail;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A running Incumbent process that is configured only through its environment. */
public final class InstanceProcess {

    /**
     * Describes how to start a process.
     *
     * @param program the application's {@code quarkus-run.jar} or native binary
     * @param httpPort the HTTP port
     * @param managementPort the port for health probes
     * @param environment the configuration, which takes precedence over the ports
     * @param log the file to which the output is appended
     * @param arguments the command-line arguments; empty for an instance
     * @param wrapper a command prefix that execs the program; empty to start the program directly
     */
    public record Launch(
            Path program,
            int httpPort,
            int managementPort,
            Map<String, String> environment,
            Path log,
            List<String> arguments,
            List<String> wrapper) {

        public Launch(Path program, int httpPort, int managementPort, Map<String, String> environment, Path log) {
            this(program, httpPort, managementPort, environment, log, List.of(), List.of());
        }
    }

    /** Uses a small heap and favors startup time, because several JVMs share one machine. */
    private static final List<String> JVM_COMMAND = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:-MaxFDLimit",
            // This locale has non-ASCII digits, which must never appear in SQL, responses or logs.
            "-Duser.language=fa",
            "-Duser.country=IR",
            "-XX:TieredStopAtLevel=1");

    private final Launch launch;
    private final Process process;
    private final CompletableFuture<Process> exited;
    private volatile boolean paused;

    private InstanceProcess(Launch launch, Process process) {
        this.launch = launch;
        this.process = process;
        // Each call of onExit waits for the PID, which may later belong to another process.
        this.exited = process.onExit();
    }

    public static InstanceProcess start(ProcessGroup processes, Launch launch) throws IOException {
        var environment = new HashMap<>(launch.environment());
        environment.putIfAbsent("QUARKUS_HTTP_HOST", "127.0.0.1");
        environment.putIfAbsent("QUARKUS_HTTP_PORT", Integer.toString(launch.httpPort()));
        environment.putIfAbsent("QUARKUS_MANAGEMENT_HOST", "127.0.0.1");
        environment.putIfAbsent("QUARKUS_MANAGEMENT_PORT", Integer.toString(launch.managementPort()));
        // Suppress blocked-thread warnings, because a busy test machine can starve a thread for two seconds.
        environment.putIfAbsent("QUARKUS_VERTX_MAX_EVENT_LOOP_EXECUTE_TIME", "60s");
        var command = new ArrayList<>(launch.wrapper());
        command.addAll(programCommand(processes, launch.program()));
        command.addAll(launch.arguments());
        return new InstanceProcess(launch, processes.start(command, environment, launch.log()));
    }

    private static List<String> programCommand(ProcessGroup processes, Path program) {
        if (!program.toString().endsWith(".jar")) {
            return List.of(program.toString());
        }
        var command = new ArrayList<>(JVM_COMMAND);
        command.addAll(AotCache.option(processes, program, JVM_COMMAND));
        command.addAll(List.of("-jar", program.toString()));
        return List.copyOf(command);
    }

    public long pid() {
        return process.pid();
    }

    public int httpPort() {
        return launch.httpPort();
    }

    public int managementPort() {
        return launch.managementPort();
    }

    /** Returns the last lines of the log. */
    public String logTail(int lines) {
        return LogTail.of(launch.log(), lines);
    }

    /** Waits until the log contains a match for the regular expression. Prefer the HTTP API if it has the same fact. */
    public void awaitLog(String regex) {
        LogTail.awaitMatch(launch.log(), Integer.MAX_VALUE, regex);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns a future that completes with the exit code, which is 128 + n if signal n killed the process. */
    public CompletableFuture<Integer> exit() {
        return exited.thenApply(Process::exitValue);
    }

    /** Waits until the process has exited, and returns its exit code. */
    public int awaitExit() {
        return assertThat(exit())
                .as(() -> logTail(20))
                .succeedsWithin(InstanceCluster.START_TIMEOUT)
                .actual();
    }

    /** Sends SIGKILL, which terminates the process without a graceful step-down. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM to start a graceful shutdown. A paused process shuts down only after it is resumed. */
    public void stop() {
        process.destroy();
    }

    /** Sends SIGSTOP, which freezes the process and leaves its connections open. */
    public void pause() throws IOException {
        paused = true;
        signal(process, "STOP");
    }

    /** Sends SIGCONT. */
    public void resume() throws IOException {
        signal(process, "CONT");
        paused = false;
    }

    boolean isPaused() {
        return paused;
    }

    /** Sends an OS signal, such as {@code STOP}, unless the process has exited and its ID may have been reused. */
    public static void signal(Process process, String name) throws IOException {
        if (!process.isAlive()) {
            return;
        }
        try {
            new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + process.pid())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
