package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.redis.RedisKeys;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a local six-node Redis Cluster in which the slot that holds the lease is migrated while signals arrive. */
@Tag("programs")
@NeedsProcesses
class ReshardedClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String HOST = "127.0.0.1";

    /** The keys of this group hash to a low slot of the first node, so resharding reaches them quickly. */
    private static final String GROUP = "g13373";

    private static final int SLOT = 20;
    private static final RedisKeys KEYS = RedisKeys.of(GROUP);

    private final List<Integer> ports =
            Stream.generate(Ports::freeForRedisCluster).limit(6).toList();

    @Test
    void electionSurvivesSlotMigration() throws Exception {
        var postgres = PostgresServer.shared();
        var settings = new HashMap<>(InstanceCluster.FREQUENT_RENEWALS);

        settings.putAll(Map.of(
                "INCUMBENT_DATABASE_URL",
                postgres.newDatabase(),
                "INCUMBENT_DATABASE_USERNAME",
                postgres.user(),
                "INCUMBENT_REDIS_HOSTS",
                "redis://" + address(2),
                "QUARKUS_REDIS_CLIENT_TYPE",
                "cluster",
                "INCUMBENT_ELECTION_GROUP",
                GROUP,
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "none"));
        try (var nodes = ProcessGroup.named("incumbent-nodes").open();
                var cluster = InstanceCluster.of(settings)) {
            startRedisNodes(nodes);
            var leader = cluster.scaleAndAwaitLeader(1);
            var sourceNodeId = redisCli(0, "cluster myid");
            var targetNodeId = redisCli(1, "cluster myid");

            assertThat(redisCli(1, "cluster setslot " + SLOT + " importing " + sourceNodeId))
                    .isEqualTo("OK");
            assertThat(redisCli(0, "cluster setslot " + SLOT + " migrating " + targetNodeId))
                    .isEqualTo("OK");
            assertRemainsLeader(cluster, leader);

            // Simulate a migration that is interrupted between two keys.
            assertThat(redisCli(0, "migrate %s %d %s 0 5000".formatted(HOST, ports.get(1), KEYS.lease())))
                    .isEqualTo("OK");
            assertRemainsLeader(cluster, leader);
            var victim = cluster.start(InstanceCluster.FAST_TIMINGS);
            cluster.awaitStandbys(1);
            leader.stop();
            leader.awaitExit();
            cluster.awaitLeadership(victim);
            cluster.kill(victim);
            leader = cluster.scaleAndAwaitLeader(2);
            long term = assertRemainsLeader(cluster, leader);
            assertThat(redisCli(0, "hget " + KEYS.term() + " term"))
                    .as("the copy of the term in Redis")
                    .isEqualTo(Long.toString(term));

            // With both keys on the target, its errors arrive through an ASK redirect.
            assertThat(redisCli(0, "migrate %s %d %s 0 5000".formatted(HOST, ports.get(1), KEYS.term())))
                    .isEqualTo("OK");
            assertThat(assertRemainsLeader(cluster, leader)).isEqualTo(term);

            // The repair is not atomic, and it can leave the slot open while the leader writes to it. redis-cli refuses
            // to reshard until the slot is closed and all nodes have learned about the migration.
            await().atMost(TIMEOUT).untilAsserted(() -> {
                var repair = redisCli(0, "--cluster fix " + address(0) + " --cluster-yes");
                assertThat(redisCli(0, "--cluster check " + address(0)))
                        .as(() -> repair)
                        .doesNotContain("[ERR]", "[WARNING]");
            });
            assertThat(assertRemainsLeader(cluster, leader)).isEqualTo(term);
            var reshard = "--cluster reshard %s --cluster-from %s --cluster-to %s --cluster-slots %d --cluster-yes"
                    .formatted(
                            address(0),
                            redisCli(0, "exists " + KEYS.lease()).equals("1") ? sourceNodeId : targetNodeId,
                            redisCli(2, "cluster myid"),
                            SLOT + 1);
            var resharding = CompletableFuture.supplyAsync(() -> redisCli(0, reshard), Thread::startVirtualThread);
            while (!resharding.isDone()) {
                assertThat(assertRemainsLeader(cluster, leader)).isEqualTo(term);
            }
            assertThat(assertRemainsLeader(cluster, leader)).isEqualTo(term);
            assertThat(redisCli(2, "exists " + KEYS.lease()))
                    .as(() -> resharding.join().replaceAll("(?m)^ *Moving slot.*\\n", ""))
                    .isEqualTo("1");
        }
    }

    /** Asserts that the leader renews its lease and accepts a signal without a change of term, and returns the term. */
    private static long assertRemainsLeader(InstanceCluster cluster, InstanceProcess leader) {
        long term = cluster.leaderTerm(leader);
        cluster.awaitRenewals(leader, 2);
        Webhooks.send(leader, UUID.randomUUID().toString(), "{}");
        assertThat(cluster.leaderTerm(leader)).isEqualTo(term);
        return term;
    }

    private void startRedisNodes(ProcessGroup nodes) throws IOException {
        for (int port : ports) {
            var command = "%s --bind %s --port %d --cluster-enabled yes --dir %s"
                    .formatted(
                            Program.REDIS_SERVER.path(),
                            HOST,
                            port,
                            Files.createDirectory(nodes.directory().resolve("node" + port)));
            nodes.start(List.of(command.split(" ")), Map.of(), nodes.directory().resolve(port + ".log"));
        }
        await().atMost(TIMEOUT)
                .until(() -> IntStream.range(0, 6)
                        .allMatch(node -> redisCli(node, "ping").equals("PONG")));
        redisCli(
                0,
                "--cluster create "
                        + IntStream.range(0, 6).mapToObj(this::address).collect(Collectors.joining(" "))
                        + " --cluster-replicas 1 --cluster-yes");
        await().atMost(TIMEOUT)
                .until(() -> IntStream.range(0, 6)
                        .allMatch(node -> redisCli(node, "cluster info").contains("cluster_state:ok")));
    }

    private String address(int node) {
        return HOST + ":" + ports.get(node);
    }

    private String redisCli(int node, String arguments) {
        var command = Program.REDIS_CLI.path() + " -p " + ports.get(node) + " " + arguments;
        try (var output = new ProcessBuilder(command.split(" "))
                .redirectErrorStream(true)
                .start()
                .inputReader()) {
            return output.readAllAsString().strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
