package io.incumbent.election.handover;

import io.incumbent.election.ProgramFailover;
import io.incumbent.election.eligibility.Eligibility;

/** Decides where a program can continue after it has failed on this instance. */
public record FailedProgram(Eligibility eligibility) implements ProgramFailover {

    @Override
    public boolean canRejoin() {
        return eligibility.current().mayRejoin();
    }
}
