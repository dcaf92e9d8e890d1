package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.platform.logging.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs thousands of election simulations. {@link Slice} selects the range of seeds, and {@link InvariantChecker} checks
 * the invariants after every event.
 */
@ResourceLock(LogCapture.COORDINATOR_LOG)
class ElectionSimulationTest {

    private static final int ALL_SEEDS = 20_000;
    private static final int SEEDS_PER_SLICE = 2_000;
    private static final int QUICK_SEEDS = 400;

    private final SeedRunner runner = new SeedRunner(PlantedBug.NONE);

    @Test
    void invariantsHoldInQuickRun() {
        assertInvariantsHold(0, QUICK_SEEDS);
    }

    /**
     * A run without faults would satisfy every invariant trivially, so this test also checks that each fault occurred.
     */
    @Test
    @Extended
    void invariantsHoldWithFullFaultCoverage() {
        int seeds = Slice.all() ? ALL_SEEDS : SEEDS_PER_SLICE;
        long firstSeed = (long) Slice.of(ALL_SEEDS / seeds) * seeds;

        assertInvariantsHold(firstSeed, firstSeed + seeds);

        assertThat(CoverageScenario.values())
                .allSatisfy(scenario -> assertThat(runner.count(scenario)).isGreaterThan(scenario.minimumCount(seeds)));
    }

    private void assertInvariantsHold(long from, long to) {
        var failure = runner.run(from, to).map(found -> "Seed %d violated %s. To replay it: %s"
                .formatted(found.seed(), found.message(), Replay.command(found.seed(), PlantedBug.NONE)));
        assertThat(failure).isEmpty();
    }

    /** Runs must be deterministic so that a failure can be reproduced from its seed. */
    @Test
    void sameSeedProducesSameRun() {
        try (var _ = CoordinatorLogSilencer.silence()) {
            for (long seed = 0; seed < 20; seed++) {
                var first = new Simulation(seed, PlantedBug.NONE, Trace.SILENT);
                var second = new Simulation(seed, PlantedBug.NONE, Trace.SILENT);
                first.run();
                second.run();
                assertThat(second.coverage()).isEqualTo(first.coverage());
                assertThat(second.scheduler().now()).isEqualTo(first.scheduler().now());
            }
        }
    }
}
