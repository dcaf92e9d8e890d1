package io.incumbent.process.election;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatorCli;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a group whose lease is in PostgreSQL. No Redis server is started. */
@Timeout(600)
@NeedsProcesses
@Extended
@EnabledOnOs(value = OS.LINUX, disabledReason = "It uses incumbent run")
class PostgresOnlyTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A standby with these timings bids only every five minutes, so it takes over in time only if it is notified. */
    private static final Map<String, String> SLOW_TIMINGS = Map.of(
            "INCUMBENT_FENCE_LIMIT",
            "8s",
            "INCUMBENT_QUERY_TIMEOUT",
            "8s",
            "INCUMBENT_ELECTION_TTL",
            "15m",
            "INCUMBENT_ELECTION_RENEW_INTERVAL",
            "5m",
            "INCUMBENT_ELECTION_CALL_TIMEOUT",
            "10s");

    @Test
    void failsOverHandsOverAndDeliversWithoutRedis(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator\n");
        var postgres = PostgresServer.shared();
        var database = InstanceCluster.migratedDatabase(postgres);
        try (var target = HttpReceiver.start();
                var unusedRedis = ServerSocketChannel.open();
                var cluster = InstanceCluster.of(Map.of(
                        "INCUMBENT_DATABASE_URL",
                        database + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS,
                        "INCUMBENT_DATABASE_USERNAME",
                        postgres.user(),
                        "INCUMBENT_ELECTION_LEASE_STORE",
                        "postgresql"))) {
            unusedRedis.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            unusedRedis.configureBlocking(false);
            var server = Map.of(
                    "INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString(),
                    "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                    "INCUMBENT_DISPATCH_URL", target.url().toString());
            var job = cluster.run(InstanceCluster.FAST_TIMINGS, "run", "--", "sh", "-c", "echo began; exec sleep 1000");
            job.awaitLog("began");

            // A crash failover. The standby bids when the lease expires, regardless of its own renew interval.
            var first = cluster.start(InstanceCluster.withOverrides(server, SLOW_TIMINGS));
            await("a standby").atMost(TIMEOUT).until(() -> cluster.view(first).isPresent());
            job.kill();
            var leader = cluster.awaitLeader();

            var standby = cluster.start(InstanceCluster.withOverrides(
                    InstanceCluster.withOverrides(server, SLOW_TIMINGS),
                    Map.of(
                            "INCUMBENT_REDIS_HOSTS",
                            "redis://127.0.0.1:" + unusedRedis.socket().getLocalPort())));
            await("the standby sees the leader")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> knowsLeader(standby));

            var cli = new OperatorCli(cluster, standby, tokens);
            assertThat(cli.run(0, "step-down", "--for", "0")).contains(cluster.id(standby));
            // The command returns once the new term is claimed. The former leader reports its eligibility separately.
            var eligible = "SELECT 1 FROM instances WHERE may_take_over AND instance = '" + cluster.id(leader) + "'";
            cluster.awaitRows(eligible, "1");
            assertThat(cli.run(0, "transfer", cluster.id(leader))).contains(cluster.group(), cluster.id(leader));
            assertThat(LeadershipStoreFixture.rows(
                            database, "SELECT lost_reason FROM leadership_history ORDER BY term"))
                    .containsSubsequence("expired", "stepped_down", "stepped_down");

            await("the new leader has verified its term").atMost(TIMEOUT).until(() -> cluster.isLeader(leader));
            Webhooks.send(leader, "order-1", "{\"order\": 1}");
            await("the delivery").atMost(TIMEOUT).until(() -> !target.requests().isEmpty());

            var stores = given(at(leader.httpPort())).get("/leadership").jsonPath();
            assertThat(stores.getMap("stores")).containsEntry("redis", null);
            assertThat(stores.getBoolean("stores.postgresql.reachable")).isTrue();
            assertThat(given(at(leader.managementPort())).get("/q/metrics").asString())
                    .contains("operation=\"lease\"")
                    .doesNotContain("store=\"redis\"");
            var check = cluster.run(Map.of(), "check");
            check.exit().get();
            assertThat(cluster.log(check)).contains("postgresql.lease");
            assertThat(cluster.log(job) + cluster.log(first) + cluster.log(check))
                    .doesNotContainPattern("(?i)redis(?!-client)");
            assertThat(cluster.log(standby)).containsOnlyOnce("keys=incumbent.redis.hosts");
            assertThat(unusedRedis.accept()).as("a connection to Redis").isNull();
        }
    }

    private static boolean knowsLeader(InstanceProcess instance) {
        return given(at(instance.httpPort())).get("/leadership").path("leader") != null;
    }
}
