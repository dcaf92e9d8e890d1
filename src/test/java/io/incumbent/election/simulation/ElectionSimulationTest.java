package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates the real code. {@link InvariantChecker} checks the invariants after every event. */
@Tag("simulation")
class ElectionSimulationTest {

    @Test
    void firstSeedOfEachScenarioPasses() {
        var runs = Scenario.ALL.stream().flatMap(it -> it.runs(0, 1));

        assertThat(runs.flatMap(run -> run.failure(PlantedBug.NONE, new Tally())))
                .isEmpty();
    }

    @Test
    @Extended
    void fixedSetPassesAndReachesEverySituation() {
        var tally = new Tally();

        assertThat(Scenario.fixedSet().stream().flatMap(run -> run.failure(PlantedBug.NONE, tally)))
                .isEmpty();
        System.out.println(tally);
        assertThat(tally.reached()).contains(CoverageScenario.values());
        assertThat(tally.overusedExemptions()).isEmpty();
    }

    /** Runs must be deterministic so that a failure can be reproduced from its seed. */
    @Test
    @Extended
    void sameSeedProducesSameRun() {
        Scenario.ALL.stream()
                .flatMap(it -> it.runs(0, Math.ceilDiv(it.seeds(), 25)))
                .forEach(run -> assertThat(fingerprint(run)).isEqualTo(fingerprint(run)));
    }

    private static List<Object> fingerprint(Run run) {
        try (var simulation = Simulation.of(run.scenario(), run.seed(), PlantedBug.NONE, Trace.SILENT)) {
            simulation.run(run.scenario());
            return List.of(
                    simulation.coverage(),
                    simulation.scheduler().now(),
                    simulation.random().nextLong());
        }
    }
}
