package io.incumbent.process.chaos;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** One {@code incumbent run --once} process of {@link CronChaos}. */
final class CronInvocation {

    /** The job. Its parameters are in the environment, because every host must run the same command. */
    static final String JOB = """
            echo "$INCUMBENT_TERM" >>"$RECORD.starts"
            sleep "$DURATION" && : >"$RECORD.completed"
            """;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(3);
    private static final int KILLED = 137;

    private final int tick;
    private final String host;
    private final Path record;
    private final Instant spawnedAt = Instant.now();
    private final InstanceProcess process;
    private final CompletableFuture<Instant> mainSeenAt;
    private volatile boolean killed;

    CronInvocation(
            ProcessGroup processes,
            int tick,
            String host,
            Path record,
            Map<String, String> environment,
            List<String> arguments)
            throws IOException {
        this.tick = tick;
        this.host = host;
        this.record = record;
        var merged = InstanceCluster.withOverrides(
                environment, Map.of("INCUMBENT_ELECTION_HOSTNAME", host, "RECORD", record.toString()));
        this.process = InstanceProcess.start(
                processes,
                new InstanceProcess.Launch(InstanceCluster.PROGRAM, 0, 0, merged, file("log"), arguments, List.of()));
        this.mainSeenAt = CompletableFuture.supplyAsync(this::awaitMain, Thread::startVirtualThread);
    }

    /** Returns a time by which {@code main} had begun. No socket is opened before that. */
    private Instant awaitMain() {
        while (process.isAlive() && !hasSocket()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return Instant.now();
    }

    private boolean hasSocket() {
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/fd"))) {
            for (var descriptor : descriptors) {
                if (Files.readSymbolicLink(descriptor).toString().startsWith("socket:")) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException _) {
            return false; // A descriptor was closed, or the process has exited.
        }
    }

    int tick() {
        return tick;
    }

    InstanceProcess process() {
        return process;
    }

    boolean hasBegun() {
        return mainSeenAt.isDone() && process.isAlive();
    }

    boolean isRunningJob() {
        return process.isAlive() && Files.exists(file("starts")) && !Files.exists(file("completed"));
    }

    void kill() {
        killed = true;
        process.kill();
    }

    /** Waits until the process has exited. */
    CronAudit.Invocation awaitResult() {
        int exitCode = process.exit()
                .orTimeout(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(error -> {
                    throw new AssertionError(record + " did not exit:\n" + read("log"), error);
                })
                .join();
        return new CronAudit.Invocation(
                tick,
                host,
                new CronAudit.Bounds(spawnedAt, mainSeenAt.join()),
                exitCode,
                killed && exitCode == KILLED,
                read("log"),
                read("starts").lines().map(Long::valueOf).toList(),
                Files.exists(file("completed")));
    }

    private String read(String extension) {
        try {
            var file = file(extension);
            return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(String extension) {
        return Path.of(record + "." + extension);
    }
}
