package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.SilentClient;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.postgresql.PGConnection;

/** Verifies that an operator learns which transaction blocks the election if Incumbent may not end it. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class BlockedElectionTest {

    @Test
    void statusOfIdleJobNamesBlockerOfNextRun() throws Exception {
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of());
                var blocker = PostgresServer.connect(cluster.setting("INCUMBENT_DATABASE_URL"))) {
            cluster.execute(Map.of(), 0, "run", "--once", "--window=30s", "--", "true");
            blocker.setAutoCommit(false);
            Sql.execute(blocker, LeadershipStoreFixture.lockFenceSql(cluster.group()));
            var call =
                    "pg_terminate_backend(" + blocker.unwrap(PGConnection.class).getBackendPID() + ")";

            await().atMost(InstanceCluster.START_TIMEOUT)
                    .pollInSameThread()
                    .untilAsserted(() ->
                            assertThat(cluster.execute(Map.of(), 2, "status")).contains(call));
        }
    }

    @Test
    void statusLogAndCheckNameApplicationWithOwnRole() throws Exception {
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start()) {
            var setup = AdministratorSetup.twoRoles(postgres);
            PostgresServer.execute(setup.url(), """
                    CREATE ROLE shop LOGIN;
                    GRANT CONNECT ON DATABASE incumbent TO shop;
                    GRANT USAGE ON SCHEMA incumbent TO shop;
                    GRANT EXECUTE ON FUNCTION incumbent.incumbent_fence TO shop
                    """);
            var environment = InstanceCluster.withOverrides(
                    InstanceCluster.stableEnvironment(postgres, setup.url(), redis),
                    Map.of("INCUMBENT_DATABASE_USERNAME", AdministratorSetup.APPLICATION));
            try (var cluster = InstanceCluster.of(environment);
                    var application = new SilentClient(postgres, "incumbent", "shop")) {
                var leader = cluster.scaleAndAwaitLeader(1);
                // The second column makes every server behave like one before PostgreSQL 17.
                application.execute("SELECT incumbent.incumbent_fence('" + cluster.group() + "', "
                        + cluster.leaderTerm(leader) + "), (SELECT set_config(name, '0', true) FROM pg_settings"
                        + " WHERE name = 'transaction_timeout')");
                leader.stop();
                leader.awaitExit();
                var standby = cluster.start();
                var call = "pg_terminate_backend(" + application.pid() + ")";

                assertThat(cluster.execute(Map.of(), 1, "check")).contains("postgresql.locks", call);
                standby.awaitLog(Pattern.quote(call));
                await().atMost(InstanceCluster.START_TIMEOUT)
                        .untilAsserted(() -> assertThat(cluster.client().getJson(standby.httpPort(), "/leadership"))
                                .asString()
                                .contains("database_locked", call)
                                .doesNotContain("shop"));
                var withoutHttp = cluster.run(Map.of(), "status");
                withoutHttp.awaitExit();
                assertThat(cluster.log(withoutHttp)).contains(call);
                var status =
                        cluster.client().getJson(standby.httpPort(), "/status").orElseThrow();
                assertThat(status.toString()).doesNotContain("Restore write access");

                var action = status.get("action").asText();
                PostgresServer.execute(setup.urlOf("shop"), action.substring(action.indexOf("SELECT")));
                cluster.awaitLeadership(standby);
            }
        }
    }
}
