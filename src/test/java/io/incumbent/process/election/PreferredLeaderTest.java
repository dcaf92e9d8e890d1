package io.incumbent.process.election;

import static io.incumbent.process.OperatedGroup.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leadership goes where it is wanted, in both lease modes. {@code PrecedenceTest} covers the rules in virtual time. */
@Extended
@NeedsProcesses
@Timeout(600)
class PreferredLeaderTest {

    private static final Map<String, String> PREFERRED = Map.of("INCUMBENT_INSTANCE_PRIORITY", "10");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"redis", "postgresql"})
    void preferredStandbyWinsSwitchover(String leaseStore) throws Exception {
        try (var group = new OperatedGroup(directory, leaseStore, InstanceCluster.STABLE_TIMINGS)) {
            var leader = group.cluster.scaleAndAwaitLeader(3);
            var preferred = group.cluster.start(PREFERRED);
            group.cluster.awaitStandbys(3);

            group.stepDown(leader, 0).then().statusCode(200);

            assertThat(group.cluster.awaitLeader()).as(group.cluster::logs).isSameAs(preferred);
        }
    }

    /** The preferred standby is frozen, so the result does not depend on which process gets the CPU first. */
    @ParameterizedTest
    @ValueSource(strings = {"redis", "postgresql"})
    void standbyLetsPreferredStandbyBidFirst(String leaseStore) throws Exception {
        try (var group = new OperatedGroup(directory, leaseStore, InstanceCluster.FREQUENT_RENEWALS)) {
            var leader = group.cluster.start(Map.of("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s"));
            long term = group.cluster.leaderTerm(group.cluster.awaitLeader());
            var preferred = group.cluster.start(PREFERRED);
            group.awaitStandby(preferred);
            var other = group.cluster.start();
            awaitStandbys(group, leader);

            preferred.pause();
            leader.stop();

            group.awaitLeadership(other);
            assertThat(group.rows("SELECT later.gained_at - h.lost_at >= '200 ms' FROM leadership_history h"
                            + " JOIN leadership_history later ON later.term > h.term WHERE h.term = " + term))
                    .containsOnly("t");
        }
    }

    static List<Arguments> outages() {
        return Slice.of(
                List.of(
                        Arguments.of("redis", "redis"),
                        Arguments.of("redis", "postgresql"),
                        Arguments.of("postgresql", "postgresql")),
                3);
    }

    @ParameterizedTest
    @MethodSource("outages")
    void leaderIsUnchangedAfterStoreOutage(String leaseStore, String failingStore) throws Exception {
        try (var group = new OperatedGroup(directory, leaseStore, InstanceCluster.STALL_TOLERANT_TIMINGS)) {
            var cluster = group.cluster;
            var leader = cluster.scaleAndAwaitLeader(3);
            Runnable stop = failingStore.equals("redis") ? group.redis::stop : group.postgres::stop;
            Runnable start = failingStore.equals("redis") ? group.redis::startAgain : group.postgres::startAgain;

            awaitStandbys(group, leader);
            stop.run();
            await("the lease and the term have expired")
                    .atMost(TIMEOUT)
                    .during(InstanceCluster.TTL)
                    .until(() -> cluster.leaders().isEmpty());
            start.run();
            assertThat(cluster.awaitLeader()).as(cluster::logs).isSameAs(leader);
        }
    }

    @Test
    void failsBackExceptInMaintenanceMode() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.FREQUENT_RENEWALS, Map.of("INCUMBENT_ELECTION_FAILBACK_DELAY", "500ms"));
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
                InstanceCluster.FREQUENT_RENEWALS, Map.of("INCUMBENT_ELECTION_FAILBACK_DELAY", "0s"));
        var finished = directory.resolve("finished");
        try (var group = new OperatedGroup(directory, "redis", settings)) {
            var script = "echo job started; until test -e %s; do sleep 0.1; done".formatted(finished);
            var job = group.cluster.run(Map.of(), "run", "--once", "--window=30s", "--", "sh", "-c", script);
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
