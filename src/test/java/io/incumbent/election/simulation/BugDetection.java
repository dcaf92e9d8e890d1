package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.OptionalLong;

/**
 * Verifies that a planted bug is detected. Each bug lists a seed that is known to expose it, so builds do not have to
 * search for one. If that seed no longer works, other schedules with the same parameters are tried.
 */
final class BugDetection {

    static final int MAX_SEEDS = 3_000;

    private BugDetection() {}

    /**
     * Asserts that the bug was detected, and that the same seed passes without the bug.
     *
     * @param detectingSeed the first seed, starting at {@code knownSeed}, that detected the bug
     */
    static void assertDetected(Object bug, Invariant invariant, long knownSeed, OptionalLong detectingSeed) {
        assertThat(detectingSeed)
                .as("%s violates %s within %d seeds starting at %d", bug, invariant, MAX_SEEDS, knownSeed)
                .isPresent();
        long seed = detectingSeed.getAsLong();
        if (seed != knownSeed) {
            System.out.printf("%s violates %s at seed %d, not at %d%n", bug, invariant, seed, knownSeed);
        }
        assertThat(new SeedRunner(PlantedBug.NONE).run(seed, seed + 1))
                .as("the unmodified code at seed %d", seed)
                .isEmpty();
    }
}
