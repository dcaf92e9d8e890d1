package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.cli.smoke.SimulatedUpgradeHook;
import io.incumbent.cli.smoke.SimulatedUpgradeHook.Result;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.metrics.SimulatedWorkMeter;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Crosses each kind of work with each way in which it fails, on one of three replicas and on all of them. The status,
 * the problems behind {@code groups --check}, the metric and the upgrade hook must agree with where the work runs.
 */
@Tag("simulation")
@Extended
class WorkMatrixTest {

    /** Covers three slow failures, and the recovery from them. */
    private static final Duration SETTLING_TIME = Duration.ofMinutes(6);

    /** Longer than any cycle of a start, a failure and a backoff. */
    private static final int OBSERVED_SECONDS = 100;

    /** Each case has a seed of its own in each slice. */
    private long seed;

    @BeforeEach
    void chooseSeed(TestInfo test) {
        seed = 31L * test.getDisplayName().hashCode() + Slice.of(Integer.MAX_VALUE);
    }

    enum Outcome {
        /** The work runs on a replica that is not broken, and nothing needs attention. */
        MOVES,
        FAILING,
        /** No failure is reported at any time. */
        FINE
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # work             | defect      | after s | --exit-zero | on one  | on all
            PROGRAM            | CRASH       | 2       | FAILURE     | MOVES   | FAILING
            PROGRAM            | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            PROGRAM            | HANG        | 5       | FAILURE     | MOVES   | FAILING
            PROGRAM            | NEVER_READY | 0       | FAILURE     | MOVES   | FAILING
            PROGRAM            | EXIT_ZERO   | 2       | FAILURE     | MOVES   | FAILING
            PROGRAM            | EXIT_ZERO   | 65      | FAILURE     | MOVES   | FAILING
            PROGRAM            | EXIT_ZERO   | 40      | EXPECTED    | FINE    | FINE
            RESTARTING_PROGRAM | CRASH       | 2       | EXPECTED    | MOVES   | FAILING
            RESTARTING_PROGRAM | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            RESTARTING_PROGRAM | HANG        | 65      | FAILURE     | MOVES   | FAILING
            RESTARTING_PROGRAM | NEVER_READY | 0       | FAILURE     | MOVES   | FAILING
            RESTARTING_PROGRAM | EXIT_ZERO   | 2       | FAILURE     | MOVES   | FAILING
            RESTARTING_PROGRAM | EXIT_ZERO   | 2       | EXPECTED    | FINE    | FINE
            RESTARTING_PROGRAM | SLOW_START  | 40      | FAILURE     | FINE    | FINE
            CONTAINER_PROGRAM  | CRASH       | 2       | FAILURE     | MOVES   | FAILING
            CONTAINER_PROGRAM  | CRASH       | 65      | EXPECTED    | MOVES   | FAILING
            CONTAINER_PROGRAM  | HANG        | 5       | FAILURE     | MOVES   | FAILING
            CONTAINER_PROGRAM  | NEVER_READY | 0       | FAILURE     | MOVES   | FAILING
            CONTAINER_PROGRAM  | EXIT_ZERO   | 2       | FAILURE     | MOVES   | FAILING
            CONTAINER_PROGRAM  | EXIT_ZERO   | 2       | EXPECTED    | FINE    | FINE
            UNCHECKED_PROGRAM  | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            UNCHECKED_PROGRAM  | EXIT_ZERO   | 11      | FAILURE     | MOVES   | FAILING
            CRASHING_SESSION   | CRASH       | 2       | FAILURE     | MOVES   | FAILING
            CRASHING_SESSION   | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            FREEZING_SESSION   | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            REPORTING_SESSION  | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            REPORTING_SESSION  | HANG        | 1       | FAILURE     | MOVES   | FAILING
            REPORTING_SESSION  | NEVER_READY | 0       | FAILURE     | MOVES   | FAILING
            HEALTH_CHECK       | CRASH       | 5       | FAILURE     | MOVES   | FAILING
            HEALTH_CHECK       | CRASH       | 65      | FAILURE     | MOVES   | FAILING
            HEALTH_CHECK       | HANG        | 1       | FAILURE     | MOVES   | FAILING
            HEALTH_CHECK       | NEVER_READY | 0       | FAILURE     | MOVES   | FAILING
            """)
    void everyViewAgreesWithTheWork(
            Workload work, Defect defect, int seconds, ExitZero exitZero, Outcome onOne, Outcome onAll) {
        for (boolean everywhere : List.of(false, true)) {
            simulate(work, 3, group -> {
                var hosts = group.hosts();
                hosts.configure(defect, exitZero);
                var broken = everywhere ? hosts.names() : List.of(hosts.names().get(1));
                broken.forEach(host -> hosts.breakHost(host, Duration.ofSeconds(seconds)));
                new WorkScripts(group).stepDown(); // The work starts afresh on the second host.
                expect(everywhere ? onAll : onOne, group);
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"PROGRAM, false", "RESTARTING_PROGRAM, true", "REPORTING_SESSION, false", "HEALTH_CHECK, false"})
    void hungWorkWithoutStandbyIsDegradedUntilItRecovers(Workload work, boolean restarts) {
        simulate(work, 1, group -> {
            var hosts = group.hosts();
            hosts.configure(Defect.HANG, ExitZero.FAILURE);
            hosts.breakHost(hosts.names().getFirst(), Duration.ofSeconds(1));
            group.runFor(Duration.ofSeconds(13));

            observe(Outcome.FAILING, group);
            assertThat(hosts.executions().size() > 1).isEqualTo(restarts);
            assertThat(hosts.executions()).extracting(Execution::term).containsOnly(1L);

            hosts.repair(hosts.names().getFirst());
            group.runFor(Duration.ofMinutes(2));
            group.workChecker().requireStatus(State.NO_STANDBY, Invariant.STATUS_RECOVERS);
        });
    }

    @ParameterizedTest
    @CsvSource({"CRASH, 1", "CRASH, 3", "HANG, 1", "HANG, 3", "NEVER_READY, 1"})
    void failedContainerProgramNeverRestartsInTheSameProcess(Defect defect, int replicas) {
        simulate(Workload.CONTAINER_PROGRAM, replicas, group -> {
            var hosts = group.hosts();
            hosts.configure(defect, ExitZero.FAILURE);
            hosts.names().forEach(host -> hosts.breakHost(host, Duration.ofSeconds(2)));
            group.runFor(SETTLING_TIME);

            assertThat(hosts.executions())
                    .hasSizeGreaterThan(replicas)
                    .extracting(Execution::instance)
                    .doesNotHaveDuplicates();
        });
    }

    /** The process manager stops each application at the same time as its instance, which waits for a successor. */
    @ParameterizedTest
    @CsvSource({"PROGRAM", "RESTARTING_PROGRAM", "CONTAINER_PROGRAM", "CRASHING_SESSION", "HEALTH_CHECK"})
    void rolloutsAreNoFailures(Workload work) {
        simulate(work, 1, group -> {
            for (int rollout = 0; rollout < 4; rollout++) {
                var old = group.instances().getFirst();
                old.handOver(Duration.ofSeconds(15));
                old.setApplicationHealthy(false);
                group.runFor(Duration.ofSeconds(20));
                old.crash();
                group.restartOnHost(old);
                group.runFor(Duration.ofSeconds(5));
            }
            assertThat(group.hosts().executions()).hasSize(5);
            observe(Outcome.FINE, group);
        });
    }

    private static void expect(Outcome outcome, Simulation group) {
        if (outcome != Outcome.FINE) {
            group.runFor(SETTLING_TIME);
        }
        observe(outcome, group);
    }

    private static void observe(Outcome outcome, Simulation group) {
        var hook = new SimulatedUpgradeHook(group.scheduler()::now);
        var meter = new SimulatedWorkMeter(group.scheduler()::now);
        for (int second = 0; second < OBSERVED_SECONDS; second++) {
            group.runFor(Duration.ofSeconds(1));
            var evidence = group.stores().statusEvidence().collect(Optional.empty());
            var status = StatusEvaluator.evaluate(evidence);
            meter.sample(evidence.work());
            boolean alerting = meter.gauge() >= 3;
            hook.poll(pods(group), meter.isFailing());

            assertThat(alerting).as(status::toString).isEqualTo(outcome == Outcome.FAILING);
            assertThat(status.problems().contains(Problem.WORK_FAILING)).isEqualTo(alerting);
            assertThat(meter.isFailing()).isEqualTo(alerting);
            switch (outcome) {
                case MOVES -> {
                    assertThat(status.state()).isEqualTo(State.HEALTHY);
                    assertThat(status.problems()).isEmpty();
                    assertThat(group.hosts()
                                    .isBroken(group.hosts()
                                            .current()
                                            .orElseThrow()
                                            .host()))
                            .isFalse();
                }
                case FAILING -> assertThat(status.state()).isIn(State.DEGRADED, State.NO_LEADER);
                case FINE -> {
                    assertThat(status.state()).isNotEqualTo(State.DEGRADED);
                    assertThat(evidence.work().failures()).isEmpty();
                }
            }
        }
        assertThat(hook.result() == Result.PASSED)
                .as("the hook's result is %s", hook.result())
                .isEqualTo(outcome != Outcome.FAILING);
    }

    private static List<SimulatedUpgradeHook.Pod> pods(Simulation group) {
        return group.instances().stream()
                .filter(SimulatedInstance::isRunning)
                .map(instance -> {
                    var host = instance.identity().name();
                    long restarts = group.hosts().executions().stream()
                            .filter(it -> it.host().equals(host) && it.instance() != instance && it.hasFailed())
                            .count();
                    return new SimulatedUpgradeHook.Pod(
                            host,
                            restarts,
                            instance.state(),
                            instance.eligibility().work());
                })
                .toList();
    }

    private void simulate(Workload work, int replicas, Consumer<Simulation> script) {
        var setup = replicas == 1 ? Setup.of(LeaseModes.Mode.POSTGRESQL, 0) : Setup.of(LeaseModes.Mode.REDIS, 2, 1, 0);
        var _ = SimulatedThreads.onVirtualThread(() -> {
            try (var group =
                    Simulation.settled(setup, work, new SplittableRandom(seed), PlantedBug.NONE, Trace.SILENT)) {
                script.accept(group);
                return true;
            }
        });
    }
}
