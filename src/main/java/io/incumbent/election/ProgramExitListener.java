package io.incumbent.election;

/** Receives callbacks when {@code incumbent run} is about to end. */
public interface ProgramExitListener {

    /**
     * Ends the term in which the program exited on its own, without waiting for a standby. This method blocks until
     * this instance no longer holds that term.
     */
    void onProgramExit(Term term) throws InterruptedException;

    /**
     * Makes the current handover and all later ones skip their optional waits, so that the process can exit promptly.
     * The leader no longer waits for the step-down delay, for a standby, or for a store to confirm the end of its term.
     */
    void cancelWaits();
}
