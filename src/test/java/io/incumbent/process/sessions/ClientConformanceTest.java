package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the same scenarios against the client of every language, with real instances. After each one, {@link WorkAudit}
 * checks that no work overlapped and that no term was used by two applications.
 */
@Timeout(600)
@NeedsServers
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class ClientConformanceTest {

    /** Nothing expires during a test, so every takeover results from a release. */
    private static final Map<String, String> NO_EXPIRY = Map.of("INCUMBENT_APPLICATION_STOP_TIMEOUT", "10m");

    private static RedisServer redis;
    private static ProcessGroup processes;
    private static int socketCount;

    private final PostgresServer postgres = PostgresServer.shared();
    private final String database = postgres.newDatabase();
    private final List<ApplicationProcess> applications = new ArrayList<>();
    private final Path first = newSocket();
    private final Path second = newSocket();

    @BeforeAll
    static void startRedis() throws IOException {
        redis = RedisServer.start();
        processes = ProcessGroup.named("incumbent-clients").open();
    }

    @AfterAll
    static void stopRedis() throws IOException {
        processes.close();
        redis.close();
    }

    @AfterEach
    void auditWork() {
        applications.forEach(application -> application.process().destroyForcibly());
        assertThat(WorkAudit.violations(WorkAudit.spans(applications))).isEmpty();
    }

    private static Path newSocket() {
        return processes.directory().resolve(++socketCount + ".sock");
    }

    private InstanceCluster stableCluster() throws IOException {
        return InstanceCluster.of(
                InstanceCluster.withOverrides(InstanceCluster.stableEnvironment(postgres, database, redis), NO_EXPIRY));
    }

    private InstanceCluster expiringCluster() throws IOException {
        return InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.storeEnvironment(postgres, database, redis), InstanceCluster.FAST_TIMINGS));
    }

    private static InstanceProcess startInstance(InstanceCluster cluster, Path socket) throws IOException {
        return cluster.start(Map.of("INCUMBENT_APPLICATION_SOCKET", socket.toString()));
    }

    private ApplicationProcess startApplication(ClientLanguage language, Path socket, int stopMillis)
            throws IOException {
        var application = ApplicationProcess.start(
                processes, language, socket, Map.of("STOP_MILLIS", Integer.toString(stopMillis)));
        applications.add(application);
        return application;
    }

    private void awaitCandidacies(String... expected) {
        await().atMost(InstanceCluster.START_TIMEOUT)
                .untilAsserted(() -> assertThat(
                                LeadershipStoreFixture.at(database).rows("SELECT candidacy FROM instance_metadata"))
                        .containsExactlyInAnyOrder(expected));
    }

    @ParameterizedTest
    @EnumSource
    void nextApplicationStartsOnlyAfterTheWorkHasEnded(ClientLanguage language) throws Exception {
        try (var cluster = stableCluster()) {
            // An application does not need its instance in order to start.
            var a = startApplication(language, first, 1000);
            a.awaitLog("running");
            a.awaitLog("(?i)no such file");
            // Each new cause is logged, such as a socket that a crashed instance has left behind.
            try (var stale = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                stale.bind(UnixDomainSocketAddress.of(first));
            }
            a.awaitLog("(?i)connection refused");
            startInstance(cluster, first);
            var secondInstance = startInstance(cluster, second);
            long term = a.awaitEvent("step", 0).term();
            awaitCandidacies("standing", "detached");
            assertThat(cluster.client().status(secondInstance.managementPort(), "/q/health/group/instance"))
                    .isEqualTo(503);
            var b = startApplication(language, second, 1000);
            awaitCandidacies("standing", "standing");

            // An application that shuts down stops its work before it detaches.
            a.process().destroy();
            var takeover = b.awaitEvent("step", term);
            assertThat(takeover.micros())
                    .isGreaterThan(a.awaitEvent("stopped", term).micros());
            assertThat(a.process().waitFor(2, TimeUnit.MINUTES)).isTrue();

            // An instance that shuts down waits for the work, and its application keeps running.
            var c = startApplication(language, first, 1000);
            awaitCandidacies("standing", "standing");
            secondInstance.stop();
            assertThat(c.awaitEvent("step", term).micros())
                    .isGreaterThan(b.awaitEvent("stopped", term).micros());
            assertThat(b.process().isAlive()).isTrue();

            // A crash ends the term at once. The application that has reconnected to a new instance takes over.
            assertThat(secondInstance.exit().get(2, TimeUnit.MINUTES)).isIn(0, 143);
            startInstance(cluster, second);
            c.process().destroyForcibly();
            b.awaitEvent("step", takeover.term() + 1);
            assertThat(LeadershipStoreFixture.at(database).rows("""
                            SELECT lost_reason FROM leadership_history WHERE lost_reason <> 'unverified' ORDER BY term
                            """))
                    .containsExactly("detached", "shutdown", "detached");
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneWorkerOfAnInstanceActsAndTheNextGetsANewTerm(ClientLanguage language) throws Exception {
        try (var cluster = stableCluster()) {
            startInstance(cluster, first);
            var active = startApplication(language, first, 0);
            long term = active.awaitEvent("step", 0).term();
            var waiting = startApplication(language, first, 0);
            waiting.awaitLog("running");

            active.process().destroyForcibly();

            assertThat(waiting.awaitEvent("step", 0).term()).isGreaterThan(term);
        }
    }

    /** A busy machine can cause additional failovers with these timings, so no step relies on a particular term. */
    @ParameterizedTest
    @EnumSource
    void workStopsOnTimeIfTheInstanceOrTheApplicationFreezes(ClientLanguage language) throws Exception {
        try (var cluster = expiringCluster()) {
            var firstInstance = startInstance(cluster, first);
            startInstance(cluster, second);
            var a = startApplication(language, first, 0);
            long term = a.awaitEvent("step", 0).term();

            firstInstance.pause();
            var b = startApplication(language, second, 0);
            a.awaitEvent("stopped", term);
            term = b.awaitEvent("step", term).term();

            b.signal("STOP");
            firstInstance.resume();
            var takeover = a.awaitEvent("step", term);
            b.signal("CONT");
            // This is true unless an additional failover ended the work before the freeze.
            if (b.awaitEvent("stopped", term).micros() > takeover.micros()) {
                b.awaitLog("deadline");
            }
        }
    }
}
