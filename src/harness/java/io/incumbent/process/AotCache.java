package io.incumbent.process;

import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Creates an ahead-of-time cache (<a href="https://openjdk.org/jeps/514">JEP 514</a>) once per build, as the JVM image
 * does. The tests, the demo and the benchmarks start hundreds of instances, and the cache halves the CPU time of each
 * start.
 */
final class AotCache {

    private static final long TIMEOUT_SECONDS = 120;
    private static final Map<Path, Optional<Path>> CACHES = new ConcurrentHashMap<>();

    /** The training run does not need the stores, so it points at closed ports and cannot affect a running server. */
    private static final Map<String, String> TRAINING_ENVIRONMENT = Map.of(
            "INCUMBENT_DATABASE_URL", "jdbc:postgresql://127.0.0.1:1/none",
            "INCUMBENT_ELECTION_GROUP", "training",
            "INCUMBENT_REDIS_HOSTS", "redis://127.0.0.1:1",
            "QUARKUS_HTTP_HOST", "127.0.0.1",
            "QUARKUS_HTTP_PORT", "0",
            "QUARKUS_MANAGEMENT_HOST", "127.0.0.1",
            "QUARKUS_MANAGEMENT_PORT", "0");

    private AotCache() {}

    /**
     * Returns the JVM option that enables the cache. Returns an empty list if the cache could not be created, which
     * only makes startup slower.
     *
     * @param processes the group that owns the training process
     * @param jar the application's {@code quarkus-run.jar}
     * @param javaCommand the JVM command, with the options that instances are started with
     */
    static List<String> option(ProcessGroup processes, Path jar, List<String> javaCommand) {
        return CACHES.computeIfAbsent(jar.toAbsolutePath(), file -> findOrCreate(file, processes, javaCommand))
                .map(cache -> List.of("-XX:AOTCache=" + cache))
                .orElse(List.of());
    }

    private static Optional<Path> findOrCreate(Path jar, ProcessGroup processes, List<String> javaCommand) {
        var directory = Objects.requireNonNull(jar.getParent());
        var cache = directory.resolveSibling("instance.aot");
        var lock = directory.resolveSibling("instance.aot.lock");
        try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = channel.lock()) {
            var newest = latestModification(directory);
            if (!Files.exists(cache) || Files.getLastModifiedTime(cache).compareTo(newest) <= 0) {
                createCache(jar, processes, javaCommand, cache);
            }
            return Optional.of(cache).filter(Files::exists);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static FileTime latestModification(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            var newest = FileTime.fromMillis(0);
            for (var file : files.toList()) {
                var time = Files.getLastModifiedTime(file);
                newest = time.compareTo(newest) > 0 ? time : newest;
            }
            return newest;
        }
    }

    private static void createCache(Path jar, ProcessGroup processes, List<String> javaCommand, Path cache)
            throws IOException {
        Files.deleteIfExists(cache);
        var newCache = cache.resolveSibling("instance.aot.new");
        var log = cache.resolveSibling("instance.aot.log");
        Files.deleteIfExists(log);
        var command = new ArrayList<>(javaCommand);
        command.addAll(List.of("-XX:AOTCacheOutput=" + newCache, "-jar", jar.toString()));
        var process = processes.start(command, TRAINING_ENVIRONMENT, log);
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (process.isAlive()
                    && System.nanoTime() < deadline
                    && !Files.readString(log).contains("Listening on")) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
            process.destroy();
            if (process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && Files.exists(newCache)) {
                Files.move(newCache, cache, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
