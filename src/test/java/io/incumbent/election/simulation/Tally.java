package io.incumbent.election.simulation;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the situations that runs have reached, and the runs that needed each exemption. This class is thread-safe. */
final class Tally {
    private final Map<CoverageScenario, Integer> coverage = new EnumMap<>(CoverageScenario.class);
    private final Map<Exemption, Integer> excusedRuns = new EnumMap<>(Exemption.class);
    private int runs;

    synchronized void add(Simulation finished) {
        runs++;
        finished.coverage().forEach((reached, count) -> coverage.merge(reached, count, Integer::sum));
        finished.exemptions().forEach(exemption -> excusedRuns.merge(exemption, 1, Integer::sum));
    }

    synchronized Set<CoverageScenario> reached() {
        return Set.copyOf(coverage.keySet());
    }

    synchronized List<Exemption> overusedExemptions() {
        return excusedRuns.entrySet().stream()
                .filter(it -> 100.0 * it.getValue() / runs > it.getKey().maxPercentOfRuns)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public synchronized String toString() {
        return "Coverage: %s%nExcused among %d runs: %s".formatted(coverage, runs, excusedRuns);
    }
}
