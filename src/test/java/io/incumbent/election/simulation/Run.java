package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Identifies a simulation run, which always takes the same course for the same code. */
record Run(Scenario scenario, long seed) {

    /** Returns the violation that ended the run, if any. A run that passes is added to the tally. */
    Optional<InvariantViolation> execute(PlantedBug bug, Trace trace, Tally tally) {
        try {
            return SimulatedThreads.onVirtualThread(() -> {
                try (var simulation = Simulation.of(scenario, seed, bug, trace)) {
                    simulation.run(scenario);
                    tally.add(scenario, simulation);
                    return Optional.empty();
                } catch (InvariantViolation violation) {
                    return Optional.of(violation);
                }
            });
        } catch (CompletionException e) {
            throw new AssertionError("The simulation failed. " + replayHint(bug), e);
        }
    }

    boolean violates(Invariant invariant, PlantedBug bug) {
        return execute(bug, Trace.SILENT, new Tally())
                .filter(violation -> violation.invariant() == invariant)
                .isPresent();
    }

    /** Executes the run without a trace, and describes its violation, if any. */
    Stream<String> failure(PlantedBug bug, Tally tally) {
        return execute(bug, Trace.SILENT, tally).stream()
                .map(violation -> violation.getMessage() + ". " + replayHint(bug));
    }

    private String replayHint(PlantedBug bug) {
        return "To replay it: make simulate SCENARIO=" + scenario.name() + " SEED=" + seed
                + (bug == PlantedBug.NONE ? "" : " VARIANT=" + bug);
    }
}
