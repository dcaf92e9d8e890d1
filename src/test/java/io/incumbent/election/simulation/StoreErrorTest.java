package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.StatusEvaluator;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests in virtual time, with the default timings, when the status stops and resumes counting a standby. */
@Tag("simulation")
@Extended
class StoreErrorTest {
    private static final int SEEDS = 10;
    private static final Duration RENEW_INTERVAL = Setup.TIMING.renewInterval();
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "POSTGRESQL"})
    void standbyThatCannotLogInIsReportedWithinAMinuteAndUntilItCan(Mode mode) {
        simulate(mode, (group, standby) -> {
            standby.login().setRejected(true);
            group.runFor(MINUTE);
            assertThat(status(group).state()).isEqualTo(State.NO_STANDBY);
            assertThat(status(group).problems()).containsExactly(Problem.STANDBY_STORE_ERROR);

            standby.login().setRejected(false);
            group.runFor(RENEW_INTERVAL.multipliedBy(3));
            assertThat(status(group).state()).isEqualTo(State.HEALTHY);
            assertThat(status(group).problems()).isEmpty();
        });
    }

    @Test
    void standbyWhoseRequestsToRedisTimeOutIsReportedWithinAMinute() {
        simulate(Mode.REDIS, (group, standby) -> {
            standby.dropResponsesFrom(Store.REDIS);
            group.runFor(MINUTE);
            assertThat(status(group).problems()).containsExactly(Problem.STANDBY_STORE_ERROR);
        });
    }

    @Test
    void reportedStandbyTakesOverInTimeIfTheCrashRemovesTheObstacle() {
        simulate(Mode.REDIS, (group, standby) -> {
            standby.login().setRejected(true);
            group.runFor(MINUTE);

            group.instances().getFirst().crash();
            standby.login().setRejected(false);
            group.runFor(Setup.TIMING.worstCaseFailover());
            assertThat(standby.verifiedRecord()).isPresent();
        });
    }

    @Test
    void reportedStandbyAcceptsHandover() {
        simulate(Mode.REDIS, (group, standby) -> {
            standby.login().setRejected(true);
            group.runFor(MINUTE);

            standby.login().setRejected(false);
            var term = group.stores().leadershipStore().latestTerm();
            group.operators().issueStepDown(term, Optional.empty(), Duration.ZERO);
            group.runFor(Duration.ofSeconds(2)); // The simulated work takes about a second to stop.
            assertThat(standby.verifiedRecord()).isPresent();
        });
    }

    @Test
    void briefFailuresAndPausesAreNeverReported() {
        simulate(Mode.REDIS, (group, standby) -> {
            for (int round = 0; round < 20; round++) {
                standby.login().setRejected(true);
                group.runFor(RENEW_INTERVAL);
                standby.pause();
                group.runFor(MINUTE);
                standby.login().setRejected(false);
                standby.resume(true);
                for (int i = 0; i < 3; i++) {
                    assertThat(standby.eligibility().current().storeError()).isEmpty();
                    group.runFor(RENEW_INTERVAL);
                }
            }
        });
    }

    private static void simulate(Mode mode, BiConsumer<Simulation, SimulatedInstance> scenario) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try (var group = Simulation.settled(Setup.of(mode, 0, 0), seed, PlantedBug.NONE, Trace.SILENT)) {
                group.runFor(RENEW_INTERVAL.multipliedBy(seed));
                scenario.accept(group, group.instances().getLast());
            }
        }
    }

    private static GroupStatus status(Simulation group) {
        return StatusEvaluator.evaluate(group.stores().statusEvidence().collect(Optional.empty()));
    }
}
