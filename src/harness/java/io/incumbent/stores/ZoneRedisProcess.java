package io.incumbent.stores;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import redis.clients.jedis.Jedis;

/** A Redis server or Sentinel in a zone. A restart loses the data, but keeps the role that Sentinel has assigned. */
final class ZoneRedisProcess implements AutoCloseable {

    private final ProcessGroup processes;
    private final List<String> command;
    private final Path log;
    private final TcpProxy forward;
    private Process process;

    ZoneRedisProcess(ProcessGroup processes, Zone zone, Path executable, String settings, String... options)
            throws IOException {
        this.processes = processes;
        this.forward = zone.forward(Ports.free());
        var directory = Files.createTempDirectory(processes.directory(), "redis-");
        var configuration = Files.writeString(
                directory.resolve("redis.conf"),
                "port %s\ndir %s\nprotected-mode no\n%s".formatted(forward.port(), directory, settings));
        this.log = directory.resolve("log");
        this.command = new ArrayList<>(zone.namespace().wrap(executable.toString(), configuration.toString()));
        command.addAll(List.of(options));
        this.process = processes.start(command, Map.of(), log);
    }

    int port() {
        return forward.port();
    }

    <T> T withClient(Function<Jedis, T> work) {
        try (var client = new Jedis("127.0.0.1", port(), 30_000)) {
            return work.apply(client);
        }
    }

    void kill() throws IOException {
        process.destroyForcibly().onExit().join();
        Files.deleteIfExists(log.resolveSibling("dump.rdb")); // A full synchronization leaves this file behind.
    }

    void startAgain() throws IOException {
        process = processes.start(command, Map.of(), log);
    }

    @Override
    public void close() {
        forward.close();
    }
}
