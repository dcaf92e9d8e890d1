package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.simulation.HandoverRun.Injection;
import io.incumbent.election.simulation.HandoverRun.Kind;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs one kind of handover once for each single fault at each of its steps. */
final class HandoverEnumeration {

    /** With a single standby, only the former leader can replace a failed successor. */
    static final Setup TWO_INSTANCES = Setup.of(LeaseModes.Mode.REDIS, 0, 0);

    private HandoverEnumeration() {}

    /** Returns a description of each run that violates an invariant. It starts with the invariant. */
    static Stream<String> violations(Kind kind, Setup setup, PlantedBug bug) {
        var faultless = new HandoverRun(kind, setup, Optional.empty(), bug, Trace.SILENT);
        var violation = violationIn(faultless, "no fault");
        if (violation.isPresent()) {
            return violation.stream();
        }
        var injections = faultless.possibleInjections();
        assertThat(injections).as("the faults to inject").hasSizeGreaterThan(100);
        return injections.stream().flatMap(injection -> run(kind, setup, injection, bug).stream());
    }

    /** Called reflectively, inside the class loader that contains a mutant. */
    static boolean detects(String kind, String invariant) {

        return violations(Kind.valueOf(kind), TWO_INSTANCES, PlantedBug.NONE)
                .anyMatch(violation -> violation.startsWith(invariant));
    }

    private static Optional<String> run(Kind kind, Setup setup, Injection injection, PlantedBug bug) {
        return SimulatedThreads.onVirtualThread(
                () -> violationIn(new HandoverRun(kind, setup, Optional.of(injection), bug, Trace.SILENT), injection));
    }

    private static Optional<String> violationIn(HandoverRun run, Object fault) {
        try {
            run.run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation.getMessage() + ", with " + fault);
        }
    }
}
