package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Counts the PostgreSQL connections of idle instances. */
@NeedsProcesses
@Extended
class IdleConnectionsTest {

    /**
     * Longer than the leader's sampling interval, so that a connection that is opened periodically is noticed. The test
     * observes a period because it must also catch periodic work that it knows nothing about. A stall cannot fail it,
     * since the period starts over whenever a count is too high.
     */
    private static final Duration STABLE_PERIOD = Duration.ofSeconds(6);

    /** Ignores logins that last only for one query, such as that of the consistency check. */
    private static final String LAST_STATEMENTS = """
            SELECT query FROM pg_stat_activity
             WHERE application_name = ? AND backend_start < clock_timestamp() - interval '500 milliseconds'
            """;

    @Test
    void idleInstancesKeepAtMostTwoConnections() throws IOException, SQLException {
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var admin = PostgresServer.connect(postgres.url())) {
            var url = postgres.newDatabase();
            try (var cluster = InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, url, redis));
                    var database = PostgresServer.connect(url)) {
                var redisLeader = cluster.run(settings(url, "redis", "redis"));
                var postgresLeader = cluster.run(settings(url, "postgresql", "postgresql"));
                cluster.run(settings(url, "run", "postgresql"), "run", "--", "sleep", "1000");
                await().atMost(InstanceCluster.START_TIMEOUT)
                        .ignoreExceptionsInstanceOf(SQLException.class) // The tables may not exist yet.
                        .until(() -> count(database, "SELECT count(*) FROM instances WHERE is_leader") == 3);
                // These queries open connections in the traffic pool, which must be closed again.
                cluster.awaitHistory(redisLeader, 1);
                cluster.awaitHistory(postgresLeader, 1);

                await().atMost(InstanceCluster.START_TIMEOUT)
                        .during(STABLE_PERIOD)
                        .untilAsserted(() -> {
                            for (var name : List.of("redis", "postgresql", "run")) {
                                assertThat(lastStatements(admin, name))
                                        .as("the last statement on each connection of %s", name)
                                        .hasSizeBetween(1, 2);
                            }
                        });

                assertThat(count(database, "SELECT connections_max FROM instances WHERE group_name = 'run'"))
                        .as("the connections reserved for incumbent run")
                        .isEqualTo(2);
                assertThat(count(database, "SELECT connections_max FROM instances WHERE group_name = 'redis'"))
                        .as("the connections reserved for a server")
                        .isGreaterThan(17);
            }
        }
    }

    private static List<String> lastStatements(Connection admin, String applicationName) throws SQLException {
        return Sql.query(admin, LAST_STATEMENTS, row -> row.getString(1), applicationName);
    }

    /** Returns the settings of an instance that is alone in its group and can be found by its application name. */
    private static Map<String, String> settings(String url, String name, String leaseStore) {
        return Map.of(
                "INCUMBENT_DATABASE_URL",
                url + "?ApplicationName=" + name,
                "INCUMBENT_ELECTION_GROUP",
                name,
                "INCUMBENT_ELECTION_LEASE_STORE",
                leaseStore,
                // On a busy machine, a shorter timeout would make concurrent calls open another connection.
                "INCUMBENT_ELECTION_CALL_TIMEOUT",
                "3s",
                "INCUMBENT_POOL_IDLE_REMOVAL_INTERVAL",
                "1s");
    }

    private static int count(Connection connection, String sql, Object... parameters) throws SQLException {
        return Sql.queryOne(connection, sql, row -> row.getInt(1), parameters);
    }
}
