package io.incumbent.election;

/** Receives callbacks when {@code incumbent run} is about to end. */
public interface ProgramExitListener {

    /**
     * Ends the term in which the program exited on its own, without waiting for a standby. This method blocks until
     * this instance no longer holds that term.
     */
    void onProgramExit(Term term) throws InterruptedException;

    /**
     * Cancels the step-down delay, the search for a standby, and the wait for a failed release, for the current
     * handover and all future ones.
     */
    void cancelWaits();
}
