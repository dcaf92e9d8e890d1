package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.DriverSocketFactory;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that an instance recovers from PostgreSQL connection attempts that hang or throw an {@link Error}. Once the
 * fault is cleared, the instance must become the leader.
 */
@NeedsProcesses
@JvmOnly("It injects a socket factory through the boot class path")
@Extended
class DatabaseLoginFailureTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /**
     * The largest verification pool size in any version. The test causes more failures than this, so a connection leak
     * would exhaust the pool.
     */
    private static final int MAX_POOL_SLOTS = 3;

    private static PostgresServer postgres;
    private static RedisServer redis;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startStores() {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
    }

    @AfterAll
    static void stop() {
        redis.close();
    }

    @Test
    void recoversFromFailedAndHungLogins() throws IOException {
        var failureMarker = Files.createFile(directory.resolve("errors"));
        var database = InstanceCluster.migratedDatabase(postgres);
        try (var proxy = new TcpProxy(postgres.port());
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.withOverrides(
                                InstanceCluster.FAST_TIMINGS,
                                InstanceCluster.storeEnvironment(postgres, database, redis)),
                        Map.of(
                                "JAVA_TOOL_OPTIONS",
                                "-Xbootclasspath/a:" + isolateSocketFactoryClass(),
                                "QUARKUS_DATASOURCE_VERIFY_JDBC_URL",
                                database.replace(":" + postgres.port(), ":" + proxy.port())
                                        + "?loginTimeout=0&socketFactory=" + FailingSocketFactory.class.getName()
                                        + "&socketFactoryArg=" + failureMarker)))) {
            var instance = cluster.start();
            // The boot class path disables the AOT cache, so the start alone can take most of a timeout.
            cluster.awaitRows("SELECT count(*) FROM instances WHERE group_name = '" + cluster.group() + "'", "1");
            Awaitility.await("more errors than pool slots")
                    .atMost(TIMEOUT)
                    .until(() -> Files.size(failureMarker) > MAX_POOL_SLOTS);
            proxy.setBlackhole(true);
            Files.delete(failureMarker);
            Awaitility.await("more hung logins than pool slots")
                    .atMost(TIMEOUT)
                    .until(() -> proxy.blackholedConnections() > MAX_POOL_SLOTS);

            proxy.setBlackhole(false);

            Awaitility.await("the instance becomes the leader")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.isLeader(instance))
                            .as(() -> cluster.log(instance))
                            .isTrue());
        }
    }

    /** Copies the socket factory and its superclass, so that no other classes end up on the boot class path. */
    private Path isolateSocketFactoryClass() throws IOException {
        var classes = directory.resolve("classes");
        for (var type : List.of(FailingSocketFactory.class, DriverSocketFactory.class)) {
            var name = type.getName().replace('.', '/') + ".class";
            var copy = classes.resolve(name);
            Files.createDirectories(Objects.requireNonNull(copy.getParent()));
            try (var bytes = Objects.requireNonNull(type.getClassLoader().getResourceAsStream(name))) {
                Files.copy(bytes, copy);
            }
        }
        return classes;
    }

    /**
     * A socket factory for the JDBC driver that fails as long as a marker file exists. Each failed attempt appends one
     * byte to that file.
     */
    public static final class FailingSocketFactory extends DriverSocketFactory {

        private final Path failureMarker;

        public FailingSocketFactory(String failureMarker) {
            this.failureMarker = Path.of(failureMarker);
        }

        @Override
        public Socket createSocket() throws IOException {
            if (Files.exists(failureMarker)) {
                Files.writeString(failureMarker, "x", StandardOpenOption.APPEND);
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new Socket();
        }
    }
}
