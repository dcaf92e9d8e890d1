package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.StatusEvaluator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests in virtual time that an instance without work leads only as a last resort. It has the highest priority, and
 * failback is enabled, so that every other rule would prefer it.
 */
@Tag("simulation")
@Extended
class InstanceWithoutWorkTest {

    /** The violation of each mutant names the test that must detect it. */
    static final List<CoreMutant> MUTANTS = List.of(
            new CoreMutant(
                    "ranks an instance without work by its priority",
                    "election/store/Rank",
                    "!rank.lacksWork",
                    "true",
                    "losesElectionsAndHandoversToAnInstanceWithWork"),
            new CoreMutant(
                    "is never elected without work",
                    "election/loop/BidPrecedence",
                    "return Deadline.isDue(earliestBid(now), now)",
                    "return !polled.peers().work().selfLacksWork() && Deadline.isDue(earliestBid(now), now)",
                    "leadsAsALastResortAndHandsOverEvenInMaintenanceMode"),
            new CoreMutant(
                    "keeps the term without work",
                    "election/handover/LeaderWithoutWork",
                    "successor.isPresent() &&",
                    "false &&",
                    "leadsAsALastResortAndHandsOverEvenInMaintenanceMode"),
            new CoreMutant(
                    "hands failing work over to an instance without work",
                    "election/store/GroupWork",
                    "lacksWork(successor) && !selfLacksWork()",
                    "false",
                    "neverReceivesTheTermFromWorkThatRestartsInPlace"),
            new CoreMutant(
                    "lets an instance without work bid first after a session has failed",
                    "election/loop/BidPrecedence",
                    "&& isOwnSuccessor(ended)",
                    "&& false",
                    "neverReceivesTheTermFromWorkThatRestartsInPlace"),
            new CoreMutant(
                    "counts a job as the group's work",
                    "election/WorkKind",
                    "this == PROGRAM ||",
                    "this == PROGRAM || this == JOB ||",
                    "keepsTheTermBesideAJob"),
            new CoreMutant(
                    "ignores the failback of an earlier release",
                    "election/handover/LeaderWithoutWork",
                    "return failbackEnabled",
                    "return false",
                    "doesNotCircleWithAnEarlierReleaseThatFailsBack"));

    private static final int SEEDS = 2;
    private static final int HIGHEST_PRIORITY = 10;
    private static final Duration FAILOVER = Setup.TIMING.worstCaseFailover();

    /** One poll of the leader, and the handover. */
    private static final Duration HANDOVER = Setup.TIMING.renewInterval().plusSeconds(2);

    @Test
    void losesElectionsAndHandoversToAnInstanceWithWork() {
        List<Consumer<SimulatedInstance>> endings =
                List.of(SimulatedInstance::crash, leader -> leader.handOver(Duration.ofSeconds(15)));
        for (var ending : endings) {
            simulate(Workload.RESTARTING_PROGRAM, 2, (group, _) -> {
                ending.accept(group.instances().getFirst());
                group.runFor(FAILOVER.plusSeconds(30));

                assertThat(leaderOf(group)).contains("host1");
                assertThat(latestTerm(group)).isEqualTo(2);
            });
        }
    }

    @Test
    void leadsAsALastResortAndHandsOverEvenInMaintenanceMode() {
        simulate(Workload.RESTARTING_PROGRAM, 1, (group, withoutWork) -> {
            var worker = group.instances().getFirst();
            var missing = new Ineligibility.ProgramMissing("not found");
            worker.crash();
            group.restartOnHost(worker);
            var restarted = group.instances().getLast();
            restarted.eligibility().report(Eligibility.Source.PROGRAM, Optional.of(missing));
            group.runFor(FAILOVER);
            assertThat(leaderOf(group)).contains(withoutWork);
            assertThat(status(group).problems()).containsExactly(GroupStatus.Problem.LEADER_WITHOUT_WORK);

            group.operators().setPaused(true);
            restarted.eligibility().report(Eligibility.Source.PROGRAM, Optional.empty());
            group.runFor(HANDOVER);
            assertThat(group.hosts().current().map(Execution::instance)).contains(restarted);
            assertThat(status(group).problems()).isEmpty();
        });
    }

    @Test
    void neverReceivesTheTermFromWorkThatRestartsInPlace() {
        for (var workload : List.of(Workload.RESTARTING_PROGRAM, Workload.REPORTING_SESSION)) {
            simulate(workload, 1, (group, withoutWork) -> {
                group.hosts().breakHost("host0", Duration.ofSeconds(2));

                group.runUntil(
                        after(group, Duration.ofMinutes(2)),
                        () -> leaderOf(group).equals(Optional.of(withoutWork)));

                assertThat(leaderOf(group)).isNotEqualTo(Optional.of(withoutWork));
                assertThat(group.hosts().executions()).hasSizeGreaterThan(3);
            });
        }
    }

