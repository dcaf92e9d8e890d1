package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Slice;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates the seeds that follow the fixed set of {@link ElectionSimulationTest}. */
@Tag("simulation")
@Extended
class SeedSearchTest {

    private static final int SLICES = 17;

    /** The size of a slice, as a multiple of the fixed set. */
    private static final long SLICE_SIZE = 4;

    @Test
    void invariantsHoldBeyondFixedSet() {
        long first = 1 + SLICE_SIZE * Slice.of(SLICES);
        long count = SLICE_SIZE * (Slice.all() ? SLICES : 1);
        var runs = Scenario.ALL.stream()
                .flatMap(it -> it.runs(first * it.seeds(), count * it.seeds()))
                .toList();
        var tally = new Tally();

        assertThat(runs.parallelStream().flatMap(run -> run.failure(PlantedBug.NONE, tally)))
                .isEmpty();
        assertThat(tally.overusedExemptions()).isEmpty();
    }
}
