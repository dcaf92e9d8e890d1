package io.incumbent.election;

/** What {@code incumbent run} needs from the election after its program has failed. No method blocks. */
public interface ProgramFailover {

    /** Returns whether this instance could be elected again if its process exited and was restarted. */
    boolean canRejoin();
}
