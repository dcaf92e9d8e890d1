package io.incumbent.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.run.lifecycle.JobScheduleSimulation.Bug;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that {@code --expect-every} neither repeats nor loses a scheduled run. */
@Tag("simulation")
@Extended
class JobScheduleSimulationTest {

    private static final int SEEDS = 1_000;

    @Test
    void invariantsHoldForAllSeeds() {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThat(new JobScheduleSimulation(seed, Bug.NONE).run())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(value = Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void detectsBug(Bug bug) {
        boolean detected = IntStream.range(0, SEEDS)
                .anyMatch(seed -> new JobScheduleSimulation(seed, bug).run().contains(bug.violation));

        assertThat(detected).as(bug.violation).isTrue();
    }
}
