package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.incumbent.Slice;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects faults into a Helm release and upgrades it while a client sends signals to its Service. The release connects
 * to the stores over TLS and runs a migration before each upgrade. The tests share the release and run in order,
 * because an installation takes a minute.
 */
@NeedsCluster
@Isolated("It drains and partitions nodes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReleaseTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String MIGRATION = "app.kubernetes.io/component=migrate";

    /**
     * Faults that remove the leader in similar ways. To save time, each test run injects only one of them, chosen by
     * {@link Slice}.
     */
    private static final List<LeaderFault> SAMPLED_FAULTS = List.of(
            LeaderFault.STEPPED_DOWN,
            LeaderFault.PROCESS_KILLED,
            LeaderFault.POD_DELETED,
            LeaderFault.POD_DELETED_BY_FORCE,
            LeaderFault.NODE_DRAINED,
            LeaderFault.POD_DELETED_AND_NOT_REPLACED);

    private static RoutedRelease routedRelease;

    @BeforeAll
    static void install() {
        routedRelease = RoutedRelease.install(
                "readiness",
                "-f",
                "helm/incumbent/ci/tls-values.yaml",
                "--set",
                "stores.secretKeys.redisHosts=" + TestStores.REDIS_TLS_KEY);
    }

    @AfterAll
    static void uninstall() {
        routedRelease.close();
    }

    @Test
    @Order(1)
    void failedMigrationAbortsUpgradeAndLogsReason() {
        var release = routedRelease.release();
        var before = release.pods().stream().map(Pod::name).toList();

        var output = release.tryRun(
                "upgrade",
                "--set",
                "migrate.databaseUsername=postgres,migrate.databasePassword=wrong-password,migrate.giveUpAfter=5s",
                "--timeout",
                "4m");

        assertThat(output.succeeded()).as(output.combinedOutput()).isFalse();
        assertThat(routedRelease.namespace().kubectl("logs", "--selector", MIGRATION, "--tail=-1"))
                .contains("incumbent.database.password")
                .doesNotContain("wrong-password");
        assertThat(release.pods()).extracting(Pod::name).isEqualTo(before);
        routedRelease.namespace().kubectl("delete", "jobs", "--selector", MIGRATION); // Its TTL is one hour.
    }

    /** Pairs each fault with the routing mode in which it is most likely to expose a bug. */
    static Stream<Disruption> disruptions() {
        return Stream.of(
                        Stream.of(LeaderFault.PROCESS_STOPPED),
                        Slice.of(SAMPLED_FAULTS, SAMPLED_FAULTS.size()).stream(),
                        Stream.of(
                                new RoutingChange("readiness", "label"),
                                LeaderFault.NODE_PARTITIONED,
                                new RoutingChange("label", "endpointslice"),
                                LeaderFault.API_UNREACHABLE,
                                new ReleaseChange(
                                        "helm rollback, endpointslice to label",
                                        (namespace, release) -> namespace.helm("rollback", release.name()))))
                .flatMap(stream -> stream);
    }

    @ParameterizedTest
    @MethodSource("disruptions")
    @Order(2)
    void failsOverWithoutSplitBrain(Disruption disruption) {
        if (disruption instanceof LeaderFault fault && fault.requiresNodeAccess()) {
            assumeTrue(routedRelease.namespace().cluster().hasNodeAccess(), "KUBE_TOOL is not set");
        }

        var run = FaultRun.of(disruption, routedRelease.namespace(), routedRelease.release(), routedRelease.caller());

        System.out.printf(
                "kube: %s: longest gap between accepted signals %.1f s, %d calls failed, at most %d routed to%n",
                disruption.description(),
                run.calls().longestGapMillis() / 1000.0,
                run.calls().failedCount(),
                run.maxReadyPods());
        assertThat(run.calls().findStaleTermViolation()).isEmpty();
        if (disruption instanceof LeaderFault fault && fault.requiresNodeAccess()) {
            assertThat(run.calls().countAcceptedWithoutTerm())
                    .as("signals that a standby stored without a handover")
                    .isZero();
        }
        assertThat(run.calls().findSplitBrain()).isEmpty();
        assertThat(run.calls().countNotAcceptedWithStatus200()).isZero();
    }

    /**
     * Migration Jobs and routing objects must be cleaned up while the release is still installed.
     * {@code helm uninstall} would leave them behind, because it deletes neither hooks nor objects that Helm did not
     * create.
     */
    @Test
    @Order(3)
    void cleansUpMigrationJobsAndPreviousRoutingObjects() {
        await("only the release is left")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(routedRelease
                                .namespace()
                                .objectsNamed(routedRelease.release().name()))
                        .isNotEmpty()
                        .noneMatch(object -> object.contains("-migrate")
                                || object.contains("-image-check")
                                || object.contains("-leader-")));
    }
}
