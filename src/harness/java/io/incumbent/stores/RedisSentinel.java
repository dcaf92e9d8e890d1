package io.incumbent.stores;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.awaitility.Awaitility;
import redis.clients.jedis.Jedis;

/** A single real Sentinel that monitors one primary and promotes its replica soon after the primary fails. */
public final class RedisSentinel {

    public static final String PRIMARY = "primary";

    private final int port;

    private RedisSentinel(int port) {
        this.port = port;
    }

    /** Starts a Sentinel. Each setting is an additional line of its configuration file. */
    public static RedisSentinel startMonitoring(ProcessGroup processes, RedisServer primary, String... settings)
            throws IOException {
        int port = Ports.free();
        var directory = Files.createDirectory(processes.directory().resolve("sentinel-" + port));
        // Sentinel stores its state in its configuration file.
        var configuration = Files.writeString(
                directory.resolve("sentinel.conf"),
                """
                port %d
                bind 127.0.0.1
                dir %s
                sentinel monitor %s 127.0.0.1 %d 1
                sentinel down-after-milliseconds %3$s 500
                sentinel failover-timeout %3$s 2000
                """.formatted(port, directory, PRIMARY, primary.port()) + String.join("\n", settings));
        processes.start(
                List.of(primary.executable().toString(), configuration.toString(), "--sentinel"),
                Map.of(),
                directory.resolve("log"));
        var sentinel = new RedisSentinel(port);
        Awaitility.await("sentinel").ignoreExceptions().until(() -> sentinel.primaryPort() == primary.port());
        return sentinel;
    }

    /** Returns the port of the primary according to Sentinel. */
    public int primaryPort() {
        return Integer.parseInt(
                withClient(jedis -> jedis.sentinelGetMasterAddrByName(PRIMARY)).getLast());
    }

    /** Returns the number of replicas that Sentinel has discovered. */
    public int replicaCount() {
        return withClient(jedis -> jedis.sentinelReplicas(PRIMARY)).size();
    }

    /** Runs {@code work} on a new connection. */
    public <T> T withClient(Function<Jedis, T> work) {
        try (var jedis = new Jedis("127.0.0.1", port, 60_000)) {
            return work.apply(jedis);
        }
    }

    public int port() {
        return port;
    }

    public String url() {
        return "redis://127.0.0.1:" + port;
    }
}
