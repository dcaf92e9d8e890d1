package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.loop.Registrar;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.store.TimeLimitedCalls;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that an instance does not bid until it has registered a unique ID. */
@Timeout(120)
@NeedsServers
@Extended
class RegistrationTest {

    private static final long SEED = 42;

    private static ElectionTestBed testBed;

    @BeforeAll
    static void start() {
        testBed = ElectionTestBed.withOwnPostgres(
                TestConfig.merged(TestConfig.STABLE_AND_FREQUENT, Map.of("incumbent.instance.name", "web")));
    }

    @AfterAll
    static void close() {
        testBed.close();
    }

    @BeforeEach
    void resetTestBed() {
        testBed.reset();
    }

    private static List<String> rows(String query) {
        return LeadershipStoreFixture.rows(testBed.url(), query);
    }

    @Test
    void instancesWithSameRandomSeedGetDistinctIds() {
        try (var log = new LogCapture(Registrar.class)) {
            var instances = Stream.generate(() -> testBed.startWithRandom(new Random(SEED)))
                    .limit(3)
                    .toList();
            await("all instances are registered")
                    .until(() -> instances.stream().allMatch(TestCoordinator::isRegistered));

            assertThat(instances)
                    .extracting(TestCoordinator::name)
                    .doesNotHaveDuplicates()
                    .allMatch(id -> id.startsWith("web-"));
            assertThat(rows("SELECT instance FROM instance_metadata"))
                    .containsExactlyInAnyOrderElementsOf(
                            instances.stream().map(TestCoordinator::name).toList());
            assertThat(log.lines()).hasSizeGreaterThanOrEqualTo(2).allMatch(line -> line.startsWith("WARN"));
            var leader = testBed.awaitLeader();
            assertThat(testBed.storedLeader().instance()).isEqualTo(leader.name());
            assertThat(testBed.leaseHolder()).startsWith(leader.name() + "/");
            assertThat(leader.state().instance()).isEqualTo(leader.name());
        }
    }

    /** Renewals never insert the instance row, so the heartbeat must recreate the row if it was deleted. */
    @Test
    void leaderRecreatesDeletedInstanceRow() {
        var leader = testBed.start(
                        1,
                        TestConfig.STABLE,
                        Map.of(
                                "incumbent.instance.heartbeat-interval",
                                "200ms",
                                "incumbent.instance.stale-after",
                                "2s"))
                .getFirst();
        testBed.awaitLeader();

        testBed.execute("DELETE FROM instance_metadata");

        await("the instance row is recreated")
                .untilAsserted(() -> assertThat(rows("SELECT instance FROM instance_metadata"))
                        .containsExactly(leader.name()));
        assertThat(leader.term()).isPresent();
    }

    @Test
    void stopsWithoutBiddingWhileDatabaseHangs() throws InterruptedException {
        testBed.postgres().pause();
        try (var log = new LogCapture(TimeLimitedCalls.class)) {
            var instance = testBed.start(1).getFirst();
            log.awaitLine("WARN");
            instance.stop();

            // The database is still paused.
            assertThat(instance.state().role()).isEqualTo(PublicRole.STOPPED);
            assertThat(instance.isRegistered()).isFalse();
            assertThat(testBed.leaseHolder()).isEmpty();
        } finally {
            testBed.postgres().resume();
        }
    }

    @Test
    void registersAutomaticallyWhenDatabaseRecovers() throws InterruptedException {
        testBed.postgres().pause();
        try (var log = new LogCapture(TimeLimitedCalls.class)) {
            var instance = testBed.start(1).getFirst();
            log.awaitLine("WARN");
            assertThat(log.lines()).allMatch(line -> line.startsWith("WARN postgres"));
            assertThat(instance.isRegistered()).isFalse();
        } finally {
            testBed.postgres().resume();
        }
        testBed.awaitLeader();
    }

    @Test
    void leaderAndStandbyReportDrainingOnShutdown() {
        var instances = testBed.start(3, TestConfig.STABLE);
        var leader = testBed.awaitLeader();
        await().until(() -> instances.stream().allMatch(TestCoordinator::isRegistered));
        var standbys = instances.stream().filter(member -> member != leader).toList();
        standbys.getFirst().stop();
        assertThat(drainingInstances()).containsExactly(standbys.getFirst().name());
        assertThat(rows("SELECT instance FROM instances WHERE may_take_over"))
                .containsExactly(standbys.getLast().name());

        leader.stop();
        assertThat(drainingInstances())
                .containsExactlyInAnyOrder(standbys.getFirst().name(), leader.name());
    }

    private static List<String> drainingInstances() {
        return rows("SELECT instance FROM instance_metadata WHERE candidacy = 'draining'");
    }
}
