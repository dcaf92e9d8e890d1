package io.incumbent.election;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** What {@code incumbent run} needs from the election if its program has failed or is missing. No method blocks. */
public interface ProgramFailover {

    /** Returns whether operators would let this instance be elected again if its process exited and was restarted. */
    boolean mayRejoin();

    /**
     * Tests whether a restarted process could use both stores. Renewals do not show that, because open connections
     * outlive a rotated password or an expired certificate.
     */
    CompletionStage<Boolean> testLogin();

    /**
     * Hands over a term in which the program has to wait for its restart delay, if a standby could start it right away.
     *
     * @return a stage that completes with whether the term was handed over
     */
    CompletionStage<Boolean> offerTerm(Term term);

    /** Keeps this instance from being elected while there is a reason why its program cannot be started. */
    void reportMissingProgram(Optional<String> problem);
}
