package io.incumbent.election.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.incumbent.run.protocol.SupervisorSimulationTest;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Reports a mutant that a change to the source has outdated, without compiling or simulating it. */
class MutantFragmentTest {

    @Test
    void everyMutantApplies() {
        var mutants = new ArrayList<>(CoreMutantTest.MUTANTS);
        mutants.addAll(HandoverEnumerationTest.MUTANTS.keySet());
        mutants.add(PrecedenceTest.RESTARTS_WAIT);
        mutants.addAll(InstanceWithoutWorkTest.MUTANTS);
        mutants.addAll(AdoptionGateTest.MUTANTS);
        mutants.addAll(SupervisorSimulationTest.MUTANTS);

        assertAll(mutants.stream().<Executable>map(mutant -> mutant::locate));
    }
}
