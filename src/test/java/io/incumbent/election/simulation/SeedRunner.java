package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/** Runs an independent simulation for each seed in a range. */
final class SeedRunner {

    private final PlantedBug bug;
    private final Map<CoverageScenario, LongAdder> coverage = new EnumMap<>(CoverageScenario.class);

    SeedRunner(PlantedBug bug) {
        this.bug = bug;
        for (var scenario : CoverageScenario.values()) {
            coverage.put(scenario, new LongAdder());
        }
    }

    /** A seed that violated an invariant. */
    record Failure(long seed, Invariant invariant, String message) {}

    /** Runs the seeds in parallel, and returns the failure with the lowest seed, if any. */
    Optional<Failure> run(long from, long to) {
        try (var _ = CoordinatorLogSilencer.silence()) {
            return LongStream.range(from, to)
                    .parallel()
                    .mapToObj(this::run)
                    .flatMap(Optional::stream)
                    .min(Comparator.comparingLong(Failure::seed));
        }
    }

    /** Returns the first seed with the parameters of {@code from}, starting there, that violates the invariant. */
    OptionalLong findViolatingSeed(Invariant invariant, long from) {
        try (var _ = CoordinatorLogSilencer.silence()) {
            return LongStream.iterate(from, seed -> seed + Simulation.SCHEDULE_STEP)
                    .limit(BugDetection.MAX_SEEDS)
                    .filter(seed -> run(seed)
                            .filter(failure -> failure.invariant() == invariant)
                            .isPresent())
                    .findFirst();
        }
    }

    long count(CoverageScenario scenario) {
        return counter(scenario).sum();
    }

    private LongAdder counter(CoverageScenario scenario) {
        return requireNonNull(coverage.get(scenario));
    }

    private Optional<Failure> run(long seed) {
        var simulation = new Simulation(seed, bug, Trace.SILENT);
        try {
            simulation.run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(new Failure(seed, violation.invariant(), String.valueOf(violation.getMessage())));
        } finally {
            simulation.coverage().forEach((scenario, occurrences) -> counter(scenario)
                    .add(occurrences));
        }
    }
}