    /** Each exit ends the term, so the instance without work does lead. The restart delay still limits the rate. */
    @Test
    void leadsOnlyWhileAProgramThatKeepsExitingIsRestarted() {
        simulate(Workload.PROGRAM, 1, (group, _) -> {
            group.hosts().breakHost("host0", Duration.ofSeconds(2));
            group.runFor(Duration.ofMinutes(2));

            for (int second = 0; second < 130; second++) {
                group.runFor(Duration.ofSeconds(1));
                assertThat(status(group).state()).isIn(GroupStatus.State.DEGRADED, GroupStatus.State.NO_LEADER);
            }
            int starts = group.hosts().executions().size();
            assertThat(starts).isBetween(7, 10);
            assertThat(latestTerm(group)).isLessThanOrEqualTo(2L * starts);

            group.hosts().repair("host0");
            group.workChecker().awaitHealthyHost(Duration.ofMinutes(1).plus(HANDOVER));
        });
    }

    @Test
    void isNoSuccessorForAnOperator() {
        simulate(Workload.REPORTING_SESSION, 1, (group, _) -> {
            var term = group.stores().leadershipStore().latestTerm();
            var target = group.instances().getLast();
            group.operators().issueStepDown(term, Optional.of(target), Duration.ZERO);
            group.runFor(FAILOVER);

            assertThat(latestTerm(group)).isOne();
            assertThat(group.instances().getFirst().work().drains()).isZero();
        });
    }

    @Test
    void keepsTheTermBesideAJob() {
        simulate(Workload.RESTARTING_PROGRAM, 1, (group, withoutWork) -> {
            group.instances().getFirst().crash();
            group.runFor(FAILOVER);
            var _ = group.hosts().startHost(WorkKind.JOB, 0);
            group.runFor(Duration.ofSeconds(30));

            assertThat(leaderOf(group)).contains(withoutWork);
            assertThat(latestTerm(group)).isEqualTo(2);
            assertThat(status(group).problems()).isEmpty();
        });
    }

    @Test
    void doesNotCircleWithAnEarlierReleaseThatFailsBack() {
        simulate(Workload.RESTARTING_PROGRAM, 1, (group, _) -> {
            var earlier = group.hosts().startHost(WorkKind.UNKNOWN, HIGHEST_PRIORITY / 2);
            group.runFor(Duration.ofMinutes(2));
            assertThat(latestTerm(group)).isLessThanOrEqualTo(3);

            earlier.crash();
            group.workChecker().awaitHealthyHost(FAILOVER.plus(HANDOVER));
        });
    }

    @Test
    void workRunsAgainAfterRandomFaults() {
        var scenario = Scenario.named("work-swarm");
        for (long seed = 0; seed < 60; seed++) {
            long chosen = seed;
            var _ = SimulatedThreads.onVirtualThread(() -> {
                try (var group = Simulation.of(scenario, chosen, PlantedBug.NONE, Trace.SILENT)) {
                    var _ = group.hosts().startHost(WorkKind.NONE, HIGHEST_PRIORITY);
                    group.injectRandomFaults();
                    group.heal();
                    group.sessions().ifPresent(SessionSimulator::resumeAll);
                    var ttl = group.parameters().longestTtl();
                    group.runFor(ttl.multipliedBy(6));
                    group.instances().stream()
                            .filter(it -> !it.isRunning())
                            .toList()
                            .forEach(group::restartOnHost);
                    group.runFor(ttl.multipliedBy(10).plusMinutes(1));
                    group.workChecker().requireStays(ttl.multipliedBy(10), 100);
                    assertThat(group.hosts().current()).as("seed %d", chosen).isPresent();
                    return true;
                }
            });
        }
    }

    @TestFactory
    Stream<DynamicTest> detectsMutants(@TempDir Path directory) throws IOException {
        return new MutatedCore(MUTANTS, directory).detectionsByTestsOf(InstanceWithoutWorkTest.class);
    }

    /** Runs a script on a group whose first host leads. It receives the name of the host without work. */
    private static void simulate(Workload workload, int hostsWithWork, BiConsumer<Simulation, String> script) {
        var priorities = Collections.nCopies(hostsWithWork, 0).toArray(Integer[]::new);
        for (var mode : List.of(Mode.REDIS, Mode.POSTGRESQL)) {
            var setup = Setup.of(mode, priorities).withFailback(Duration.ofSeconds(7));
            for (int seed = 0; seed < SEEDS; seed++) {
                var random = new SplittableRandom(seed);
                var _ = SimulatedThreads.onVirtualThread(() -> {
                    try (var group = Simulation.settled(setup, workload, random, PlantedBug.NONE, Trace.SILENT)) {
                        var withoutWork = group.hosts().startHost(WorkKind.NONE, HIGHEST_PRIORITY);
                        group.runFor(Duration.ofSeconds(20));
                        assertThat(leaderOf(group)).contains("host0");
                        script.accept(group, withoutWork.identity().name());
                        return true;
                    }
                });
            }
        }
    }

    private static Optional<String> leaderOf(Simulation group) {
        return group.instances().stream()
                .filter(it -> it.verifiedRecord().isPresent())
                .map(it -> it.identity().name())
                .findFirst();
    }

    private static long latestTerm(Simulation group) {
        return group.stores().leadershipStore().latestTerm().number();
    }

    private static long after(Simulation group, Duration time) {
        return group.scheduler().now() + time.toNanos();
    }

    private static GroupStatus status(Simulation group) {
        return StatusEvaluator.evaluate(group.stores().statusEvidence().collect(Optional.empty()));
    }
}
