package io.incumbent.process;

import static io.incumbent.process.OperatedGroup.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leadership goes where it is wanted, in both lease modes. Set {@code -Drounds=20} for 20 switchovers, 20 crashes and
 * 10 outages. The preferred instance wins by bidding first, so no other test may compete with it for CPU time.
 */
@Extended
@NeedsProcesses
@Isolated
@Timeout(1800)
class PreferredLeaderTest {

    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final Map<String, String> PREFERRED = Map.of("INCUMBENT_INSTANCE_PRIORITY", "10");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"redis", "postgresql"})
    void preferredStandbyWinsSwitchoversAndCrashes(String leaseStore) throws Exception {
        try (var group = new OperatedGroup(directory, leaseStore, InstanceCluster.FAST_TIMINGS)) {
            var cluster = group.cluster;
            var leader = cluster.scaleAndAwaitLeader(3);
            var preferred = cluster.start(PREFERRED);
            for (int round = 1; round <= ROUNDS; round++) {
                assertThat(switchOver(group, leader))
                        .as("switchover %d%n%s", round, cluster.logs())
                        .isSameAs(preferred);

                leader = switchOver(group, preferred);
                awaitStandbys(group, leader);
                cluster.kill(leader);
                assertThat(cluster.awaitLeader())
                        .as("crash %d%n%s", round, cluster.logs())
                        .isSameAs(preferred);

                cluster.scaleAndAwaitLeader(4);
                leader = switchOver(group, preferred);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"redis,redis", "redis,postgresql", "postgresql,postgresql"})
    void leaderIsUnchangedAfterStoreOutage(String leaseStore, String failingStore) throws Exception {
        try (var group = new OperatedGroup(directory, leaseStore, InstanceCluster.FAST_TIMINGS)) {
            var cluster = group.cluster;
            var leader = cluster.scaleAndAwaitLeader(3);
            Runnable stop = failingStore.equals("redis") ? group.redis::stop : group.postgres::stop;
            Runnable start = failingStore.equals("redis") ? group.redis::startAgain : group.postgres::startAgain;
            for (int round = 1; round <= (ROUNDS + 1) / 2; round++) {
                awaitStandbys(group, leader);
                stop.run();
                await("the lease and the term have expired")
                        .atMost(TIMEOUT)
                        .during(InstanceCluster.TTL)
                        .until(() -> cluster.leaders().isEmpty());
                start.run();
                assertThat(cluster.awaitLeader())
                        .as("outage %d%n%s", round, cluster.logs())
                        .isSameAs(leader);
            }
        }
    }

    @Test
    void failsBackExceptInMaintenanceMode() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS, Map.of("INCUMBENT_ELECTION_FAILBACK_DELAY", "500ms"));
        try (var group = new OperatedGroup(directory, "redis", settings)) {
            var leader = group.cluster.scaleAndAwaitLeader(1);
            group.post(leader, "/leadership/pause", Map.of()).then().statusCode(200);
            var preferred = group.cluster.start(PREFERRED);
            awaitStandbys(group, leader);
            assertThat(group.cluster.leaders()).containsExactly(leader);

            group.post(leader, "/leadership/resume", Map.of()).then().statusCode(200);
            group.awaitLeadership(preferred);
            assertThat(group.endReasons()).containsExactly("failback", "null");
        }
    }

    @Test
    void failbackDoesNotInterruptOneOffJob() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS, Map.of("INCUMBENT_ELECTION_FAILBACK_DELAY", "0s"));
        var finished = directory.resolve("finished");
        try (var group = new OperatedGroup(directory, "redis", settings)) {
            var script = "echo job started; until test -e %s; do sleep 0.1; done".formatted(finished);
            var job = group.cluster.run(Map.of(), "run", "--once", "--", "sh", "-c", script);
            job.awaitLog("job started");
            group.awaitStandby(group.cluster.start(PREFERRED));
            awaitRenewals(group);
            Files.createFile(finished);

            await("the job has ended")
                    .atMost(TIMEOUT)
                    .until(() -> group.endReasons().size() > 1);
            assertThat(group.endReasons()).startsWith("exited");
        }
    }

    private static InstanceProcess switchOver(OperatedGroup group, InstanceProcess leader) {
        group.cluster.others(leader).forEach(group::awaitStandby);
        group.stepDown(leader, 0).then().statusCode(200);
        return group.cluster.awaitLeader();
    }

    /** Waits for several renewals, during which each standby polls and so learns about the others. */
    private static void awaitStandbys(OperatedGroup group, InstanceProcess leader) {
        group.cluster.others(leader).forEach(group::awaitStandby);
        awaitRenewals(group);
    }

    private static void awaitRenewals(OperatedGroup group) {
        var renewals = new HashSet<List<String>>();
        await("several renewals").atMost(TIMEOUT).until(() -> {
            renewals.add(group.rows("SELECT renewed_at FROM leadership"));
            return renewals.size() > 3;
        });
    }
}
