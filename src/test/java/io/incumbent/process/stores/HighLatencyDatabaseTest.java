package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Tests lease renewal over a slow network. Opening a PostgreSQL connection takes several round trips, which together
 * exceed the renewal timeout.
 */
@NeedsProcesses
@Extended
class HighLatencyDatabaseTest {

    private static final Duration LATENCY = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String TERMINATE_OTHER_CONNECTIONS = """
            SELECT count(pg_terminate_backend(pid))
              FROM pg_stat_activity
             WHERE datname = current_database() AND pid <> pg_backend_pid()
            """;

    @Test
    void renewsTermAfterAllConnectionsAreClosed() throws Exception {
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var proxy = new TcpProxy(postgres.port())) {
            proxy.delayResponses(LATENCY);
            var database = postgres.newDatabase();
            var proxiedUrl = database.replace(":" + postgres.port() + "/", ":" + proxy.port() + "/");
            try (var cluster = InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, proxiedUrl, redis));
                    var connection = DriverManager.getConnection(database, postgres.user(), "");
                    var statement = connection.createStatement()) {
                var directConnection = Map.of("INCUMBENT_DATABASE_URL", database);
                // Migrate without the proxy, because the hundreds of migration statements are not under test.
                cluster.run(directConnection, "migrate").exit().join();
                var leader = cluster.start();
                cluster.awaitLeader();

                statement.execute("CREATE TABLE before AS SELECT expires_at FROM leadership");
                statement.execute(TERMINATE_OTHER_CONNECTIONS);

                Awaitility.await("a renewal").atMost(TIMEOUT).untilAsserted(() -> {
                    try (var rows = statement.executeQuery(
                            "SELECT l.expires_at > b.expires_at + interval '4 s' FROM leadership l, before b")) {
                        rows.next();
                        assertThat(rows.getBoolean(1))
                                .as(() -> cluster.log(leader))
                                .isTrue();
                    }
                });
            }
        }
    }
}
