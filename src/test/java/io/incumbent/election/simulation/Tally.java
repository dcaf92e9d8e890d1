package io.incumbent.election.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the situations that runs have reached, and the runs that needed each exemption. This class is thread-safe. */
final class Tally {
    private final Map<CoverageScenario, Integer> coverage = new EnumMap<>(CoverageScenario.class);
    private final Map<String, Map<Exemption, Integer>> excusedRuns = new TreeMap<>();
    private final Map<String, Integer> runs = new TreeMap<>();

    synchronized void add(Scenario scenario, Simulation finished) {
        runs.merge(scenario.name(), 1, Integer::sum);
        finished.coverage().forEach((reached, count) -> coverage.merge(reached, count, Integer::sum));
        finished.exemptions()
                .forEach(exemption -> excusedRuns
                        .computeIfAbsent(scenario.name(), _ -> new EnumMap<>(Exemption.class))
                        .merge(exemption, 1, Integer::sum));
    }

    synchronized Set<CoverageScenario> reached() {
        return Set.copyOf(coverage.keySet());
    }

    synchronized List<String> overusedExemptions() {
        var overused = new ArrayList<String>();
        runs.forEach((scenario, total) -> excusedRuns
                .getOrDefault(scenario, Map.of())
                .forEach((exemption, count) -> {
                    if (count > exemption.allowedRuns(scenario, total)) {
                        overused.add("%s in %d of %d runs of %s".formatted(exemption, count, total, scenario));
                    }
                }));
        return overused;
    }

    @Override
    public synchronized String toString() {
        return "Coverage: %s%nRuns: %s%nExcused: %s".formatted(coverage, runs, excusedRuns);
    }
}
