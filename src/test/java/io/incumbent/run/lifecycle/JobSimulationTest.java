package io.incumbent.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.run.lifecycle.JobSimulation.Bug;
import java.util.HashSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a job starts at most once per window, and that no tick is lost in silence. */
@Tag("simulation")
class JobSimulationTest {

    private static final int SEEDS = 1_500;

    @Test
    void invariantsHoldForAllSeeds() {
        var endings = new HashSet<String>();
        for (int seed = 0; seed < SEEDS; seed++) {
            endings.addAll(new JobSimulation(seed, Bug.NONE).run());
        }

        assertThat(endings)
                .as("the endings that the search reached")
                .contains("Exited", "TimedOut", "LostLeadership", "NotStarted", "NoLeader", "Unconfirmed")
                .contains("DUPLICATE", "INTERRUPTED", "OUTCOME_UNKNOWN", "STILL_RUNNING", "started two ticks late")
                .contains("recorded after a ride-through");
    }

    @ParameterizedTest
    @EnumSource(value = Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void detectsBug(Bug bug) {
        assertThatThrownBy(() -> IntStream.range(0, SEEDS).forEach(seed -> new JobSimulation(seed, bug).run()))
                .hasMessageContaining(bug.violation);
    }
}
