package io.incumbent.process.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the examples that make fenced writes to their own tables, on a database that is prepared as described in
 * docs/concepts/fencing.md.
 */
@Tag("programs")
@NeedsProcesses
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class FencedExamplesTest {

    private static final Path EXAMPLES = Path.of("examples").toAbsolutePath();
    private static final Path NODE_MODULES = Path.of("target/node/node_modules").toAbsolutePath();

    enum Example {
        SERVICE("sold a lamp \\(term \\d+\\), \\d+ left", "sale failed: "),
        SCHEDULER("job completed \\(term \\d+\\)", "job failed: (ERROR: )?");

        private final String successPattern;
        private final String failurePrefix;

        Example(String successPattern, String failurePrefix) {
            this.successPattern = successPattern;
            this.failurePrefix = failurePrefix;
        }
    }

    private final PostgresServer postgres = PostgresServer.start();
    private final RedisServer redis = RedisServer.start();
    private final AdministratorSetup setup = AdministratorSetup.oneRole(postgres);
    private final InstanceCluster cluster;
    private ProcessGroup processes;

    FencedExamplesTest() throws IOException {
        PostgresServer.execute(setup.urlOf("administrator"), Files.readString(EXAMPLES.resolve("shop.sql")));
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS,
                Map.of(
                        "INCUMBENT_DATABASE_URL", setup.url(),
                        "INCUMBENT_REDIS_HOSTS", redis.url(),
                        "INCUMBENT_ELECTION_GROUP", "shop")));
        cluster.start();
    }

    @BeforeEach
    void openProcessGroup() throws IOException {
        processes = ProcessGroup.named("incumbent-examples").open();
    }

    @AfterEach
    void stopProcesses() throws IOException {
        processes.close();
    }

    @AfterAll
    void stopInstances() throws IOException {
        cluster.close();
        redis.close();
        postgres.close();
    }

    @ParameterizedTest
    @EnumSource
    void exampleWritesOnlyUnderCurrentTerm(Example example) throws IOException {
        LogTail.awaitMatch(run(example, cluster.awaitLeader().httpPort()), 100, "(?m)^" + example.successPattern);

        var fakeLeader = startFakeLeader(999);
        try {
            LogTail.awaitMatch(
                    run(example, fakeLeader.getAddress().getPort()),
                    100,
                    "(?m)^" + example.failurePrefix + "term 999 of group \"shop\"");
        } finally {
            fakeLeader.stop(0);
        }
    }

    private static HttpServer startFakeLeader(int term) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var response = "{\"group\":\"shop\",\"term\":%d}".formatted(term).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        server.start();
        return server;
    }

    /** Starts an example and returns the path of its output file. */
    private Path run(Example example, int port) throws IOException {
        var database = "postgresql://127.0.0.1:" + postgres.port() + "/incumbent?user=shop&password=secret";
        var command = switch (example) {
            case SERVICE -> {
                var node = Program.NODE.path();
                assumeTrue(Files.exists(NODE_MODULES.resolve("pg")), "No pg: `make test SUITE=programs` installs it.");
                yield List.of(node, EXAMPLES + "/service.js", "" + port, database);
            }
            case SCHEDULER ->
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        "target/quarkus-app/lib/main/*",
                        EXAMPLES + "/Scheduler.java",
                        "" + port,
                        "jdbc:" + database);
        };
        var output = processes.directory().resolve("output-" + port);
        processes.start(command, Map.of("NODE_PATH", NODE_MODULES.toString()), output);
        return output;
    }
}
