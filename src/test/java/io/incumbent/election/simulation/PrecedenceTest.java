package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.Extended;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests in virtual time that leadership stays where it is wanted. The first instance starts as the leader. */
@Tag("simulation")
@Extended
class PrecedenceTest {

    private static final int SEEDS = 10;
    private static final Duration FAILOVER = Setup.TIMING.worstCaseFailover();
    private static final Duration FAILBACK_DELAY = Duration.ofSeconds(20);

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "POSTGRESQL"})
    void highestPriorityWinsAfterCrash(Mode mode) {
        simulate(Setup.of(mode, 0, -1, 2, 1), group -> {
            group.instances().getFirst().crash();
            group.runFor(FAILOVER);
            assertThat(leaderOf(group)).isEqualTo(2);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "POSTGRESQL"})
    void highestPriorityWinsHandover(Mode mode) {
        simulate(Setup.of(mode, 0, 0, 2, 1), group -> {
            // The preferred standby confirms last.
            var preferred = group.instances().get(2);
            preferred.pause();
            stepDown(group);
            group.runFor(Duration.ofSeconds(1));
            preferred.resume(true);
            group.runFor(Duration.ofSeconds(3));
            assertThat(leaderOf(group)).isEqualTo(2);
        });
    }

    @Test
    void onlyPreferredStandbyLogsInEarlyWhenSessionEnds() {
        simulate(Setup.of(Mode.REDIS, 0, 0, 5), group -> {
            group.runFor(FAILOVER);
            group.instances()
                    .getFirst()
                    .handle(new Event.StepDownRequested(EndReason.DETACHED, Optional.empty(), Optional.empty()));
            group.runFor(Duration.ofMillis(100));
            assertThat(leaderOf(group)).isEqualTo(2);
            assertThat(group.instances())
                    .map(it -> it.login().preparedAt() >= 0)
                    .containsExactly(false, false, true);
        });
    }

    @Test
    void failoverLimitHoldsIfAllPreferredInstancesAreDown() {
        simulate(Setup.of(Mode.REDIS, 0, 0, 1, 2, 3, 4), group -> {
            group.instances().getFirst().crash();
            group.runFor(Duration.ofSeconds(5));
            group.instances().subList(2, 6).forEach(SimulatedInstance::crash);
            group.runFor(FAILOVER.minusSeconds(5));
            assertThat(leaderOf(group)).isEqualTo(1);
        });
    }

    @Test
    void handoverProceedsIfPreferredStandbyIsDown() {
        simulate(Setup.of(Mode.REDIS, 0, 0, 5), group -> {
            group.instances().getLast().crash();
            stepDown(group);
            group.runFor(Duration.ofSeconds(6));
            assertThat(leaderOf(group)).isEqualTo(1);
        });
    }

    @Test
    void doesNotWaitForIneligibleInstance() {
        Consumer<Simulation> scenario = group -> {
            group.instances().getLast().setApplicationHealthy(false);
            group.runFor(FAILOVER);
            group.instances().getFirst().handle(new Event.StopRequested());
            group.runFor(Duration.ofMillis(100));
            assertThat(leaderOf(group)).isEqualTo(1);
        };
        simulate(Setup.of(Mode.REDIS, 0, 0, 5), scenario);
        assertDetected(PlantedBug.INELIGIBLE_INSTANCE_PREFERRED, Setup.of(Mode.REDIS, 0, 0, 5), scenario);
    }

    /** The preferred standby keeps acquiring and releasing the lease, which must not restart the other one's wait. */
    @Test
    void preferredStandbyThatCannotLogInDoesNotDelayFailover() {
        simulate(Setup.of(Mode.REDIS, 0, 0, 5), PrecedenceTest::crashWhilePreferredStandbyCannotLogIn);
    }

    static final CoreMutant RESTARTS_WAIT = new CoreMutant(
            "restarts the wait",
            "loop/BidPrecedence",
            "isSuccessor |= reservedForSelf;",
            "freeSince = Optional.empty();",
            InvariantViolation.Invariant.P6_LEADER_AVAILABLE);

    @Test
    void detectsWaitThatRestartsAfterEachFailedBid(@TempDir Path directory) throws Exception {
        new MutatedCore(List.of(RESTARTS_WAIT), directory).assertDetected(RESTARTS_WAIT, PrecedenceTest.class);
    }

    /** Called reflectively, inside the class loader that contains the mutant. */
    static boolean detects() {
        assertDetected(
                PlantedBug.NONE, Setup.of(Mode.REDIS, 0, 0, 5), PrecedenceTest::crashWhilePreferredStandbyCannotLogIn);
        return true;
    }

    private static void crashWhilePreferredStandbyCannotLogIn(Simulation group) {
        group.instances().getLast().login().setRejected(true);
        group.instances().getFirst().crash();
        group.runFor(FAILOVER);
        assertThat(leaderOf(group)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"REDIS, REDIS", "REDIS, POSTGRESQL", "POSTGRESQL, POSTGRESQL"})
    void previousLeaderResumesAfterOutageDespiteHigherPriority(Mode mode, Store store) {
        simulate(Setup.of(mode, 0, 0, 5), group -> {
            var record = group.checker().currentLeaderRecord();
            var outage = Duration.ofMillis(10_000 + group.random().nextInt(10_000));
            group.network().scheduleOutage(store, outage);
            if (store == Store.REDIS) {
                group.stores().lease(store).deleteAllKeys();
            }
            group.runFor(outage.plusSeconds(3));
            assertThat(group.checker().currentLeaderRecord()).isEqualTo(record);
        });
    }

    @ParameterizedTest
    @CsvSource({"REDIS, REDIS", "REDIS, POSTGRESQL", "POSTGRESQL, POSTGRESQL"})
    void preferredStandbyTakesOverIfLeaderDiesDuringOutage(Mode mode, Store store) {
        simulate(Setup.of(mode, 0, 0, 5), group -> {
            var outage = Duration.ofSeconds(20);
            group.network().scheduleOutage(store, outage);
            group.instances().getFirst().crash();
            group.runFor(outage.plus(FAILOVER));
            assertThat(leaderOf(group)).isEqualTo(2);
        });
    }

    @Test
    void failsBackAfterDelayButDoesNotUndoSwitchoverAtOnce() {
        simulate(Setup.of(Mode.REDIS, 0, 5).withFailback(FAILBACK_DELAY), group -> {
            group.runFor(Duration.ofSeconds(10));
            assertThat(leaderOf(group)).isZero();
            group.runFor(FAILBACK_DELAY);
            assertThat(leaderOf(group)).isOne();

            stepDown(group);
            group.runFor(FAILBACK_DELAY);
            assertThat(leaderOf(group)).isZero();
            group.runFor(Duration.ofSeconds(10));
            assertThat(leaderOf(group)).isOne();
        });
    }

    @Test
    void failbackDelayStartsAgainWhenPreferredInstanceBecomesIneligible() {
        simulate(Setup.of(Mode.REDIS, 0, 5).withFailback(FAILBACK_DELAY), group -> {
            for (int i = 0; i < 10; i++) {
                group.instances().getLast().setApplicationHealthy(i % 2 == 1);
                group.runFor(Duration.ofSeconds(12));
            }
            assertThat(group.instances().getFirst().work().drains()).isZero();
        });
    }

    @Test
    void doesNotFailBackInMaintenanceModeOrWithoutDelay() {
        simulate(Setup.of(Mode.REDIS, 0, 5).withFailback(FAILBACK_DELAY), group -> {
            group.operators().setPaused(true);
            group.runFor(Duration.ofMinutes(1));
            assertThat(leaderOf(group)).isZero();
        });
        simulate(Setup.of(Mode.REDIS, 0, 5), group -> {
            group.runFor(Duration.ofMinutes(1));
            assertThat(leaderOf(group)).isZero();
        });
    }

    @Test
    void failedFailbackIsNotRepeatedWithinTtl() {
        simulate(Setup.of(Mode.REDIS, 0, 5).withFailback(Duration.ZERO), group -> {
            var preferredLogin = group.instances().getLast().login();
            group.runFor(Duration.ofSeconds(10));
            preferredLogin.setRejected(true);
            stepDown(group);
            group.runFor(Duration.ofSeconds(5));
            preferredLogin.setRejected(false);

            group.runFor(Duration.ofMillis(3500));
            assertThat(leaderOf(group)).isZero();
            group.runFor(Duration.ofSeconds(10));
            assertThat(leaderOf(group)).isOne();
        });
    }

    @Test
    void instancesOfEqualPriorityDoNotFailBackToEachOther() {
        var setup = Setup.of(Mode.REDIS, 5, 5).withFailback(FAILBACK_DELAY);
        Consumer<Simulation> scenario = group -> {
            group.runFor(Duration.ofMinutes(1));
            assertThat(latestTerm(group)).isOne();
        };
        simulate(setup, scenario);
        assertDetected(PlantedBug.EQUAL_PRIORITY_PREFERRED, setup, scenario);
    }

    /** Without a backoff, leadership would move about every ten seconds. */
    @Test
    void applicationThatFailsUnderLoadMovesLeadershipLessAndLessOften() {
        try (var group = Simulation.settled(Setup.of(Mode.REDIS, 0, 0), 0, PlantedBug.NONE, Trace.SILENT)) {
            var changesPerPeriod = new ArrayList<Long>();
            for (int period = 0; period < 3; period++) {
                long before = latestTerm(group);
                for (int second = 0; second < 600; second++) {
                    group.instances()
                            .forEach(each -> each.setApplicationHealthy(
                                    each.verifiedRecord().isEmpty()));
                    group.runFor(Duration.ofSeconds(1));
                }
                changesPerPeriod.add(latestTerm(group) - before);
            }
            assertThat(changesPerPeriod.getFirst()).isBetween(2L, 10L);
            assertThat(changesPerPeriod.getLast()).isBetween(1L, 4L);
        }
    }

    @Test
    void recoveredInstanceTakesOverPromptlyWithoutHealthBackoff() {
        for (var mode : List.of(Mode.REDIS, Mode.POSTGRESQL)) {
            simulate(Setup.of(mode, 0, 0).withoutHealthBackoff(), group -> {
                for (int round = 0; round < 12; round++) {
                    int failing = round % 2;
                    group.instances().get(failing).setApplicationHealthy(false);
                    group.instances().get(1 - failing).setApplicationHealthy(true);
                    group.runFor(Duration.ofSeconds(15));
                    assertThat(leaderOf(group)).as("round " + round).isEqualTo(1 - failing);
                }
            });
        }
    }

    @Test
    void instanceInBackoffStillTakesOverAfterCrash() {
        simulate(Setup.of(Mode.REDIS, 0, 0), group -> {
            var first = group.instances().getFirst();
            first.setApplicationHealthy(false);
            group.runFor(Duration.ofSeconds(15));
            first.setApplicationHealthy(true);
            group.instances().getLast().crash();
            group.runFor(FAILOVER);
            assertThat(leaderOf(group)).isZero();
            assertThat(first.advertisement().candidacy()).isEqualTo("backoff");
        });
    }

    private static void simulate(Setup setup, Consumer<Simulation> scenario) {
        simulate(PlantedBug.NONE, setup, scenario);
    }

    private static void simulate(PlantedBug bug, Setup setup, Consumer<Simulation> scenario) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try (var group = Simulation.settled(setup, seed, bug, Trace.SILENT)) {
                scenario.accept(group);
            }
        }
    }

    private static void assertDetected(PlantedBug bug, Setup setup, Consumer<Simulation> scenario) {
        assertThatThrownBy(() -> simulate(bug, setup, scenario)).isInstanceOf(AssertionError.class);
    }

    private static void stepDown(Simulation group) {
        group.operators().issueStepDown(new Term(latestTerm(group)), Optional.empty(), Duration.ZERO);
    }

    private static long latestTerm(Simulation group) {
        return group.stores().leadershipStore().latestTerm().number();
    }

    /** Returns the index of the leader, or -1 if there is none. */
    private static int leaderOf(Simulation group) {
        return IntStream.range(0, group.instances().size())
                .filter(i -> group.instances().get(i).verifiedRecord().isPresent())
                .findFirst()
                .orElse(-1);
    }
}
